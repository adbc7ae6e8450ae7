package bindery.raft.storage;

import bindery.base.Sha256;
import bindery.log.v1.Command;
import bindery.log.v1.Skipped;
import bindery.model.Bytes;
import com.google.protobuf.InvalidProtocolBufferException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the log entries that an operator has marked as skipped, from the file {@code
 * skipped-entries} ({@link ChecksummedTextFile}). Each is also identified by its hash, so that a
 * different entry at the same index is not skipped.
 *
 * <pre>
 * 4711:7:8d3f0000...                        index, term, SHA-256 of the command
 * </pre>
 *
 * <p>Skipping automatically could make replicas diverge: one node may have the memory for an entry
 * that crashes another. So an operator must run one command on each member. The store records each
 * skip, so the hashes show a difference. Members that disagree log an error and continue, because
 * only an operator can decide which is right.
 */
public record SkippedEntries(List<Entry> entries) {
  private static final Logger LOG = LoggerFactory.getLogger(SkippedEntries.class);
  private static final String FILE = "skipped-entries";

  record Entry(long index, long term, Bytes hash) {
    static Entry of(long index, long term, ByteString command) {

      MessageDigest digest = Sha256.newDigest();
      digest.update(command.asReadOnlyByteBuffer());
      return new Entry(index, term, Bytes.wrap(digest.digest()));
    }

    /** Parses the output of {@link #toString}, or throws {@link IllegalArgumentException}. */
    static Entry parse(String text) {
      String[] parts = text.split(":", -1);
      if (parts.length != 3 || parts[2].length() != 64) {
        throw new IllegalArgumentException(text);
      }
      return new Entry(
          Long.parseLong(parts[0]), Long.parseLong(parts[1]), Bytes.parseHex(parts[2]));
    }

    @Override
    public String toString() {
      return index + ":" + term + ":" + hash.hex();
    }
  }

  public SkippedEntries {
    entries = List.copyOf(entries);
  }

  /** Reads the file, and throws if it is corrupt. A missing file means no entries. */
  public static SkippedEntries read(Path dataDirectory) throws IOException {
    Path file = dataDirectory.resolve(FILE);
    try {
      return new SkippedEntries(ChecksummedTextFile.read(file).lines().map(Entry::parse).toList());
    } catch (NoSuchFileException e) {
      return new SkippedEntries(List.of());
    } catch (IllegalArgumentException e) {
      throw new IOException(
          "corrupt file " + file + ": \"" + e.getMessage() + "\" (expected INDEX:TERM:HASH)", e);
    }
  }

  /** Rewrites the file durably with one more entry. */
  void add(Path dataDirectory, Entry entry) throws IOException {
    List<Entry> all = new ArrayList<>(entries);
    if (!all.contains(entry)) {
      all.add(entry);
    }
    ChecksummedTextFile.write(dataDirectory.resolve(FILE), lines(all));
  }

  /** Rewrites the file if it is damaged. */
  public void repair(Path dataDirectory, Consumer<Path> onRewritten) throws IOException {
    ChecksummedTextFile.repair(dataDirectory.resolve(FILE), lines(entries), onRewritten);
  }

  private static String lines(List<Entry> all) {
    StringBuilder lines = new StringBuilder();
    all.forEach(each -> lines.append(each).append('\n'));
    return lines.toString();
  }

  /** Parses an entry's command, or returns {@link Skipped} if the entry is marked. */
  public Command command(LogEntryProto entry) throws InvalidProtocolBufferException {
    ByteString bytes = entry.getStateMachineLogEntry().getLogData();
    if (contains(entry.getIndex(), entry.getTerm(), bytes)) {
      LOG.warn(
          "event=entry-skipped skipping Raft log entry {}, which an operator marked with"
              + " bindery skip-entry; feeders will resend its updates; afterwards, compare the"
              + " members with bindery hash",
          entry.getIndex());
      return Command.newBuilder().setSkipped(Skipped.getDefaultInstance()).build();
    }
    return Command.parseFrom(bytes.asReadOnlyByteBuffer());
  }

  private boolean contains(long index, long term, ByteString command) {
    for (Entry entry : entries) {
      if (entry.index() == index && entry.equals(Entry.of(index, term, command))) {
        return true;
      }
    }
    return false;
  }
}
