package bindery.deploy.testbed.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.PackageInstaller;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Runs a test's main class in new network, mount and PID namespaces, so that everything it creates
 * or starts disappears when it exits. Passes on the system properties {@code fault.*}. Needs root.
 */
public final class NamespaceRunner {
  private static final List<String> UNSHARE =
      List.of(
          "unshare",
          "--net",
          "--mount",
          "--propagation",
          "private",
          "--mount-proc",
          "--pid",
          "--fork",
          "--kill-child",
          // Java checks only once, at startup, whether there is an IPv6 address.
          "sh",
          "-c",
          "ip link set lo up && exec \"$@\"",
          "sh");

  private static final int LINES_MAX = 30;
  private static final long OUTPUT_SECONDS_MAX = 60;

  private NamespaceRunner() {}

  /**
   * Runs a main class, and fails unless it ends without an error within the timeout. The failure
   * names the step; see {@link StepReporter}.
   */
  public static void run(Class<?> program, long minutes, String... arguments)
      throws IOException, InterruptedException, ExecutionException, TimeoutException {
    run(program, Duration.ofMinutes(minutes), arguments);
  }

  public static void run(Class<?> program, Duration timeout, String... arguments)
      throws IOException, InterruptedException, ExecutionException, TimeoutException {
    List<String> command = new ArrayList<>(UNSHARE);
    command.addAll(
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx512m",
            "-XX:-UsePerfData", // each JVM is process 1, so all would use the same file
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-BytecodeVerificationRemote", // the tests have no class archive
            "-cp",
            System.getProperty("java.class.path"),
            "-Dbindery.package=" + PackageInstaller.builtTar()));
    System.getProperties().stringPropertyNames().stream()
        .filter(name -> name.startsWith("fault."))
        .forEach(name -> command.add("-D" + name + "=" + System.getProperty(name)));
    command.addAll(List.of(StepReporter.class.getName(), timeout.toString(), program.getName()));
    command.addAll(List.of(arguments));
    String text = program.getSimpleName() + " " + String.join(" ", arguments);
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    if (program.getPackageName().equals("bindery.deploy.fault")) {
      // The guarantees must hold with the launcher's own collector and compilers.
      builder.environment().remove("BINDERY_JAVA_OPTS");
    }
    Process process = builder.start();
    FutureTask<String> output = new FutureTask<>(() -> echoOutput(process));
    new Thread(output, "output of " + program.getSimpleName()).start();
    boolean hasExited;
    try {
      hasExited = process.waitFor(timeout.toSeconds() + OUTPUT_SECONDS_MAX, TimeUnit.SECONDS);
    } finally {
      // Process.destroyForcibly() would also close the output, which may have unread lines.
      process.toHandle().destroyForcibly();
    }
    String excerpt = output.get(OUTPUT_SECONDS_MAX, TimeUnit.SECONDS);
    assertThat(hasExited).as("timed out: %s%n%s", text, excerpt).isTrue();
    assertThat(process.exitValue()).as("%s: %s", program.getSimpleName(), excerpt).isZero();
  }

  // Echoes the output. Returns only the failed step, the violations and the last lines, to keep a
  // failure message short.
  private static String echoOutput(Process process) throws IOException {
    List<String> failures = new ArrayList<>();
    Deque<String> last = new ArrayDeque<>();
    try (BufferedReader lines = process.inputReader(UTF_8)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        System.out.println(line);
        if (line.startsWith(StepReporter.FAILED_STEP)) {
          failures.add(0, line);
        } else if (line.contains(FaultRunReport.VIOLATION) && failures.size() < LINES_MAX) {
          failures.add(line);
        }
        last.add(line);
        if (last.size() > LINES_MAX) {
          last.remove();
        }
      }
    }
    return String.join("\n", failures) + "\n...\n" + String.join("\n", last);
  }
}
