package bindery.bench;

import bindery.log.v1.Command;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.store.BindingStore;
import bindery.store.StoreView;
import bindery.store.history.LeaseTimeline;
import bindery.store.model.RocksDbStats;
import bindery.store.rocks.StoreOptions;
import bindery.v1.EndReason;
import bindery.v1.Exchange;
import bindery.v1.Item;
import bindery.v1.LeaseUpdate;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Implements {@code bindery bench history}, which measures the CPU time of updates that write lease
 * history, and how lookups and disk use grow with it.
 *
 * <p>The CPU time is that of applying the log entries. A tenth of the updates are releases, and
 * nearly as many are new grants. Lookups alternate between a small and a large store. A lookup's
 * time is the median of 2,001 lookups of a random prefix with ten periods. A record's size is that
 * of the history column family's files, with its indexes, divided by the records. Each record has
 * an address, a prefix and relay data.
 */
@picocli.CommandLine.Command(
    name = "history",
    description = "Measures the cost of lease history on new stores, without Raft or network.",
    mixinStandardHelpOptions = true)
final class HistoryBench implements Callable<Integer> {
  private static final int PER_ENTRY = 250;
  private static final int UPDATES_PER_CLIENT = 4;
  private static final int UPDATES_PER_RELEASE = 10;
  private static final int FEW_RECORDS = 10_000;
  private static final int RECORDS_PER_CLIENT = 10;
  private static final int LOOKUPS = 2_001;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      paramLabel = "DIR",
      description = "Directory to create for the stores. Must not exist.")
  private Path directory = Path.of("");

  @Mixin private ClientsArguments clients = new ClientsArguments();

  @Option(
      names = "--records",
      paramLabel = "N",
      defaultValue = "10000000",
      description = "Number of history records to search. Default: ${DEFAULT-VALUE}.")
  private int records;

  private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
  private final SplittableRandom random = new SplittableRandom(1);

  @Override
  public Integer call() {
    if (Files.exists(directory)
        || records < FEW_RECORDS
        || records / RECORDS_PER_CLIENT > BenchData.CLIENTS_MAX) {
      throw new ParameterException(
          spec.commandLine(),
          Files.exists(directory)
              ? directory + " already exists (expected a new directory)"
              : "--records "
                  + records
                  + " (expected "
                  + FEW_RECORDS
                  + ".."
                  + RECORDS_PER_CLIENT * BenchData.CLIENTS_MAX
                  + ")");
    }
    measureFeed(clients.dataWithOffset(0));
    measureLookups();
    return 0;
  }

  private BindingStore open(String name) {
    return BindingStore.open(directory.resolve(name), StoreOptions.DEFAULT);
  }

  /** Applies renewals, releases and new grants. */
  private void measureFeed(BenchData data) {
    try (BindingStore store = open("feed")) {
      BenchLog log = new BenchLog(store, data);
      grantAll(log, data);
      BitSet released = new BitSet();
      long cpuNanos = 0;
      long entries = Math.max(1, (long) data.clients() * UPDATES_PER_CLIENT / PER_ENTRY);
      for (long entry = 0; entry < entries; entry++) {
        List<Item> items = new ArrayList<>();
        while (items.size() < PER_ENTRY) {
          int client = random.nextInt(data.clients());
          Item grant = data.exchange(client, log.now());
          released.set(client, !released.get(client) && random.nextInt(UPDATES_PER_RELEASE) == 0);
          items.add(released.get(client) ? release(grant) : grant);
        }
        Command command = log.entry(items);
        long before = threads.getCurrentThreadCpuTime();
        var unused = log.apply(command);
        cpuNanos += threads.getCurrentThreadCpuTime() - before;
      }
      double updates = (double) entries * PER_ENTRY;
      BenchOutput.print(
          spec,
          "{\"bench\":\"history\",\"what\":\"feed\",\"updates\":%.0f,\"cpu_microseconds_with\":%.2f}%n",
          updates,
          cpuNanos / 1e3 / updates);
    }
  }

  private static void grantAll(BenchLog log, BenchData data) {
    for (int from = 0; from < data.clients(); from += PER_ENTRY) {
      List<Item> items = new ArrayList<>();
      for (int client = from; client < Math.min(data.clients(), from + PER_ENTRY); client++) {
        items.add(data.exchange(client, log.now()));
      }
      var unused = log.apply(log.entry(items));
    }
  }

  private static Item release(Item grant) {
    Exchange.Builder exchange = grant.getExchange().toBuilder();
    for (LeaseUpdate.Builder lease : exchange.getLeasesBuilderList()) {
      lease.setOperation(LeaseUpdate.Operation.END).setEndReason(EndReason.RELEASED);
    }
    return Item.newBuilder().setExchange(exchange).build();
  }

  private void measureLookups() {
    BenchData fewClients = new BenchData(FEW_RECORDS / RECORDS_PER_CLIENT);
    BenchData manyClients = new BenchData(records / RECORDS_PER_CLIENT);
    try (BindingStore few = open("few");
        BindingStore many = open("many")) {
      writeRecords(few, fewClients);
      writeRecords(many, manyClients);
      List<Double> amongFew = new ArrayList<>();
      List<Double> amongMany = new ArrayList<>();
      for (int i = 0; i < LOOKUPS; i++) {
        amongFew.add(lookUp(few, fewClients));
        amongMany.add(lookUp(many, manyClients));
      }
      BenchSamples small = new BenchSamples(amongFew);
      BenchSamples large = new BenchSamples(amongMany);
      long written = (long) manyClients.clients() * RECORDS_PER_CLIENT;
      BenchOutput.print(
          spec,
          "{\"bench\":\"history\",\"what\":\"lookup\",\"records\":%d,%s}%n",
          FEW_RECORDS,
          small.json());
      BenchOutput.print(
          spec,
          "{\"bench\":\"history\",\"what\":\"lookup\",\"records\":%d,%s,\"ratio\":%.2f}%n",
          written,
          large.json(),
          large.median() / small.median());
      BenchOutput.print(
          spec,
          "{\"bench\":\"history\",\"what\":\"disk\",\"bytes_per_record\":%.1f}%n",
          (double) historyBytes(many) / written);
    }
  }

  /** Grants and releases each client's two leases several times, writing one record each. */
  private static void writeRecords(BindingStore store, BenchData data) {
    BenchLog log = new BenchLog(store, data);
    // A prime step visits each client once, and keeps neighbours in the log from compressing well.
    long step = 2_147_483_647;
    List<Item> items = new ArrayList<>();
    for (long i = 0; i < (long) data.clients() * RECORDS_PER_CLIENT; i++) {
      Item grant = data.exchange((int) (i * step % data.clients()), log.now());
      items.addAll(List.of(grant, release(grant)));
      if (items.size() >= PER_ENTRY) {
        var unused = log.apply(log.entry(items));
        items.clear();
      }
    }
    var unused = log.apply(log.entry(items));
    store.flush();
  }

  /** Returns the seconds to read all periods of a random client's delegated prefix. */
  private double lookUp(BindingStore store, BenchData data) {
    LeaseUpdate prefix =
        data.exchange(random.nextInt(data.clients()), 0).getExchange().getLeases(1);
    Ipv6Prefix address = new Ipv6Prefix(Ipv6Address.of(prefix.getAddress().toByteArray()), 128);
    long started = System.nanoTime();
    try (StoreView view = store.view()) {
      LeaseTimeline timeline = view.timeline(address, 0, view.clusterTime().second());
      if (timeline.periods().size() != RECORDS_PER_CLIENT) {
        throw new IllegalStateException(
            "wrong number of periods for " + address + ": " + timeline.periods().size());
      }
    }
    return (System.nanoTime() - started) / 1e9;
  }

  private static long historyBytes(BindingStore store) {
    try (StoreView view = store.view()) {
      return view.stats().families().stream()
          .filter(family -> family.name().equals("history"))
          .mapToLong(RocksDbStats.FamilyStats::fileBytes)
          .sum();
    }
  }
}
