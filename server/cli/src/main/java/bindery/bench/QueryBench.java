package bindery.bench;

import bindery.argument.ServerAddressConverters;
import bindery.client.LeasequeryClient;
import bindery.model.Duid;
import bindery.model.HostPort;
import bindery.wire.LeaseQuery;
import bindery.wire.QueryKey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Implements {@code bindery bench query}, which times bulk leasequeries by client, relay, link and
 * remote-ID from connect to DONE. It also measures concurrent queries by relay. Answers are
 * counted, not decoded.
 */
@Command(
    name = "query",
    description = "Measures bulk leasequery speed on the bindings from bindery bench feed.",
    mixinStandardHelpOptions = true)
final class QueryBench implements Callable<Integer> {
  private static final Duid REQUESTOR = Duid.parse("0003000102005e10000a");
  private static final int CONNECTIONS_MAX = 10_000;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--server",
      paramLabel = "HOST:PORT",
      defaultValue = "127.0.0.1:547",
      converter = ServerAddressConverters.LeasequeryAddress.class,
      description = "Leasequery address of a node.")
  private HostPort server = new HostPort("127.0.0.1", LeasequeryClient.PORT);

  @Mixin private ClientsArguments clients = new ClientsArguments();

  private enum By {
    client,
    relay,
    link,
    remote,
    /** Concurrent queries, with a different relay on each connection. */
    relays
  }

  @Option(
      names = "--by",
      split = ",",
      paramLabel = "KIND",
      description = "Query types to measure: ${COMPLETION-CANDIDATES}. Default: all.")
  private @Nullable List<By> by;

  @Option(
      names = "--connections",
      paramLabel = "N",
      defaultValue = "10",
      description =
          "With --by relays: number of concurrent connections, each querying a different relay.")
  private int connections;

  @Option(
      names = "--runs",
      paramLabel = "N",
      defaultValue = BenchSamples.DEFAULT_RUNS,
      description = "Number of runs; the median is reported.")
  private int runs;

  private final AnswerCounter counter = new AnswerCounter();

  @Override
  public Integer call() throws IOException, InterruptedException, ExecutionException {
    if (connections < 1 || connections > CONNECTIONS_MAX) {
      throw new ParameterException(
          spec.commandLine(),
          "--connections " + connections + " (expected 1.." + CONNECTIONS_MAX + ")");
    }
    BenchData data = clients.dataWithOffset(0);
    boolean isComplete = true;
    for (By kind : by == null ? List.of(By.values()) : by) {
      isComplete &= measure(kind, server, data);
    }
    return isComplete ? 0 : 1;
  }

  private boolean measure(By kind, HostPort address, BenchData data)
      throws IOException, InterruptedException, ExecutionException {
    return switch (kind) {
      case client -> measure(kind, address, queryFor(new QueryKey.ByClientId(data.clientId(0))));
      case relay -> measure(kind, address, queryFor(new QueryKey.ByRelayId(data.relayId(0))));
      case link -> measure(kind, address, LeaseQuery.byLink(1, REQUESTOR, data.linkAddress(0)));
      case remote -> {
        boolean isComplete = true;
        for (int relay = 0; relay < BenchData.REMOTE_ID_GROUP_SIZES.size(); relay++) {
          isComplete &=
              measure(kind, address, queryFor(new QueryKey.ByRemoteId(data.sharedRemoteId(relay))));
        }
        yield isComplete;
      }
      case relays -> measureConcurrent(address, data);
    };
  }

  private static LeaseQuery queryFor(QueryKey key) {
    return LeaseQuery.of(1, REQUESTOR, key);
  }

  private boolean measure(By kind, HostPort address, LeaseQuery query) throws IOException {
    List<Double> seconds = new ArrayList<>();
    List<Double> firstByteSeconds = new ArrayList<>();
    AnswerCounter.Count last = null;
    boolean isComplete = true;
    for (int run = 0; run < Math.max(1, runs); run++) {
      last = counter.measure(address, query);
      seconds.add(last.seconds());
      firstByteSeconds.add(last.firstByteSeconds());
      isComplete &= last.isComplete();
    }
    BenchSamples timings = new BenchSamples(seconds);
    long leases = (last == null ? 0 : last.bindings()) * BenchData.LEASES_PER_CLIENT;
    BenchOutput.print(
        spec,
        "{\"bench\":\"query\",\"by\":\"%s\",\"connections\":1,\"leases\":%d,\"octets\":%d,"
            + "\"complete\":%b,\"leases_per_second\":%.0f,\"first_octet_seconds\":%.6f,%s}%n",
        kind,
        leases,
        last == null ? 0 : last.bytes(),
        isComplete,
        leases / timings.median(),
        new BenchSamples(firstByteSeconds).median(),
        timings.json());
    return isComplete;
  }

  /**
   * Measures the total rate of concurrent relay queries, and the ratio of the fastest to the
   * slowest.
   */
  private boolean measureConcurrent(HostPort address, BenchData data)
      throws InterruptedException, ExecutionException {
    List<Double> rates = new ArrayList<>();
    List<Double> spreads = new ArrayList<>();
    boolean isComplete = true;
    ExecutorService threads = Executors.newFixedThreadPool(connections);
    try {
      List<Callable<AnswerCounter.Count>> tasks = new ArrayList<>();
      for (int i = 0; i < connections; i++) {
        AnswerCounter connectionCounter = new AnswerCounter();
        LeaseQuery query = queryFor(new QueryKey.ByRelayId(data.relayId(i % data.relayCount())));
        tasks.add(() -> connectionCounter.measure(address, query));
      }
      for (int run = 0; run < Math.max(1, runs / connections); run++) {
        long started = System.nanoTime();
        List<Future<AnswerCounter.Count>> answers = threads.invokeAll(tasks);
        double seconds = (System.nanoTime() - started) / 1e9;
        long bindings = 0;
        List<Double> connectionRates = new ArrayList<>();
        for (Future<AnswerCounter.Count> answer : answers) {
          AnswerCounter.Count count = answer.get();
          bindings += count.bindings();
          connectionRates.add(count.bindings() / count.seconds());
          isComplete &= count.isComplete();
        }
        rates.add(bindings * BenchData.LEASES_PER_CLIENT / seconds);
        BenchSamples perConnection = new BenchSamples(connectionRates);
        spreads.add(perConnection.max() / perConnection.min());
      }
    } finally {
      threads.shutdownNow();
    }
    BenchSamples total = new BenchSamples(rates);
    BenchOutput.print(
        spec,
        "{\"bench\":\"query\",\"by\":\"relay\",\"connections\":%d,\"complete\":%b,"
            + "\"leases_per_second\":%.0f,\"leases_per_second_min\":%.0f,"
            + "\"leases_per_second_max\":%.0f,\"fastest_over_slowest\":%.2f,\"runs\":%d}%n",
        connections,
        isComplete,
        total.median(),
        total.min(),
        total.max(),
        new BenchSamples(spreads).median(),
        rates.size());
    return isComplete;
  }
}
