package bindery.bench;

import bindery.apiclient.ApiException;
import bindery.apiclient.LinkClient;
import bindery.apiclient.ServerList;
import bindery.argument.ServerAddressConverters;
import bindery.client.ClientOptions;
import bindery.client.LeasequeryClient;
import bindery.client.UnreachableException;
import bindery.feeder.AckListener;
import bindery.feeder.FeedOptions;
import bindery.feeder.FeedStream;
import bindery.feeder.FeederId;
import bindery.model.Duid;
import bindery.model.HostPort;
import bindery.util.DaemonThreads;
import bindery.v1.Link;
import bindery.wire.ActiveQuery;
import bindery.wire.ServerMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Implements {@code bindery bench follow}, which measures the latency from an update's
 * acknowledgement to its arrival at an active leasequery requestor on each node.
 */
@Command(
    name = "follow",
    description =
        "Writes generated updates to the cluster, and measures the delay from each"
            + " acknowledgement to the update's arrival at active leasequery requestors.",
    mixinStandardHelpOptions = true)
final class FollowBench implements Callable<Integer> {
  private static final Duid REQUESTOR = Duid.parse("0003000102005e10000a");
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final int UPDATES_MAX = 100_000;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--server",
      paramLabel = "HOST:PORT",
      defaultValue = "127.0.0.1:5470",
      split = ",",
      converter = ServerAddressConverters.ApiAddress.class,
      description = "API address of a node. Repeatable, for failover.")
  private List<HostPort> servers = List.of();

  @Option(
      names = "--requestor",
      paramLabel = "HOST:PORT",
      defaultValue = "127.0.0.1:547",
      split = ",",
      converter = ServerAddressConverters.LeasequeryAddress.class,
      description = "Leasequery address at which to subscribe to changes. Repeatable.")
  private List<HostPort> requestors = List.of();

  @Option(
      names = "--updates",
      paramLabel = "N",
      defaultValue = "500",
      description = "Number of updates, sent at 50 per second. Default: ${DEFAULT-VALUE}.")
  private int updates;

  private final Map<Duid, Long> ackNanos = new ConcurrentHashMap<>();

  /** An active query on one node, with the arrival time of each client's update. */
  private final class Subscriber implements AutoCloseable {
    final HostPort server;
    final Map<Duid, Long> receivedNanos = new ConcurrentHashMap<>();
    final CountDownLatch subscribed = new CountDownLatch(1);
    final LeasequeryClient client;
    final Thread thread;

    Subscriber(HostPort server) throws UnreachableException {
      this.server = server;
      client =
          LeasequeryClient.connect(
              List.of(server), ClientOptions.DEFAULTS.withDataTimeout(Duration.ofMinutes(2)));
      thread =
          new DaemonThreads("follower")
              .newThread(
                  () -> {
                    var unused =
                        client.follow(
                            ActiveQuery.ofAll(client.nextTransactionId(), REQUESTOR),
                            this::onMessage);
                  });
      thread.start();
    }

    private boolean onMessage(ServerMessage message) {
      if (message instanceof ServerMessage.Reply reply) {
        if (!reply.status().isSuccess()) {
          spec.commandLine()
              .getErr()
              .println("Error: " + server + " refused the active leasequery: " + reply.status());
          return false;
        }
        subscribed.countDown();
      } else if (message instanceof ServerMessage.Data data) {
        receivedNanos.putIfAbsent(data.clientData().client(), System.nanoTime());
      }
      return true;
    }

    @Override
    public void close() {
      client.close();
    }
  }

  @Override
  public Integer call() throws ApiException, InterruptedException, UnreachableException {
    if (updates < 1 || updates > UPDATES_MAX) {
      throw new ParameterException(
          spec.commandLine(), updates + " updates (expected 1.." + UPDATES_MAX + ")");
    }
    List<Subscriber> subscribers = new ArrayList<>();
    try {
      BenchData data = new BenchData(updates);
      feed(data, 0, Math.min(updates, 50)); // preload data and warm up the JIT
      for (HostPort server : requestors) {
        subscribers.add(new Subscriber(server));
      }
      boolean isComplete = true;
      for (Subscriber subscriber : subscribers) {
        isComplete &= subscriber.subscribed.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      }
      if (isComplete) {
        ackNanos.clear();
        feed(data, 0, updates);
        for (Subscriber subscriber : subscribers) {
          isComplete &= printResult(subscriber);
        }
      }
      return isComplete ? 0 : 1;
    } finally {
      subscribers.forEach(Subscriber::close);
    }
  }

  private void feed(BenchData data, int from, int to) throws ApiException, InterruptedException {
    long cltt = System.currentTimeMillis() / 1_000;
    FeederId feeder = new FeederId("bench", "bench-follow", System.currentTimeMillis());
    int[] next = {from};
    AckListener acks =
        items -> {
          long now = System.nanoTime();
          for (long i = 0; i < items.count(); i++) {
            ackNanos.put(data.clientId(next[0]++), now);
          }
        };
    try (ServerList list = new ServerList(servers, null)) {
      LinkClient links = new LinkClient(list, TIMEOUT);
      for (Link link : data.links()) {
        var unused = links.put(link, OptionalLong.empty());
      }
      FeedOptions options = FeedOptions.DEFAULT.withWindow(1, 1 << 20);
      try (FeedStream stream = FeedStream.open(list, feeder, options, acks)) {
        for (int i = from; i < to; i++) {
          stream.put(data.exchange(i, cltt));
          LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        }
        stream.flush();
      }
    }
  }

  private boolean printResult(Subscriber subscriber) throws InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (!subscriber.receivedNanos.keySet().containsAll(ackNanos.keySet())
        && System.nanoTime() < deadline) {
      Thread.sleep(10);
    }
    List<Double> seconds = new ArrayList<>();
    ackNanos.forEach(
        (client, nanos) -> {
          Long arrival = subscriber.receivedNanos.get(client);
          if (arrival != null) {
            seconds.add((arrival - nanos) / 1e9);
          }
        });
    BenchOutput.print(
        spec,
        "{\"bench\":\"follow\",\"server\":\"%s\",\"updates\":%d,\"told\":%d,%s}%n",
        subscriber.server,
        ackNanos.size(),
        seconds.size(),
        seconds.isEmpty() ? "\"runs\":0" : new BenchSamples(seconds).json());
    return seconds.size() == ackNanos.size();
  }
}
