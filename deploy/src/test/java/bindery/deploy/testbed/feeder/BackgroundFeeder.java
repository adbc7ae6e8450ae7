package bindery.deploy.testbed.feeder;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.process.RestartableProcess;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Runs {@code bindery feed json} in the background and sends it 10 new clients per second until it
 * is stopped.
 */
public final class BackgroundFeeder implements AutoCloseable {
  private static final long PAUSE_MILLIS = 100;
  private static final Duration FINISH_TIMEOUT = Duration.ofMinutes(1);

  private final RestartableProcess process;
  private final OutputStream stdin;
  private final ScheduledExecutorService sender = Executors.newSingleThreadScheduledExecutor();
  private int nextClient; // confined to the sender thread until it stops

  private BackgroundFeeder(RestartableProcess process, int first) {
    this.process = process;
    stdin = process.startWithInput();
    nextClient = first;
  }

  /**
   * Starts the feeder with the addresses of all nodes.
   *
   * @param first the number of the first client
   * @param options further options of {@code bindery feed json}
   */
  public static BackgroundFeeder start(Cluster cluster, int first, String... options) {
    String name = "feeder-" + cluster.feeders().size();
    List<String> arguments = Stream.concat(Stream.of("json", "-"), Stream.of(options)).toList();
    var feeder = new BackgroundFeeder(cluster.addFeeder(name, arguments), first);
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
    assertThat(process.awaitExit(FINISH_TIMEOUT)).as(process::log).isZero();
    assertThat(process.log()).contains("rejected 0");
    return nextClient - 1;
  }

  private void stopSending() throws InterruptedException {
    sender.shutdown();
    assertThat(sender.awaitTermination(FINISH_TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
  }

  @Override
  public void close() {
    sender.shutdownNow();
    process.close();
  }
}
