package bindery.node;

import bindery.logging.LogFormat;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Runs a node in a process in which a thread fails and then all direct memory is allocated. Takes
 * the node's directory as its argument and exits with the node's exit code.
 */
final class MemoryExhaustionProcess {
  private static final int BUFFER_BYTES = 64 << 10;

  private MemoryExhaustionProcess() {}

  public static void main(String[] arguments) throws Exception {
    Logging.enableNodeLogging(LogFormat.TEXT);
    SingleNodeCluster node = SingleNodeCluster.start(Path.of(arguments[0]), Map.of());
    Thread failing =
        new Thread(
            () -> {
              throw new IllegalStateException("as it was told");
            },
            "told-to-fail");
    failing.start();
    failing.join();
    List<ByteBuffer> buffers = new ArrayList<>();
    try {
      while (true) {
        buffers.add(ByteBuffer.allocateDirect(BUFFER_BYTES));
      }
    } catch (OutOfMemoryError e) {
      System.err.println("no direct memory is left");
    }
    int code = node.awaitTermination();
    System.err.println("ended with " + buffers.size() + " pieces taken");
    System.exit(code);
  }
}
