package bindery.deploy.testbed.feeder;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.DevClusterProcess;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Runs {@code bindery feed json} in the background and sends it 10 new clients per second until it
 * is stopped.
 */
public final class BackgroundFeeder implements AutoCloseable {
  private static final long PAUSE_MILLIS = 100;
  private static final long FINISH_TIMEOUT_SECONDS = 60;

  private final Process process;
  private final Path log;
  private final OutputStream stdin;
  private final ScheduledExecutorService sender = Executors.newSingleThreadScheduledExecutor();
  private int nextClient; // confined to the sender thread until it stops

  private BackgroundFeeder(Process process, Path log, int first) {
    this.process = process;
    this.log = log;
    stdin = process.getOutputStream();
    nextClient = first;
  }

  /**
   * Starts the feeder with the addresses of all three nodes.
   *
   * @param directory the directory for its log
   * @param first the number of the first client
   */
  public static BackgroundFeeder start(
      PackagedProgram program, DevClusterProcess cluster, Path directory, int first)
      throws IOException {
    List<String> arguments = new ArrayList<>(List.of("feed", "json", "-"));
    for (int node = 1; node <= 3; node++) {
      arguments.addAll(List.of("--server", cluster.apiAddress(node)));
    }
    Path log = Files.createTempFile(directory, "feeder", ".log");
    Process process = program.startWithPipedInput(log, arguments.toArray(new String[0]));
    BackgroundFeeder feeder = new BackgroundFeeder(process, log, first);
    var unused =
        feeder.sender.scheduleWithFixedDelay(
            feeder::sendNextClient, 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    return feeder;
  }

  private void sendNextClient() {
    try {
      stdin.write(JsonPutLines.of(nextClient, JsonPutLines.CLTT).getBytes(StandardCharsets.UTF_8));
      stdin.flush();
      nextClient++;
    } catch (IOException e) {
      throw new UncheckedIOException(e); // stops sending; the exit code shows why
    }
  }

  /**
   * Stops sending and waits for exit code 0, which means that everything was acknowledged.
   *
   * @return the number of the last client
   */
  public int finish() throws IOException, InterruptedException {
    stopSending();
    stdin.close();
    boolean exited = process.waitFor(FINISH_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    String output = Files.readString(log);
    assertThat(exited).as(output).isTrue();
    assertThat(process.exitValue()).as(output).isZero();
    assertThat(output).contains("rejected 0");
    return nextClient - 1;
  }

  private void stopSending() throws InterruptedException {
    sender.shutdown();
    assertThat(sender.awaitTermination(FINISH_TIMEOUT_SECONDS, TimeUnit.SECONDS)).isTrue();
  }

  @Override
  public void close() {
    sender.shutdownNow();
    process.destroy();
  }
}
