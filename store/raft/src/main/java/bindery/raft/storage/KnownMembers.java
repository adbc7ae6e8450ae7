package bindery.raft.storage;

import bindery.model.Bytes;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;

/**
 * Records the data directory id of each member durably in the file {@code known}. The file is a
 * {@link ChecksummedTextFile} with one line {@code NAME ID} per member; the id is 16 bytes in
 * hexadecimal. Thread-safe.
 */
public final class KnownMembers {
  private final Path file;

  // Changed only under the lock. Readers take none, so that a stalled disk does not block them.
  private final Map<String, Bytes> directoryIds;

  private KnownMembers(Path file, Map<String, Bytes> directoryIds) {
    this.file = file;
    this.directoryIds = directoryIds;
  }

  public static KnownMembers open(Path dataDirectory) throws IOException {
    Path file = dataDirectory.resolve("known");
    Map<String, Bytes> directoryIds = new ConcurrentSkipListMap<>();
    try {
      for (String line : ChecksummedTextFile.read(file).lines().toList()) {
        int space = line.lastIndexOf(' ');
        if (space < 1) {
          throw new IOException(
              String.format(
                  "corrupt file %s: invalid line \"%s\" (expected a member name and its data"
                      + " directory ID)%s",
                  file, line, DirectoryMarker.REMEDY));
        }
        directoryIds.put(line.substring(0, space), Bytes.parseHex(line.substring(space + 1)));
      }
    } catch (NoSuchFileException e) {
      return new KnownMembers(file, directoryIds);
    } catch (IllegalArgumentException e) {
      throw new IOException(
          "corrupt file " + file + ": " + e.getMessage() + DirectoryMarker.REMEDY, e);
    }
    return new KnownMembers(file, directoryIds);
  }

  /**
   * Returns whether the id matches the member's recorded one. The first id seen for a name is
   * recorded durably.
   */
  public synchronized boolean recognize(String name, Bytes directoryId) throws IOException {
    Bytes recorded = directoryIds.get(name);
    if (recorded != null) {
      return recorded.equals(directoryId);
    }
    directoryIds.put(name, directoryId);
    try {
      write();
    } catch (IOException e) {
      directoryIds.remove(name);
      throw e;
    }
    return true;
  }

  /** Returns the member's recorded id, if any. Never blocks. */
  public Optional<Bytes> directoryId(String name) {
    return Optional.ofNullable(directoryIds.get(name));
  }

  /** Returns all recorded ids by name. Never blocks. */
  public Map<String, Bytes> all() {
    return Map.copyOf(directoryIds);
  }

  public synchronized void retain(Set<String> names) throws IOException {
    if (directoryIds.keySet().retainAll(names)) {
      write();
    }
  }

  /** Rewrites the file if it is damaged. */
  public synchronized void repair(Consumer<Path> onRewritten) throws IOException {
    ChecksummedTextFile.repair(file, lines(), onRewritten);
  }

  @GuardedBy("this") private void write() throws IOException {
    ChecksummedTextFile.write(file, lines());
  }

  @GuardedBy("this") private String lines() {
    StringBuilder text = new StringBuilder();
    directoryIds.forEach(
        (name, directoryId) ->
            text.append(name).append(' ').append(directoryId.hex()).append('\n'));
    return text.toString();
  }
}
