package bindery.released;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Records what a packaged release gives for recorded data after {@code bindery upgrade finalize}.
 * The script {@code record-reference} runs it with the jars of that release.
 */
public final class ReferenceRecorder {
  private static final int FIRST_PORT = 25_471;

  private final Path program;
  private final Path work;

  private ReferenceRecorder(Path program, Path work) {
    this.program = program;
    this.work = work;
  }

  /**
   * Writes the reference files into each recording.
   *
   * @param arguments the unpacked package, an empty directory, and the recordings
   */
  public static void main(String[] arguments) throws Exception {
    var recorder = new ReferenceRecorder(Path.of(arguments[0]), Path.of(arguments[1]));
    for (String recording : List.of(arguments).subList(2, arguments.length)) {
      Released released = new Released(Path.of(recording));
      recorder.recordBackup(released);
      recorder.recordKilledNode(released);
      recorder.recordCleanStop(released);
      System.out.println("recorded the reference of " + released);
    }
  }

  private void recordBackup(Released released) throws Exception {
    Path directory = Files.createTempDirectory(work, "backup");
    CommandOutput restored =
        PackagedNode.run(
            program,
            directory,
            "snapshot",
            "restore",
            released.file("snapshot").toString(),
            "--data=" + directory.resolve("data"),
            "--node=n1");
    if (restored.exit() != 0) {
      throw new IOException("cannot restore the backup of " + released + ": " + restored.err());
    }
    finalizeAndRead(released, directory).write(released.file("snapshot.reference.gz"));
  }

  private void recordKilledNode(Released released) throws Exception {
    Path directory = Files.createTempDirectory(work, "killed");
    released.unpack("data.tar.gz", directory);
    finalizeAndRead(released, directory).write(released.file("data.reference.gz"));
  }

  // The program applies the log's tail by the rules of the recording's level, and flushes it.
  private void recordCleanStop(Released released) throws Exception {
    Path directory = Files.createTempDirectory(work, "stopped");
    released.unpack("data.tar.gz", directory);
    try (PackagedNode node = start(directory);
        NodeContentReader reader = new NodeContentReader(node.apiAddress())) {
      if (reader.isFinalized()) {
        return;
      }
      node.stop();
    }
    released.packData("stopped.tar.gz", directory);
  }

  private NodeContent finalizeAndRead(Released released, Path directory) throws Exception {
    try (PackagedNode node = start(directory);
        NodeContentReader reader = new NodeContentReader(node.apiAddress())) {
      reader.finalizeUpgrade();
      return reader.read(released.endTime(), List.of());
    }
  }

  private PackagedNode start(Path directory) throws IOException, InterruptedException {
    Iterator<Integer> ports = IntStream.iterate(FIRST_PORT, port -> port + 1).iterator();
    return PackagedNode.start(program, directory, () -> "127.0.0.1:" + ports.next());
  }
}
