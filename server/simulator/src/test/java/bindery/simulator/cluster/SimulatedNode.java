package bindery.simulator.cluster;

import bindery.admin.health.SourceWarning;
import bindery.log.v1.Command;
import bindery.log.v1.Identity;
import bindery.log.v1.Result;
import bindery.log.v1.SetCluster;
import bindery.model.Bytes;
import bindery.model.DhcpTime;
import bindery.model.Ipv6Address;
import bindery.model.LeaseKey;
import bindery.simulator.time.EventLoop;
import bindery.simulator.time.Program;
import bindery.store.BindingStore;
import bindery.store.StoreView;
import bindery.store.rocks.PinnedSnapshot;
import bindery.store.rocks.StoreOptions;
import bindery.store.row.BindingCodec;
import bindery.store.row.BindingKey;
import bindery.store.row.ColumnFamily;
import bindery.store.tool.IncarnationReset;
import bindery.wire.ClientData;
import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Stands for the whole cluster: one node with a real store, which can be killed, started again and
 * restored. A killed node loses no committed entry. Queries, warnings and views need a node that
 * {@linkplain #isUp is up}.
 */
public final class SimulatedNode implements AutoCloseable {
  /** The source that all feeders feed. */
  public static final String SOURCE = "kea";

  private static final String CLUSTER = "simulated";
  private static final StoreOptions OPTIONS = new StoreOptions(8 << 20, 16 << 20);

  private final EventLoop loop;
  private final Path directory;
  private BindingStore store;
  private NodeProcess process;
  private int snapshots;
  private Consumer<Commit> commitListener = commit -> {};
  private boolean losesResults;

  /** Starts a node without a cluster. Call {@link #bootstrap} before the event loop runs. */
  public SimulatedNode(EventLoop loop, Path directory) {
    this.loop = loop;
    this.directory = directory;
    store = BindingStore.open(directory.resolve("store"), OPTIONS);
    process = newProcess(loop, store, this::afterCommit);
  }

  private static NodeProcess newProcess(
      EventLoop loop, BindingStore store, Function<Commit, Result> afterCommit) {
    Program program = loop.newProgram("the node", loop.clock(() -> 0));
    return new NodeProcess(program, new LocalReplica(store, program, afterCommit));
  }

  private Result afterCommit(Commit commit) {
    commitListener.accept(commit);
    return losesResults ? commit.withoutResultsOfUpdates() : commit.result();
  }

  /** Calls one listener after each log entry, before anything else runs. */
  public void onCommit(Consumer<Commit> listener) {
    commitListener = listener;
  }

  /** Sets whether Kea's updates get the result {@code SEEN_BEFORE}, as after a node's failure. */
  public void setLosesResults(boolean losesResults) {
    this.losesResults = losesResults;
  }

  private static byte[] incarnation(int number) {
    return String.format(Locale.ROOT, "%016d", number).getBytes(StandardCharsets.US_ASCII);
  }

  /** Creates the cluster at a level. */
  public void bootstrap(int level) {
    Identity.Builder identity =
        Identity.newBuilder()
            .setCluster(CLUSTER)
            .setDuid(ByteString.fromHex("00030001020000fffffe"))
            .setIncarnation(ByteString.copyFrom(incarnation(0)));
    setCluster(SetCluster.newBuilder().setLevel(level).setIdentity(identity));
  }

  /** Commits what {@code bindery upgrade finalize} does. */
  public void finalizeUpgrade() {
    setCluster(SetCluster.newBuilder().setLevel(BindingStore.LEVEL_SUPPORTED));
  }

  private void setCluster(SetCluster.Builder change) {
    execute(Command.newBuilder().setLevel(change.getLevel()).setSetCluster(change))
        .ifPresent(
            reason -> {
              throw new IllegalStateException("cannot set the level: " + reason);
            });
  }

  public boolean isUp() {
    return !process.program().isDead();
  }

  public void kill() {
    process.program().kill();
  }

  /** Starts the node, unless it is up. */
  public void start() {
    if (!isUp()) {
      process = newProcess(loop, store, this::afterCommit);
    }
  }

  /** Saves a snapshot. The returned action kills the node and restores that snapshot, once. */
  public Runnable saveSnapshot() {
    int number = ++snapshots;
    Path snapshot = directory.resolve("snapshot-" + number);
    var unusedPosition = store.checkpoint(snapshot);
    return () -> {
      kill();
      store.close();
      var unused =
          IncarnationReset.reset(snapshot, OPTIONS, CLUSTER, Bytes.of(incarnation(number)));
      store = BindingStore.open(snapshot, OPTIONS);
    };
  }

  NodeProcess process() {
    return process;
  }

  /** Commits an operator's command, and returns why it failed; empty if it succeeded. */
  public Optional<String> execute(Command.Builder command) {
    if (!isUp()) {
      return Optional.of("the cluster is down");
    }
    Result result = process.replica().apply(command.build());
    return result.hasRefusal() ? Optional.of(result.getRefusal().getMessage()) : Optional.empty();
  }

  public int level() {
    try (StoreView view = view()) {
      return view.level();
    }
  }

  /** Does the leader's periodic work, such as the steps of a sweep. */
  public void runJobs() {
    if (isUp()) {
      process.runJobs();
    }
  }

  /** Call it every few seconds, or the node takes a jump of the clock for a pause of its own. */
  public void observeFeeders() {
    if (isUp()) {
      process.publishReport();
    }
  }

  /** Returns the problems of sources that {@code bindery health} shows. */
  public List<SourceWarning> warnings() {
    return process.warnings();
  }

  /**
   * Returns whether lookups have a warning, with which {@code bindery lease export} exits with 6.
   */
  public boolean warnsInLookups() {
    return process.warnsInLookups();
  }

  /** Returns the decoded answer to a bulk leasequery; empty after an error status. */
  public Optional<List<ClientData>> queryByLink(Ipv6Address link) {
    return process.queryByLink(link);
  }

  /** Returns the end of a stored lease by Kea's clock, in seconds since the start of the day. */
  public long storedExpiry(LeaseKey lease) {
    try (StoreView view = view()) {
      BindingKey key = view.bindingOf(lease).orElseThrow();
      PinnedSnapshot pinned = view.pin();
      try {
        byte[] row =
            Objects.requireNonNull(pinned.reader().get(ColumnFamily.BINDING, key.toBytes()));
        long end = BindingCodec.decode(key, row).indexedLease(lease).validEnd();
        return DhcpTime.toUnixSeconds(end) - EventLoop.START_SECONDS;
      } finally {
        pinned.release();
      }
    }
  }

  /** Returns a snapshot of the store, which the caller closes. */
  public StoreView view() {
    return process.view();
  }

  @Override
  public void close() {
    store.close();
  }
}
