package bindery.deploy.fault;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.Installation;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A program of this package run to its end in network, mount and process namespaces of its own:
 * whatever it made and started is gone then. Needs root.
 */
public final class Namespaces {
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
          // Java looks once, at its start, whether there is an address of IPv6.
          "sh",
          "-c",
          "ip link set lo up && exec \"$@\"",
          "sh");

  private static final int LINES_MAX = 30;
  private static final long OUTPUT_SECONDS_MAX = 60;

  private Namespaces() {}

  /** Runs a main class; fails unless it ends with 0 within that time. */
  public static void run(Class<?> program, long minutes, String... arguments)
      throws IOException, InterruptedException, ExecutionException, TimeoutException {
    List<String> command = new ArrayList<>(UNSHARE);
    command.addAll(
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx512m",
            "-XX:-UsePerfData", // each is process 1, so all would want the same file
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            "-Dbindery.package=" + Installation.builtTar(),
            program.getName()));
    command.addAll(List.of(arguments));
    String text = program.getSimpleName() + " " + String.join(" ", arguments);
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    FutureTask<String> output = new FutureTask<>(() -> show(process));
    new Thread(output, "output of " + program.getSimpleName()).start();
    boolean ended;
    try {
      ended = process.waitFor(minutes, TimeUnit.MINUTES);
    } finally {
      process.destroyForcibly();
    }
    String shown = output.get(OUTPUT_SECONDS_MAX, TimeUnit.SECONDS);
    assertThat(ended).as("hangs: %s%n%s", text, shown).isTrue();
    assertThat(process.exitValue()).as("went wrong: %s%n%s", text, shown).isZero();
  }

  // Prints what it prints. Returns the violations and the end of it: a failure is read without the
  // rest, which may be long.
  private static String show(Process process) throws IOException {
    List<String> violations = new ArrayList<>();
    Deque<String> last = new ArrayDeque<>();
    try (BufferedReader lines = process.inputReader(UTF_8)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        System.out.println(line);
        if (line.contains(Findings.VIOLATION) && violations.size() < LINES_MAX) {
          violations.add(line);
        }
        last.add(line);
        if (last.size() > LINES_MAX) {
          last.remove();
        }
      }
    }
    return String.join("\n", violations) + "\n...\n" + String.join("\n", last);
  }
}
