package bindery.bench;

import bindery.apiclient.AdminClient;
import bindery.apiclient.ApiException;
import bindery.apiclient.ApiSecurity;
import bindery.apiclient.LinkClient;
import bindery.apiclient.ServerList;
import bindery.argument.ServerAddressConverters;
import bindery.argument.TlsArguments;
import bindery.base.NodeApi;
import bindery.feeder.AckListener;
import bindery.feeder.FeedOptions;
import bindery.feeder.FeedStream;
import bindery.feeder.FeederId;
import bindery.model.HostPort;
import bindery.v1.ItemResult;
import bindery.v1.JobStatus;
import bindery.v1.Link;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Implements {@code bindery bench feed}, which measures feed throughput with generated exchanges,
 * from the first update to the last acknowledgement.
 */
@Command(
    name = "feed",
    description =
        "Measures feed throughput by writing generated clients and links to the cluster."
            + " Each client has one address and one delegated prefix.",
    mixinStandardHelpOptions = true)
final class FeedBench implements Callable<Integer> {
  private static final int FEEDERS_MAX = 1_000;
  private static final long REHOME_POLL_MILLIS = 200;
  private static final Duration REHOME_TIMEOUT = Duration.ofMinutes(30);

  @Spec private CommandSpec spec = CommandSpec.create();

  @Mixin private ClientsArguments clients = new ClientsArguments();

  @Option(
      names = "--first",
      paramLabel = "N",
      defaultValue = "0",
      description = "Number of the first generated client.")
  private int first;

  @Option(
      names = "--clients-per-relay",
      paramLabel = "N",
      defaultValue = "" + BenchData.CLIENTS_PER_RELAY,
      description = "Number of clients behind each relay. Default: ${DEFAULT-VALUE}.")
  private int clientsPerRelay;

  @Option(
      names = "--identifiers",
      description = "Gives each client its own host name, interface-id and subscriber-id.")
  private boolean hasIdentifiers;

  @Option(
      names = "--renew",
      paramLabel = "N",
      defaultValue = "0",
      description = "Feeds N renewals of random clients instead of each client once.")
  private int renewals;

  @Option(
      names = "--feeders",
      paramLabel = "N",
      defaultValue = "1",
      description = "Number of parallel feeders, each with its own stream.")
  private int feeders;

  @Option(
      names = "--one-by-one",
      description = "Waits for each update's acknowledgement before sending the next.")
  private boolean isOneByOne;

  @Option(
      names = "--rate",
      paramLabel = "N",
      defaultValue = "0",
      description = "Maximum clients per second for each feeder; 0 is unlimited.")
  private int rate;

  @Option(names = "--without-links", description = "Does not create the links.")
  private boolean isWithoutLinks;

  @Option(
      names = "--server",
      paramLabel = "HOST:PORT",
      defaultValue = "127.0.0.1:" + NodeApi.PORT,
      split = ",",
      converter = ServerAddressConverters.ApiAddress.class,
      description =
          "API address of a node. Repeatable: feeders are spread over the nodes and fail over"
              + " between them.")
  private List<HostPort> servers = List.of();

  @Mixin private TlsArguments tls = new TlsArguments();

  private final LongAdder notAccepted = new LongAdder();

  // Feeding starts only after every feeder has opened its session or failed to.
  private CountDownLatch connecting = new CountDownLatch(0);

  @Override
  public Integer call() throws ApiException, InterruptedException, ExecutionException {
    if (feeders < 1 || feeders > FEEDERS_MAX || renewals < 0) {
      throw new ParameterException(
          spec.commandLine(),
          "--feeders %s, --renew %s (expected --feeders 1..1000 and --renew 0 or more)"
              .formatted(feeders, renewals));
    }
    BenchData data = data();
    ApiSecurity security = tls.load().map(ApiSecurity::verifyingHostNames).orElse(null);
    if (!isWithoutLinks) {
      try (ServerList list = servers(0, security)) {
        LinkClient links = new LinkClient(list, Duration.ofSeconds(30));
        for (Link link : data.links()) {
          var unused = links.put(link, OptionalLong.empty());
        }
        awaitRehomed(new AdminClient(list, Duration.ofSeconds(30)));
      }
    }
    int items = renewals > 0 ? renewals : clients.count();
    ExecutorService threads = Executors.newFixedThreadPool(feeders);
    try {
      long epoch = System.currentTimeMillis();
      connecting = new CountDownLatch(feeders);
      List<Future<Long>> pauses = new ArrayList<>();
      for (int i = 0; i < feeders; i++) {
        int number = i;
        int from = (int) ((long) items * i / feeders);
        int to = (int) ((long) items * (i + 1) / feeders);
        pauses.add(threads.submit(() -> feed(data, number, security, epoch, from, to)));
      }
      connecting.await();
      long started = System.nanoTime();
      long longestNanos = 0;
      for (Future<Long> pause : pauses) {
        longestNanos = Math.max(longestNanos, pause.get());
      }
      printResult(items, (System.nanoTime() - started) / 1e9, longestNanos / 1e9);
    } finally {
      threads.shutdownNow();
    }
    return notAccepted.sum() == 0 ? 0 : 1;
  }

  private BenchData data() {
    int count = clients.dataWithOffset(first).clients();
    try {
      return new BenchData(count, clientsPerRelay, hasIdentifiers);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), "--clients-per-relay: " + e.getMessage(), e);
    }
  }

  /** Waits for re-homing to the new links, which would distort the measurement. */
  private static void awaitRehomed(AdminClient admin) throws ApiException, InterruptedException {
    long startNanos = System.nanoTime();
    while (admin.status().getJobsList().stream()
        .anyMatch(job -> job.getKind() == JobStatus.Kind.REHOME)) {
      if (System.nanoTime() - startNanos > REHOME_TIMEOUT.toNanos()) {
        throw new ApiException(
            ApiException.Kind.REFUSED,
            "leases are still being moved to the new links after "
                + REHOME_TIMEOUT.toMinutes()
                + " minutes (see bindery status; use --without-links to feed without waiting)");
      }
      Thread.sleep(REHOME_POLL_MILLIS);
    }
  }

  private ServerList servers(int firstTried, @Nullable ApiSecurity security) {
    List<HostPort> rotated = new ArrayList<>(servers);
    Collections.rotate(rotated, -(firstTried % servers.size()));
    return new ServerList(rotated, security);
  }

  /** Feeds one feeder's share; returns the longest gap between acknowledgements, in ns. */
  private long feed(
      BenchData data, int number, @Nullable ApiSecurity security, long epoch, int from, int to)
      throws ApiException, InterruptedException {
    IntUnaryOperator clientOf = i -> first + i;
    if (renewals > 0) {
      SplittableRandom random = new SplittableRandom(number);
      clientOf = i -> first + random.nextInt(clients.count());
    }
    long startedSeconds = System.currentTimeMillis() / 1_000;
    AckStats ackStats = new AckStats();
    FeedOptions options =
        isOneByOne ? FeedOptions.DEFAULT.withWindow(1, 1 << 20) : FeedOptions.DEFAULT;
    FeederId feeder = new FeederId("bench", "bench-" + number, epoch);
    try (ServerList list = servers(number, security)) {
      try (FeedStream stream = open(list, feeder, options, ackStats)) {
        connecting.await();
        long started = System.nanoTime();
        for (int i = from; i < to; i++) {
          throttle(i - from, started);
          // A second renewal with the same time would be stale and much cheaper to apply.
          long cltt = renewals > 0 ? System.currentTimeMillis() / 1_000 : startedSeconds;
          stream.put(data.exchange(clientOf.applyAsInt(i), cltt));
        }
        stream.flush();
      }
    }
    return ackStats.longestNanos;
  }

  private FeedStream open(
      ServerList list, FeederId feeder, FeedOptions options, AckListener listener)
      throws ApiException, InterruptedException {
    try {
      return FeedStream.open(list, feeder, options, listener);
    } finally {
      connecting.countDown();
    }
  }

  private void throttle(int number, long startedNanos) {
    if (rate > 0) {
      long due = startedNanos + number * TimeUnit.SECONDS.toNanos(1) / rate;
      LockSupport.parkNanos(due - System.nanoTime());
    }
  }

  private final class AckStats implements AckListener {
    private volatile long longestNanos;
    private long lastNanos;

    @Override
    public void committed(Committed items) {
      long now = System.nanoTime();
      if (lastNanos != 0) {
        longestNanos = Math.max(longestNanos, now - lastNanos);
      }
      lastNanos = now;
      // After a reconnect, items that were committed but not acknowledged come back as SEEN_BEFORE.
      long failed =
          items.results().stream()
              .filter(result -> result.getOutcome() != ItemResult.Outcome.SEEN_BEFORE)
              .count();
      notAccepted.add(failed);
    }
  }

  private void printResult(int items, double seconds, double longestPause) {
    long leases = (long) items * BenchData.LEASES_PER_CLIENT;
    BenchOutput.print(
        spec,
        "{\"bench\":\"feed\",\"what\":\"%s\",\"feeders\":%d,\"updates\":%d,\"leases\":%d,"
            + "\"seconds\":%.3f,\"updates_per_second\":%.0f,\"leases_per_second\":%.0f,"
            + "\"longest_pause_seconds\":%.3f,\"not_accepted\":%d}%n",
        renewals > 0 ? "renewals" : "fresh",
        feeders,
        items,
        leases,
        seconds,
        items / seconds,
        leases / seconds,
        longestPause,
        notAccepted.sum());
  }
}
