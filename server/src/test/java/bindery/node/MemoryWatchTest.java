package bindery.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Queue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What becomes of a node that lacks memory which Java's own flag does not look at. */
final class MemoryWatchTest {
  private static final long SECONDS_MAX = 120;

  @Test
  void threadThatCouldNotBeHad_isTold_howeverLittleIsWrittenOfIt() {
    Queue<String> told = new ConcurrentLinkedQueue<>();
    Throwable lacking =
        new CompletionException(new OutOfMemoryError("unable to create native thread: limits"));
    Logger silent = LoggerFactory.getLogger("org.apache.ratis.grpc.Any");
    try (MemoryWatch watch = MemoryWatch.start(told::add)) {
      assertThat(watch).isNotNull();
      silent.debug("call {} failed", 7, lacking);
      silent.warn("a call failed", lacking);
    }
    silent.warn("a call failed", lacking);

    assertThat(told)
        .hasSize(2)
        .allSatisfy(text -> assertThat(text).contains("native thread: limits (", "ulimit -u"));
  }

  @Test
  void requestThatWasTooLarge_isNoShortage() {
    Queue<String> told = new ConcurrentLinkedQueue<>();
    Logger netty = LoggerFactory.getLogger("io.netty.Any");
    try (MemoryWatch watch = MemoryWatch.start(told::add)) {
      assertThat(watch).isNotNull();
      netty.warn("a call failed", new IllegalStateException("for another reason"));
      netty.warn(
          "a call failed",
          new OutOfMemoryError("Cannot reserve 1073741824 bytes of direct buffer memory"));
    }

    assertThat(told).isEmpty();
  }

  @Test
  void node_whoseDirectMemoryIsGone_endsByName(@TempDir Path folder) throws Exception {
    Path log = folder.resolve("log");
    Process node =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-XX:MaxDirectMemorySize=64m",
                "-XX:+ExitOnOutOfMemoryError",
                "-cp",
                System.getProperty("java.class.path"),
                MemoryEater.class.getName(),
                folder.toString())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    boolean isOver = node.waitFor(SECONDS_MAX, TimeUnit.SECONDS);
    node.destroyForcibly().waitFor();

    String said = Files.readString(log);
    assertThat(isOver).as(said).isTrue();
    assertThat(node.exitValue()).as(said).isEqualTo(1);
    assertThat(said).contains("event=thread_failed thread=told-to-fail");
    assertThat(said).containsPattern("event=fatal .*direct buffer memory.*MaxDirectMemorySize");
  }
}
