package bindery.store.apply;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.base.DurableFiles;
import bindery.log.v1.Command;
import bindery.store.BindingStore;
import bindery.store.apply.LogDigester.Digests;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.GZIPOutputStream;

/**
 * Holds the entries of one {@link RandomLog}, and digests of what a release produced when it
 * applied them. The entries are stored in full, so a later change of the generator does not affect
 * them.
 *
 * <p>{@link #main} makes a recording. Run it only with the jars of a release, as the README beside
 * the recordings describes.
 *
 * @param entryChecksums one byte for each entry, from {@link LogDigester#addEntry}
 */
record RecordedLog(
    int seed,
    boolean splitsEntries,
    List<Command> commands,
    ByteString entryChecksums,
    Digests digests) {
  static final String RELEASE_0_9_0 = "released-logs-0.9.0.gz";
  static final String RELEASE_1_0_0 = "released-logs-1.0.0.gz";
  private static final String SUMMARY_COLUMN = "summary";
  private static final int SUMMARY_HEADER_SIZE = 1 + 4 * Integer.BYTES;

  /** Receives the logs of a recording, one at a time. */
  interface Visitor {
    void visit(RecordedLog log) throws IOException;
  }

  /**
   * Passes the logs with the seeds {@code from} (inclusive) to {@code to} (exclusive) to the
   * visitor. Fails if the recording has fewer.
   */
  static void forEach(String recording, int from, int to, Visitor visitor) throws IOException {
    MessageColumns.Reader columns = MessageColumns.Reader.of(recording);
    for (int seed = 0; seed < to; seed++) {
      RecordedLog log = read(seed, columns);
      if (seed >= from) {
        visitor.visit(log);
      }
    }
  }

  /**
   * Applies the log to the store in that directory, which it creates if necessary and then deletes.
   * Expects the recorded output.
   */
  void replay(Path directory, boolean hasListener) throws IOException {
    int firstDifference = -1;
    Digests actual;
    try (BindingStore store = RandomLog.open(directory, splitsEntries)) {
      LogDigester digester = new LogDigester(store);
      if (hasListener) {
        store.addListener(digester);
      }
      for (int index = 0; index < commands.size(); index++) {
        byte checksum =
            digester.addEntry(store.apply(1, store.applied().index() + 1, commands.get(index)));
        if (hasListener && firstDifference < 0 && checksum != entryChecksums.byteAt(index)) {
          firstDifference = index;
        }
      }
      actual = digester.finish();
    }
    DurableFiles.delete(directory);
    String log =
        firstDifference < 0
            ? "log " + seed
            : "log %d, which first differs at entry %d: %s"
                .formatted(seed, firstDifference, commands.get(firstDifference));
    assertThat(actual.results()).as("the results of %s", log).isEqualTo(digests.results());
    assertThat(actual.rows()).as("the rows of %s", log).isEqualTo(digests.rows());
    assertThat(actual.contentHash()).as("the hash of %s", log).isEqualTo(digests.contentHash());
    if (hasListener) {
      assertThat(actual.events())
          .as("the listener's events of %s", log)
          .isEqualTo(digests.events());
    }
  }

  /** Records logs. The arguments are the file and the number of logs. */
  public static void main(String[] arguments) throws IOException {
    MessageColumns.Writer columns = new MessageColumns.Writer();
    for (int seed = 0; seed < Integer.parseInt(arguments[1]); seed++) {
      generate(seed).writeTo(columns);
    }
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(Path.of(arguments[0])))) {
      columns.toBytes().writeTo(out);
    }
  }

  private static RecordedLog generate(int seed) throws IOException {
    RandomLog log = new RandomLog(seed);
    Path directory = Files.createTempDirectory("bindery-recording");
    try (BindingStore store = log.open(directory)) {
      LogDigester digester = new LogDigester(store);
      store.addListener(digester);
      List<Command> commands = new ArrayList<>();
      byte[] checksums = new byte[RandomLog.LENGTH];
      for (int index = 0; index < checksums.length; index++) {
        RandomLog.Entry entry = log.applyNext(store);
        commands.add(entry.command());
        checksums[index] = digester.addEntry(entry.result());
      }
      return new RecordedLog(
          seed, log.splitsEntries(), commands, ByteString.copyFrom(checksums), digester.finish());
    } finally {
      DurableFiles.delete(directory);
    }
  }

  void writeTo(MessageColumns.Writer columns) throws IOException {
    ByteBuffer header =
        ByteBuffer.allocate(SUMMARY_HEADER_SIZE).put((byte) (splitsEntries ? 1 : 0));
    header.putInt(digests.results()).putInt(digests.rows());
    header.putInt(digests.events()).putInt(digests.contentHash());
    columns.add(SUMMARY_COLUMN, ByteString.copyFrom(header.array()).concat(entryChecksums));
    for (Command command : commands) {
      columns.addMessage(Command.getDescriptor(), command.toByteString());
    }
  }

  private static RecordedLog read(int seed, MessageColumns.Reader columns) throws IOException {
    ByteBuffer summary = columns.next(SUMMARY_COLUMN).asReadOnlyByteBuffer();
    boolean splitsEntries = summary.get() != 0;
    Digests digests =
        new Digests(summary.getInt(), summary.getInt(), summary.getInt(), summary.getInt());
    ByteString checksums = ByteString.copyFrom(summary);
    List<Command> commands = new ArrayList<>();
    while (commands.size() < checksums.size()) {
      commands.add(Command.parseFrom(columns.nextMessage(Command.getDescriptor())));
    }
    return new RecordedLog(seed, splitsEntries, commands, checksums, digests);
  }
}
