package bindery.raft;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A process of this Java that runs a class of the tests, so that it can be killed. */
public final class ChildProcess {
  private ChildProcess() {}

  /** Starts this Java with a class of the tests. */
  public static Process start(Class<?> main, String... arguments) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx256m",
            "-XX:TieredStopAtLevel=1",
            "-Djava.util.concurrent.ForkJoinPool.common.parallelism=8",
            "-cp",
            System.getProperty("java.class.path"),
            main.getName());
    builder.command().addAll(List.of(arguments));
    return builder.redirectError(ProcessBuilder.Redirect.DISCARD).start();
  }
}
