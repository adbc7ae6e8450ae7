package bindery.raft.folder;

import bindery.file.Sha256;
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
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The entries of the log that an operator has this node pass over: the file {@code skipped-entries}
 * of its data folder, as {@link CheckedText}. Each is named by its content too, so that no other
 * entry is passed over that comes to stand there.
 *
 * <pre>
 * 4711:7:8d3f0000...                        index, term, SHA-256 of the command
 * </pre>
 */
public record SkippedEntries(List<Entry> entries) {
  private static final Logger LOG = LoggerFactory.getLogger(SkippedEntries.class);
  private static final String FILE = "skipped-entries";

  /** One of them. */
  record Entry(long index, long term, Bytes hash) {
    /** Of that content. */
    static Entry of(long index, long term, ByteString command) {

      MessageDigest digest = Sha256.newDigest();
      digest.update(command.asReadOnlyByteBuffer());
      return new Entry(index, term, Bytes.wrap(digest.digest()));
    }

    /**
     * Reads what {@link #toString} wrote.
     *
     * @throws IllegalArgumentException if the text is anything else
     */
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

  /** Copies the list. */
  public SkippedEntries {
    entries = List.copyOf(entries);
  }

  /**
   * Reads those of a data folder; none if it has no such file.
   *
   * @throws IOException if the file cannot be read or is corrupt; the message names it
   */
  public static SkippedEntries read(Path data) throws IOException {
    Path file = data.resolve(FILE);
    try {
      return new SkippedEntries(CheckedText.read(file).lines().map(Entry::parse).toList());
    } catch (NoSuchFileException e) {
      return new SkippedEntries(List.of());
    } catch (IllegalArgumentException e) {
      throw new IOException(
          "corrupt " + file + ": \"" + e.getMessage() + "\" (expected INDEX:TERM:HASH)", e);
    }
  }

  /** Writes the file anew with one more, on disk for good when it returns. */
  void add(Path data, Entry entry) throws IOException {
    List<Entry> all = new ArrayList<>(entries);
    if (!all.contains(entry)) {
      all.add(entry);
    }
    StringBuilder lines = new StringBuilder();
    all.forEach(each -> lines.append(each).append('\n'));
    CheckedText.write(data.resolve(FILE), lines.toString());
  }

  /**
   * What an entry says; {@link Skipped} if it is to be passed over.
   *
   * @throws InvalidProtocolBufferException if it is no command of this program's grammar
   */
  public Command command(LogEntryProto entry) throws InvalidProtocolBufferException {
    ByteString octets = entry.getStateMachineLogEntry().getLogData();
    if (contains(entry.getIndex(), entry.getTerm(), octets)) {
      LOG.warn(
          "event=entry-skipped entry {} is passed over by an operator's word: feeders tell again what"
              + " they told in it",
          entry.getIndex());
      return Command.newBuilder().setSkipped(Skipped.getDefaultInstance()).build();
    }
    return Command.parseFrom(octets.asReadOnlyByteBuffer());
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
