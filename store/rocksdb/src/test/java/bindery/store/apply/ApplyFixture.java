package bindery.store.apply;

import bindery.log.v1.Apply;
import bindery.log.v1.BeginSync;
import bindery.log.v1.Command;
import bindery.log.v1.DeleteLink;
import bindery.log.v1.EndSync;
import bindery.log.v1.Exchange;
import bindery.log.v1.Group;
import bindery.log.v1.GroupResult;
import bindery.log.v1.Item;
import bindery.log.v1.ItemResult;
import bindery.log.v1.Job;
import bindery.log.v1.Link;
import bindery.log.v1.OpenSession;
import bindery.log.v1.Prefix;
import bindery.log.v1.PutLink;
import bindery.log.v1.Result;
import bindery.log.v1.SetCluster;
import bindery.log.v1.Settings;
import bindery.log.v1.Source;
import bindery.log.v1.SourceSubnet;
import bindery.log.v1.Step;
import bindery.log.v1.StepResult;
import bindery.log.v1.Sweep;
import bindery.model.DhcpTime;
import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import bindery.store.BindingStore;
import bindery.store.StoreView;
import bindery.store.apply.clock.ClockGuard;
import bindery.store.apply.job.JobLimits;
import bindery.store.model.EntryLimits;
import bindery.store.rocks.MetaRowCodec;
import bindery.store.rocks.PinnedSnapshot;
import bindery.store.rocks.RocksDbHandle;
import bindery.store.rocks.RowBatch;
import bindery.store.rocks.RowReader;
import bindery.store.rocks.StoreOptions;
import bindery.store.row.BindingCodec;
import bindery.store.row.BindingKey;
import bindery.store.row.BindingRecord;
import bindery.store.row.ColumnFamily;
import bindery.store.row.Keys;
import bindery.store.row.LeaseRecord;
import bindery.store.row.LeaseRow;
import bindery.store.row.Schema;
import bindery.store.row.Tombstone;
import bindery.store.scan.BindingCursor;
import bindery.store.scan.BindingSelector;
import bindery.store.tool.StoreVerifier;
import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Applies log entries to a real store for a test, at a cluster time that the test controls.
 *
 * <p>Times in tests are seconds after {@link #START}.
 */
public final class ApplyFixture implements AutoCloseable {
  /** The origin of all test times, in seconds since 1970. */
  public static final long START = 1_750_000_000L;

  /** The initial cluster time, which is later than the CLTs that tests normally use. */
  public static final long NOW = 100_000;

  public static final Item BEGIN_SYNC =
      Item.newBuilder().setBeginSync(BeginSync.getDefaultInstance()).build();
  public static final Item END_SYNC =
      Item.newBuilder().setEndSync(EndSync.getDefaultInstance()).build();

  private static final int STEPS_MAX = 10_000;

  public static final StoreOptions SMALL = new StoreOptions(8L << 20, 1L << 20);

  private final Path directory;
  private LogEntryApplier applier;
  private BindingStore store;
  private long index;
  private long now = NOW;

  public ApplyFixture(Path directory) {
    this(directory, JobLimits.STANDARD);
  }

  public ApplyFixture(Path directory, JobLimits limits) {
    this(directory, applierWith(limits));
  }

  public ApplyFixture(Path directory, LogEntryApplier applier) {
    this(directory, applier, BindingStore.LEVEL_SUPPORTED);
  }

  private ApplyFixture(Path directory, LogEntryApplier applier, int level) {
    this.directory = directory;
    this.applier = applier;
    store = BindingStore.open(directory, SMALL, applier);
    index = Math.max(0, store.applied().index());
    if (index == 0) {
      apply(level(level));
    }
  }

  /** Creates a store whose cluster begins at this level. */
  public static ApplyFixture atLevel(Path directory, int level) {
    return new ApplyFixture(directory, applierWith(JobLimits.STANDARD), level);
  }

  private static LogEntryApplier applierWith(JobLimits limits) {
    // Tests skip days without the entries that a running cluster would log meanwhile.
    return new LogEntryApplier(
        limits, EntryLimits.STANDARD, new ClockGuard(Duration.ofDays(100_000)));
  }

  /** Closes the store and opens it again, which discards everything that is only in memory. */
  public void restart() {
    store.close();
    store = BindingStore.open(directory, SMALL, applier);
  }

  /** Restarts the store with other limits. */
  public void restartWith(LogEntryApplier next) {
    applier = next;
    restart();
  }

  /**
   * Changes rows without a log entry, to give the store rows that only version 0.x writes. The
   * store then restarts, so that it has nothing cached.
   */
  public void writeRows(BiConsumer<RowReader, RowBatch> change) {
    try (StoreView view = store.view()) {
      PinnedSnapshot pinned = view.pin();
      try {
        RocksDbHandle database = pinned.reader().database();
        RowBatch batch = database.newBatch();
        change.accept(database.reader(), batch);
        database.write(batch);
      } finally {
        pinned.release();
      }
    }
    restart();
  }

  /** Changes the row of a source, as {@link #writeRows} does. */
  public void editSource(String name, Consumer<Source.Builder> change) {
    writeRows(
        (rows, batch) -> {
          byte[] key = Keys.source(name);
          Source.Builder source =
              MetaRowCodec.parseSource(Objects.requireNonNull(rows.get(ColumnFamily.SOURCE, key)))
                  .toBuilder();
          change.accept(source);
          batch.put(ColumnFamily.SOURCE, key, MetaRowCodec.encodeMessage(source.build()));
        });
  }

  /** Changes the binding that has this lease, as {@link #writeRows} does. Its keys must stay. */
  public void editBindingOf(LeaseKey lease, Consumer<BindingRecord> change) {
    BindingRecord binding = bindingOf(lease).orElseThrow();
    change.accept(binding);
    byte[] row = BindingCodec.encode(binding, Schema.ROW_FORMAT_NEWEST);
    byte[] copy = BindingCodec.encodeClientData(binding, Schema.ROW_FORMAT_NEWEST);
    writeRows(
        (rows, batch) -> {
          batch.put(ColumnFamily.BINDING, binding.key().toBytes(), row);
          for (Duid relay : binding.relayIds()) {
            batch.put(ColumnFamily.RELAY, Keys.relay(binding.space(), relay, binding.key()), copy);
          }
        });
  }

  /** Converts a test time to seconds since 2000, as rows store it. */
  public static long storeTime(long seconds) {
    return DhcpTime.ofUnixSeconds(START + seconds);
  }

  /** Returns the command that bootstraps a cluster at this level, or raises its level. */
  public static Command.Builder level(int level) {
    return Command.newBuilder().setSetCluster(SetCluster.newBuilder().setLevel(level));
  }

  /** Sets the cluster time of the following entries. */
  public void setNow(long seconds) {
    now = seconds;
  }

  public Result apply(Command.Builder command) {
    command.setLevel(1).setProposedAtMillis((START + now) * 1_000);
    return store.apply(1, ++index, command.build());
  }

  /** Returns the index of the last entry. */
  public long index() {
    return index;
  }

  // Sessions.

  public Result open(String source, String feeder, long epoch) {
    return apply(
        Command.newBuilder()
            .setOpenSession(
                OpenSession.newBuilder().setSource(source).setFeeder(feeder).setEpoch(epoch)));
  }

  public GroupResult group(Group.Builder group) {
    return apply(Command.newBuilder().setApply(Apply.newBuilder().addGroups(group)))
        .getApply()
        .getGroups(0);
  }

  /** Opens a feeder session that begins a new epoch. */
  public Feed feed(OpenSession.Builder open) {
    Result result = apply(Command.newBuilder().setOpenSession(open.setEpoch(index() + 1)));
    return new Feed(open.getSource(), open.getFeeder(), result.getOpen().getSession());
  }

  /** Opens a feeder session with epoch 1. */
  public Feed feed(String source, String feeder) {
    return new Feed(source, feeder, open(source, feeder, 1).getOpen().getSession());
  }

  /** Sends each item in its own entry, with the next sequence number. */
  public final class Feed {
    private final String source;
    private final String feeder;
    private final long session;
    private long last;

    private Feed(String source, String feeder, long session) {
      this.source = source;
      this.feeder = feeder;
      this.session = session;
    }

    public long session() {
      return session;
    }

    public Group.Builder group(long first, Item... items) {
      return Group.newBuilder()
          .setSource(source)
          .setFeeder(feeder)
          .setSession(session)
          .setFirstSequence(first)
          .addAllItems(List.of(items));
    }

    /** Returns the item's result; the default instance if it was accepted in full. */
    public ItemResult send(Item item) {
      GroupResult result = sendForGroupResult(item);
      return result.getItemsCount() == 0 ? ItemResult.getDefaultInstance() : result.getItems(0);
    }

    /** Sends an item, and returns a result that also shows a refusal of the session. */
    public GroupResult sendForGroupResult(Item item) {
      GroupResult result = ApplyFixture.this.group(group(last + 1, item));
      last = result.getLastSequence();
      return result;
    }

    /** Sends an item with the server's clock, as a test time. */
    public GroupResult sendWithClock(Item item, long clock) {
      GroupResult result =
          ApplyFixture.this.group(
              group(last + 1, item).setSourceClockMillis((START + clock) * 1_000));
      last = result.getLastSequence();
      return result;
    }

    public ItemResult send(ExchangeBuilder exchange) {
      return send(exchange.item());
    }
  }

  public static Item item(Exchange.Builder exchange) {
    return Item.newBuilder().setExchange(exchange).build();
  }

  // Links.

  public static Link.Builder link(String name, String... prefixes) {
    Link.Builder link = Link.newBuilder().setName(name);
    for (String prefix : prefixes) {
      link.addPrefixes(prefix(prefix));
    }
    return link;
  }

  public static Prefix prefix(String text) {
    Ipv6Prefix prefix = Ipv6Prefix.parse(text);
    return Prefix.newBuilder()
        .setAddress(toByteString(prefix.address()))
        .setLength(prefix.length())
        .build();
  }

  public static SourceSubnet subnet(String source, long id) {
    return SourceSubnet.newBuilder().setSource(source).setSubnetId(id).build();
  }

  public static ByteString toByteString(Ipv6Address address) {
    return ByteString.copyFrom(address.toArray());
  }

  public static ByteString toByteString(String address) {
    return toByteString(Ipv6Address.parse(address));
  }

  public Result putLink(Link.Builder link) {
    return apply(Command.newBuilder().setPutLink(PutLink.newBuilder().setLink(link)));
  }

  public Result deleteLink(String name) {
    return apply(Command.newBuilder().setDeleteLink(DeleteLink.newBuilder().setName(name)));
  }

  /** Creates a link with these on-link prefixes and returns its id. */
  public int addLink(String name, String... prefixes) {
    return putLink(link(name, prefixes)).getLink().getLink().getId();
  }

  // Jobs.

  public Result step(long job, ByteString cursor) {
    return apply(Command.newBuilder().setStep(Step.newBuilder().setJob(job).setCursor(cursor)));
  }

  public List<Job> jobs() {
    try (StoreView view = store.view()) {
      return view.jobs();
    }
  }

  /** Runs the next step of the oldest job. */
  public StepResult stepOnce() {
    Job job = jobs().get(0);
    return step(job.getId(), job.getCursor()).getStep();
  }

  /** Runs steps until every job is finished or on hold, and returns their number. */
  public int stepAll() {
    int steps = 0;
    while (true) {
      Optional<Job> next =
          jobs().stream().filter(job -> job.getSweep().getPhase() != Sweep.Phase.HELD).findFirst();
      if (next.isEmpty()) {
        return steps;
      }
      if (++steps > STEPS_MAX) {
        throw new AssertionError("the job did not finish: " + next.get());
      }
      if (!step(next.get().getId(), next.get().getCursor()).getStep().getTaken()) {
        throw new AssertionError("not accepted: " + next.get());
      }
    }
  }

  /** Runs one purge step. */
  public StepResult purge() {
    return step(0, ByteString.EMPTY).getStep();
  }

  public void settings(Settings.Builder settings) {
    apply(Command.newBuilder().setSetCluster(SetCluster.newBuilder().setSettings(settings)));
  }

  // Reading back.

  public StoreView view() {
    return store.view();
  }

  /** Returns the keys that a selector matches at cluster time, in cursor order. */
  public List<BindingKey> find(BindingSelector selector) {
    try (StoreView view = store.view()) {
      return find(view, selector);
    }
  }

  public static List<BindingKey> find(StoreView view, BindingSelector selector) {
    List<BindingKey> found = new ArrayList<>();
    try (BindingCursor cursor =
        view.scan(selector, false, DhcpTime.ofUnixMillis(view.clusterTimeMillis()))) {
      while (cursor.next()) {
        found.add(cursor.key());
      }
    }
    return found;
  }

  /** Returns the client that holds the address at cluster time. */
  public Optional<Duid> holder(String address) {
    return find(new BindingSelector.ByAddress(Ipv6Address.parse(address), List.of())).stream()
        .map(BindingKey::client)
        .findFirst();
  }

  public Optional<BindingRecord> binding(int link, Duid client) {
    try (StoreView view = store.view()) {
      return binding(view, new BindingKey(link, client));
    }
  }

  /** Returns the binding that has this lease, even if it has expired. */
  public Optional<BindingRecord> bindingOf(LeaseKey lease) {
    try (StoreView view = store.view()) {
      return leaseRow(view, lease).map(LeaseRow::binding).flatMap(key -> binding(view, key));
    }
  }

  public static Optional<BindingRecord> binding(StoreView view, BindingKey key) {
    PinnedSnapshot pinned = view.pin();
    try {
      return Optional.ofNullable(pinned.reader().get(ColumnFamily.BINDING, key.toBytes()))
          .map(row -> BindingCodec.decode(key, row));
    } finally {
      pinned.release();
    }
  }

  public LeaseRecord lease(int link, Duid client, LeaseKey key) {
    return binding(link, client).map(stored -> stored.leases().get(key)).orElseThrow();
  }

  public Optional<Tombstone> tombstone(LeaseKey key) {
    try (StoreView view = store.view()) {
      return leaseRow(view, key).map(LeaseRow::tombstone);
    }
  }

  public static Optional<LeaseRow> leaseRow(StoreView view, LeaseKey key) {
    PinnedSnapshot pinned = view.pin();
    try {
      return Optional.ofNullable(pinned.reader().get(ColumnFamily.LEASE, Keys.lease(0, key)))
          .map(LeaseRow::decode);
    } finally {
      pinned.release();
    }
  }

  public StoreVerifier.Report verify() {
    try (StoreView view = store.view()) {
      return StoreVerifier.verify(view);
    }
  }

  public BindingStore store() {
    return store;
  }

  @Override
  public void close() {
    store.close();
  }
}
