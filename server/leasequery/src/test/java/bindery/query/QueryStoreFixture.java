package bindery.query;

import bindery.log.v1.AcceptSweep;
import bindery.log.v1.Alive;
import bindery.log.v1.Apply;
import bindery.log.v1.Barrier;
import bindery.log.v1.BeginSync;
import bindery.log.v1.Command;
import bindery.log.v1.DeleteLink;
import bindery.log.v1.EndSync;
import bindery.log.v1.Exchange;
import bindery.log.v1.Group;
import bindery.log.v1.Identity;
import bindery.log.v1.Item;
import bindery.log.v1.Job;
import bindery.log.v1.Lease;
import bindery.log.v1.Link;
import bindery.log.v1.OpenSession;
import bindery.log.v1.Prefix;
import bindery.log.v1.PutLink;
import bindery.log.v1.RemoveSource;
import bindery.log.v1.Result;
import bindery.log.v1.SetCluster;
import bindery.log.v1.Step;
import bindery.log.v1.Sweep;
import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.store.BindingStore;
import bindery.store.ChangeSource;
import bindery.store.ReadPoint;
import bindery.store.StoreView;
import bindery.store.model.ClusterTime;
import bindery.store.rocks.StoreOptions;
import bindery.store.tool.StoreCompaction;
import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Populates a real binding store for query tests by applying log entries directly, without Raft.
 */
public final class QueryStoreFixture implements AutoCloseable {
  /** The cluster's DUID, the same as in the wire test vectors. */
  public static final Duid SERVER = Duid.parse("0002000000090cc084d303000912");

  /** The default cluster time: 2026-01-01, in seconds since 1970. */
  public static final long NOW = 1_767_225_600L;

  private BindingStore store;
  private long index;
  private long session;
  private long syncSession;
  private long sequence;
  private long millis = NOW * 1_000;

  private QueryStoreFixture(BindingStore store) {
    this.store = store;
  }

  /** Opens a bootstrapped store that has no data. */
  public static QueryStoreFixture neverFed(Path directory) {
    return withoutIdentity(directory).bootstrap();
  }

  /** Gives the store a cluster identity and the newest level. */
  public QueryStoreFixture bootstrap() {
    return bootstrap(BindingStore.LEVEL_SUPPORTED);
  }

  public QueryStoreFixture bootstrap(int level) {
    var unused =
        apply(
            Command.newBuilder()
                .setSetCluster(
                    SetCluster.newBuilder()
                        .setLevel(level)
                        .setIdentity(
                            Identity.newBuilder()
                                .setCluster("test")
                                .setDuid(ByteString.copyFrom(SERVER.octets().toArray()))
                                .setIncarnation(ByteString.copyFrom(new byte[16])))));
    return this;
  }

  /** Opens a store that is not bootstrapped. */
  public static QueryStoreFixture withoutIdentity(Path directory) {
    return new QueryStoreFixture(
        BindingStore.open(directory, new StoreOptions(16L << 20, 8L << 20)));
  }

  /** Opens an existing store for reading. */
  public static QueryStoreFixture reopen(Path directory) {
    QueryStoreFixture fixture = withoutIdentity(directory);
    fixture.index = fixture.store.applied().index();
    return fixture;
  }

  /** Opens a bootstrapped store with one feeder session. */
  public static QueryStoreFixture open(Path directory) {
    return neverFed(directory).openSession();
  }

  public static QueryStoreFixture open(Path directory, int level) {
    return withoutIdentity(directory).bootstrap(level).openSession();
  }

  /** Raises the cluster level, as {@code upgrade finalize} does. */
  public void setLevel(int level) {
    apply(Command.newBuilder().setSetCluster(SetCluster.newBuilder().setLevel(level)));
  }

  private QueryStoreFixture openSession() {
    Result opened =
        apply(
            Command.newBuilder()
                .setOpenSession(
                    OpenSession.newBuilder().setSource("kea").setFeeder("test").setEpoch(1)));
    session = opened.getOpen().getSession();
    return this;
  }

  /** Gives the source a second long-running feeder. */
  public QueryStoreFixture addPartnerFeeder() {
    apply(
        Command.newBuilder()
            .setOpenSession(
                OpenSession.newBuilder()
                    .setSource("kea")
                    .setFeeder("partner")
                    .setEpoch(1)
                    .setLongRunning(true)));
    return this;
  }

  /** Closes the store and opens it again; the feeder's session continues. */
  public void restart(Path directory) {
    store.close();
    store = withoutIdentity(directory).store;
  }

  /** Like {@link #restart}, but compacts the store while it is closed. */
  public void restartCompacted(Path directory) {
    store.close();
    var unused = StoreCompaction.run(directory, StoreOptions.DEFAULT);
    store = withoutIdentity(directory).store;
  }

  /** Applies one entry of the feeder, whose items may be stale or rejected. */
  public QueryStoreFixture send(List<Item> items) {
    return send(items, 0);
  }

  private QueryStoreFixture send(List<Item> items, long sourceClockMillis) {
    Group.Builder group =
        Group.newBuilder()
            .setSource("kea")
            .setFeeder("test")
            .setSession(session)
            .setFirstSequence(sequence + 1)
            .setSourceClockMillis(sourceClockMillis)
            .addAllItems(items);
    apply(Command.newBuilder().setApply(Apply.newBuilder().addGroups(group)));
    sequence += items.size();
    return this;
  }

  /**
   * Reports coverage and a right clock, as the feeder of a quiet server does between heartbeats.
   */
  public QueryStoreFixture reportCoverage() {
    Item.Builder item = Item.newBuilder();
    item.getCoverageBuilder().setSince(NOW).setUntil(millis / 1_000);
    return send(List.of(item.build()), millis);
  }

  /** Removes the feeder's source, and opens a session of a new source with the same name. */
  public QueryStoreFixture removeSource() {
    apply(Command.newBuilder().setRemoveSource(RemoveSource.newBuilder().setSource("kea")));
    sequence = 0;
    return finishJobs().openSession();
  }

  public QueryStoreFixture deleteLink(String name) {
    apply(Command.newBuilder().setDeleteLink(DeleteLink.newBuilder().setName(name)));
    return this;
  }

  /**
   * Runs all jobs to their end, accepts a sweep that is on hold, and takes one step of the purge.
   */
  public QueryStoreFixture finishJobs() {
    for (int steps = 0; steps < 1_000; steps++) {
      List<Job> jobs;
      try (StoreView view = store.view()) {
        jobs = view.jobs();
      }
      if (jobs.isEmpty()) {
        apply(Command.newBuilder().setStep(Step.getDefaultInstance()));
        return this;
      }
      if (jobs.get(0).getSweep().getPhase() == Sweep.Phase.HELD) {
        apply(Command.newBuilder().setAcceptSweep(AcceptSweep.newBuilder().setSource("kea")));
      } else {
        step();
      }
    }
    throw new IllegalStateException("a job does not end");
  }

  /** Sets the cluster time of later entries. */
  public QueryStoreFixture at(long unixSeconds) {
    millis = unixSeconds * 1_000;
    return this;
  }

  /** Lets the cluster run until that time. With {@link #at}, a long step counts as a clock jump. */
  public QueryStoreFixture runUntil(long unixSeconds) {
    while (millis + ClusterTime.STEP_MILLIS < unixSeconds * 1_000) {
      millis += ClusterTime.STEP_MILLIS;
      tick();
    }
    return at(unixSeconds);
  }

  /** Applies a command at the current time, and throws if the store refuses it. */
  public Result apply(Command.Builder command) {
    Result result =
        store.apply(1, ++index, command.setLevel(1).setProposedAtMillis(millis).build());
    if (result.hasRefusal()) {
      throw new IllegalStateException("refused: " + result.getRefusal());
    }
    return result;
  }

  /** Adds or replaces a link. Prefixes and pools are written like {@code 2001:db8::/32}. */
  public QueryStoreFixture link(String name, List<String> prefixes, List<String> pools) {
    Link.Builder link = Link.newBuilder().setName(name);
    prefixes.forEach(prefix -> link.addPrefixes(prefix(prefix)));
    pools.forEach(pool -> link.addPools(prefix(pool)));
    apply(Command.newBuilder().setPutLink(PutLink.newBuilder().setLink(link)));
    return this;
  }

  /** Adds or replaces the link of one of the source's subnets. */
  public QueryStoreFixture subnet(int id, String prefix) {
    Link.Builder link = Link.newBuilder().setName("kea/" + id).addPrefixes(prefix(prefix));
    link.addSubnetsBuilder().setSource("kea").setSubnetId(id);
    apply(Command.newBuilder().setPutLink(PutLink.newBuilder().setLink(link)));
    return this;
  }

  private static Prefix prefix(String text) {
    Ipv6Prefix prefix = Ipv6Prefix.parse(text);
    return Prefix.newBuilder()
        .setAddress(toByteString(prefix.address()))
        .setLength(prefix.length())
        .build();
  }

  /** Opens a session for another source and begins a sync. */
  public QueryStoreFixture beginSync(String source) {
    Result opened =
        apply(
            Command.newBuilder()
                .setOpenSession(
                    OpenSession.newBuilder().setSource(source).setFeeder("test").setEpoch(1)));
    syncSession = opened.getOpen().getSession();
    return sync(source, 1, Item.newBuilder().setBeginSync(BeginSync.getDefaultInstance()));
  }

  /** Ends that sync and marks it incomplete. */
  public QueryStoreFixture endSyncIncomplete(String source) {
    return sync(source, 2, Item.newBuilder().setEndSync(EndSync.newBuilder().setIncomplete(true)));
  }

  /** Sends one exchange in the sync that {@link #beginSync} has begun, instead of its end. */
  public QueryStoreFixture feedInSync(String source, Exchange.Builder exchange) {
    return sync(source, 2, Item.newBuilder().setExchange(exchange));
  }

  private QueryStoreFixture sync(String source, long itemSequence, Item.Builder item) {
    apply(
        Command.newBuilder()
            .setApply(
                Apply.newBuilder()
                    .addGroups(
                        Group.newBuilder()
                            .setSource(source)
                            .setFeeder("test")
                            .setSession(syncSession)
                            .setFirstSequence(itemSequence)
                            .addItems(item))));
    return this;
  }

  /** Feeds exchanges in one entry; none may be rejected or stale. */
  public QueryStoreFixture feed(Exchange.Builder... exchanges) {
    Group.Builder group =
        Group.newBuilder()
            .setSource("kea")
            .setFeeder("test")
            .setSession(session)
            .setFirstSequence(sequence + 1);
    for (Exchange.Builder exchange : exchanges) {
      group.addItems(Item.newBuilder().setExchange(exchange));
    }
    Result result = apply(Command.newBuilder().setApply(Apply.newBuilder().addGroups(group)));
    if (result.getApply().getGroups(0).getItemsCount() > 0
        || result.getApply().getGroups(0).hasRefusal()) {
      throw new IllegalStateException("not accepted: " + result.getApply());
    }
    sequence += exchanges.length;
    return this;
  }

  /** Applies a heartbeat of the source. */
  public QueryStoreFixture heartbeat() {
    Group.Builder group =
        Group.newBuilder()
            .setSource("kea")
            .setFeeder("test")
            .setSession(session)
            .setFirstSequence(++sequence)
            .addItems(Item.newBuilder().setAlive(Alive.getDefaultInstance()));
    apply(Command.newBuilder().setApply(Apply.newBuilder().addGroups(group)));
    return this;
  }

  /** Applies an entry that only advances cluster time. */
  public QueryStoreFixture tick() {
    apply(Command.newBuilder().setBarrier(Barrier.getDefaultInstance()));
    return this;
  }

  public ChangeSource changes() {
    return store;
  }

  /** Takes one step of the oldest job. */
  public QueryStoreFixture step() {
    try (StoreView view = store.view()) {
      Job job = view.jobs().get(0);
      apply(
          Command.newBuilder()
              .setStep(Step.newBuilder().setJob(job.getId()).setCursor(job.getCursor())));
    }
    return this;
  }

  public static Duid client(int number) {
    return Duid.parse(String.format("0003000102005e%06x", number));
  }

  /** Creates an exchange at {@link #NOW}. */
  public static Exchange.Builder exchange(int client, String link) {
    return Exchange.newBuilder()
        .setClient(ByteString.copyFrom(client(client).octets().toArray()))
        .setCltt(NOW)
        .setLink(link);
  }

  /** Creates an address lease granted at {@link #NOW}. */
  public static Lease address(String address, int preferred, int valid) {
    return Lease.newBuilder()
        .setKind(1)
        .setAddress(toByteString(Ipv6Address.parse(address)))
        .setPrefixLength(128)
        .setPreferred(preferred)
        .setValid(valid)
        .setGranted(NOW)
        .build();
  }

  /** Creates a delegated prefix granted at {@link #NOW}. */
  public static Lease delegated(String prefix, int preferred, int valid) {
    Ipv6Prefix parsed = Ipv6Prefix.parse(prefix);
    return Lease.newBuilder()
        .setKind(2)
        .setAddress(toByteString(parsed.address()))
        .setPrefixLength(parsed.length())
        .setPreferred(preferred)
        .setValid(valid)
        .setGranted(NOW)
        .build();
  }

  public static ByteString hex(String digits) {
    return ByteString.copyFrom(HexFormat.of().parseHex(digits));
  }

  private static ByteString toByteString(Ipv6Address address) {
    return ByteString.copyFrom(address.toArray());
  }

  /** Flushes the memtables, as a Raft snapshot does. */
  public QueryStoreFixture flush() {
    var unused = store.flush();
    return this;
  }

  public StoreView cacheOnlyView() {
    return store.cacheOnlyView();
  }

  public StoreView view() {
    return store.view();
  }

  /** Returns a read barrier that always succeeds. */
  public CompletionStage<ReadPoint> barrier() {
    return CompletableFuture.completedStage(new ReadPoint(index, millis, System.nanoTime()));
  }

  @Override
  public void close() {
    store.close();
  }
}
