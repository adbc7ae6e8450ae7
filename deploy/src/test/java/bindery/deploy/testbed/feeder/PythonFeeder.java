package bindery.deploy.testbed.feeder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.PackagedProgram;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Runs the packaged Python example feeder, with message classes generated from the packaged
 * feed.proto.
 */
public final class PythonFeeder implements AutoCloseable {
  // Debian's interpreter: another Python earlier in the PATH would not see the Debian packages.
  private static final String PYTHON = "/usr/bin/python3";
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  private final Process process;
  private final Path log;
  private final Path out;

  private PythonFeeder(Process process, Path log, Path out) {
    this.process = process;
    this.log = log;
    this.out = out;
  }

  /** Generates the message classes. On failure, names the Debian package that is missing. */
  public static void generateMessages(PackagedProgram program, Path directory) throws Exception {
    runPrerequisite(
        "python3-grpcio",
        directory,
        List.of(
            PYTHON, "-c", "import sys, grpc, google.protobuf; assert sys.version_info >= (3, 11)"));
    runPrerequisite(
        "protobuf-compiler",
        directory,
        List.of(
            "protoc",
            "-I",
            program.home().resolve("proto").toString(),
            "--python_out",
            program.home().resolve("examples").toString(),
            "bindery/v1/feed.proto"));
  }

  private static void runPrerequisite(String debianPackage, Path directory, List<String> command)
      throws IOException, InterruptedException {
    Path output = Files.createTempFile(directory, "said", ".txt");
    String error;
    try {
      Process process =
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(output.toFile())
              .start();
      if (process.waitFor() == 0) {
        return;
      }
      error = Files.readString(output);
    } catch (IOException e) {
      error = String.valueOf(e.getMessage());
    }
    throw new AssertionError(
        "cannot run the example client (expected: apt-get install "
            + debianPackage
            + ", as deploy/verify does): "
            + String.join(" ", command)
            + ": "
            + error);
  }

  /** Starts the feeder with a {@code --node} option for each node, followed by the arguments. */
  public static PythonFeeder start(
      PackagedProgram program, Path directory, List<String> nodes, String... arguments)
      throws IOException {
    return start(
        List.of(PYTHON, program.home().resolve("examples/feeder.py").toString()),
        directory,
        nodes,
        arguments);
  }

  /** Starts a feeder whose item size limit is disabled. */
  public static PythonFeeder startWithoutSizeLimit(
      PackagedProgram program, Path directory, List<String> nodes, String... arguments)
      throws IOException {
    String script =
        "import os, sys; sys.path.insert(0, sys.argv.pop(1)); import feeder;"
            + " feeder.ITEM_OCTETS_MAX = 1 << 30; os._exit(feeder.main())";
    return start(
        List.of(PYTHON, "-c", script, program.home().resolve("examples").toString()),
        directory,
        nodes,
        arguments);
  }

  private static PythonFeeder start(
      List<String> program, Path directory, List<String> nodes, String... arguments)
      throws IOException {
    List<String> command = new ArrayList<>(program);
    nodes.forEach(node -> command.addAll(List.of("--node", node)));
    command.addAll(List.of(arguments));
    Path log = Files.createTempFile(directory, "python", ".log");
    Path out = Files.createTempFile(directory, "python", ".json");
    Process process =
        new ProcessBuilder(command)
            .redirectError(log.toFile())
            .redirectOutput(out.toFile())
            .start();
    return new PythonFeeder(process, log, out);
  }

  /** Writes event lines to the feeder's standard input. */
  public void send(String lines) throws IOException {
    OutputStream in = process.getOutputStream();
    in.write(lines.getBytes(StandardCharsets.UTF_8));
    in.flush();
  }

  public String log() throws IOException {
    return Files.readString(log);
  }

  /** Waits until at least {@code times} log lines contain the text. */
  public void awaitLogged(String text, int times) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(log().lines().filter(line -> line.contains(text)).count())
                    .as(log())
                    .isGreaterThanOrEqualTo(times));
  }

  /** Closes the feeder's input, checks its exit code, and returns the counters that it printed. */
  public JsonNode finish(int expectedExitCode) throws IOException, InterruptedException {
    process.getOutputStream().close();
    assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).as(log()).isTrue();
    assertThat(process.exitValue()).as(log()).isEqualTo(expectedExitCode);
    return new ObjectMapper().readTree(out.toFile());
  }

  /** Kills the feeder with SIGKILL. */
  public void kill9() throws InterruptedException {
    process.destroyForcibly().waitFor();
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
