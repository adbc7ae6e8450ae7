package bindery.raft.storage;

import bindery.model.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Holds the content of the file {@code member}, which records the cluster and node that own a data
 * directory and its admission state. Stored as {@link ChecksummedTextFile}.
 *
 * <pre>
 * bindery-data 1                                   format version
 * cluster edge-north
 * node n1
 * group 0f6ae1ab-92c0-3b6b-9a3e-3a0b5ab0f1f5       Raft group, derived from the cluster's name
 * folder 8d3f...                                   directory id: 16 random bytes
 * state new|admitted|joined|removed
 * checkpoint -1
 * </pre>
 *
 * @param checkpoint the index of the last checkpoint that was or is about to be installed, which
 *     explains a store without a log; -1 if there is none or the log continues after it
 */
public record DirectoryMarker(
    String cluster, String node, UUID group, Bytes directoryId, State state, long checkpoint) {
  private static final String FILE = "member";
  private static final String FORMAT = "bindery-data";
  private static final int VERSION = 1;

  /** The advice for a corrupt file without which the data directory is unusable. */
  static final String REMEDY =
      "; replace the member with one that has a new name and an empty data directory (bindery"
          + " member replace); the other members keep running meanwhile";

  public enum State {
    /** Not yet accepted by a majority. Must not vote. */
    NEW,
    /** Accepted by a majority. */
    ADMITTED,
    /** Has applied entries, so an empty log means data loss. */
    JOINED,
    /** Removed from the cluster. The directory cannot be reused. */
    REMOVED
  }

  static DirectoryMarker create(String cluster, String node, Bytes directoryId) {
    return new DirectoryMarker(cluster, node, groupOf(cluster), directoryId, State.NEW, -1);
  }

  /** Derives the Raft group id from the cluster's name. */
  public static UUID groupOf(String cluster) {
    return UUID.nameUUIDFromBytes(("bindery:" + cluster).getBytes(StandardCharsets.UTF_8));
  }

  /** Returns true if a restore or a recovery has created the directory, and it has not run yet. */
  public boolean isRestored() {
    return state == State.NEW && checkpoint >= 0;
  }

  public DirectoryMarker withState(State next) {
    return new DirectoryMarker(cluster, node, group, directoryId, next, checkpoint);
  }

  public DirectoryMarker withCheckpoint(long index) {
    return new DirectoryMarker(cluster, node, group, directoryId, state, index);
  }

  /** Reads the marker, if any. Throws if it is unreadable, corrupt or of a newer format. */
  public static Optional<DirectoryMarker> read(Path dataDirectory) throws IOException {
    Path file = dataDirectory.resolve(FILE);
    String text;
    try {
      checkVersion(file);
      text = ChecksummedTextFile.read(file);
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
    Map<String, String> fields = new HashMap<>();
    for (String line : text.lines().toList()) {
      int space = line.indexOf(' ');
      if (space > 0) {
        fields.put(line.substring(0, space), line.substring(space + 1));
      }
    }
    try {
      return Optional.of(
          new DirectoryMarker(
              field(fields, "cluster"),
              field(fields, "node"),
              UUID.fromString(field(fields, "group")),
              Bytes.parseHex(field(fields, "folder")),
              State.valueOf(field(fields, "state").toUpperCase(java.util.Locale.ROOT)),
              Long.parseLong(field(fields, "checkpoint"))));
    } catch (IllegalArgumentException e) {
      throw new IOException("corrupt file " + file + ": " + e.getMessage() + REMEDY, e);
    }
  }

  // Checked first, because a newer format may use another checksum.
  private static void checkVersion(Path file) throws IOException {
    String first =
        Files.readString(file, StandardCharsets.ISO_8859_1).lines().findFirst().orElse("");
    if (first.matches(FORMAT + " \\d{1,9}")) {
      int version = Integer.parseInt(first.substring(FORMAT.length() + 1));
      if (version > VERSION) {
        throw new IOException(
            "%s has format version %s (this version of Bindery supports %s); run a newer version"
                .formatted(file, version, VERSION));
      }
    }
  }

  private static String field(Map<String, String> fields, String name) {
    String value = fields.get(name);
    if (value == null) {
      throw new IllegalArgumentException("the line \"" + name + "\" is missing");
    }
    return value;
  }

  public void write(Path dataDirectory) throws IOException {
    ChecksummedTextFile.write(dataDirectory.resolve(FILE), lines());
  }

  void repair(Path dataDirectory, Consumer<Path> onRewritten) throws IOException {
    ChecksummedTextFile.repair(dataDirectory.resolve(FILE), lines(), onRewritten);
  }

  private String lines() {
    return String.join(
        "\n",
        FORMAT + " " + VERSION,
        "cluster " + cluster,
        "node " + node,
        "group " + group,
        "folder " + directoryId.hex(),
        "state " + state.name().toLowerCase(java.util.Locale.ROOT),
        "checkpoint " + checkpoint,
        "");
  }
}
