package bindery.kea.ha;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.feeder.CoverageState;
import bindery.feeder.ItemOutcome;
import bindery.feeder.OversizedClientMarker;
import bindery.kea.ha.feed.ClusterFeed;
import bindery.kea.ha.feed.DeliveryResult;
import bindery.kea.ha.feed.PendingItems;
import bindery.kea.ha.options.HaOptions;
import bindery.kea.ha.reconcile.KeaReconciler;
import bindery.kea.ha.server.KeaServer;
import bindery.kea.ha.state.GapFile;
import bindery.kea.ha.state.HaContext;
import bindery.kea.ha.state.KeaClock;
import bindery.kea.lease.RelayVariables;
import bindery.log.v1.Group;
import bindery.v1.Item;
import bindery.v1.ItemResult;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Runs one life of a feeder process: the real {@link HaEngine}, with a model of its feed stream.
 * Items and their acknowledgements are delayed but stay in order, and a crash loses those in
 * flight.
 */
final class SimulatedFeeder implements ClusterFeed {
  private static final Duration WAIT = Duration.ofMillis(20);

  RelayVariables variables = RelayVariables.NONE;

  private final SimulatedPairTestBase pair;
  private final VirtualScheduler time;
  private final HaContext context;
  private final GapFile gapFile;
  private final HaEngine engine;
  private final Group session;
  private long nextSequence = 1;
  private long lastCommitMillis;
  private int inFlight;
  private int completeReconciliations;
  private boolean isKilled;

  SimulatedFeeder(SimulatedPairTestBase pair, HaOptions options, List<KeaServer> servers)
      throws IOException {
    this.pair = pair;
    time = pair.time;
    context =
        HaContext.create(
            options,
            CoverageState.create(this::trySend, pair.cluster::status, time),
            new PrometheusRegistry(),
            new KeaClock(time, time::nanoTime),
            time,
            () -> variables);
    gapFile = GapFile.open(options.stateDirectory(), context.gaps(), time);
    session = pair.cluster.open(options.feeder());
    engine =
        HaEngine.create(
            options,
            pair.limits,
            context,
            servers,
            this,
            pair.cluster::status,
            (outcome, updated) ->
                completeReconciliations += outcome == KeaReconciler.Outcome.WHOLE ? 1 : 0,
            () -> true);
    var unused = trySend(BEGIN_SYNC);
    context.gaps().openAtStart();
    time.schedule(0, this::tick);
  }

  private void tick() {
    try {
      checkAlive();
      engine.loop().tick();
      time.schedule(500, this::tick);
    } catch (InterruptedException e) {
      assertThat(isKilled).isTrue();
    }
  }

  /** Starts reading a lease file. */
  void follow(Path leaseFile) {
    try {
      checkAlive();
      engine.leaseFile().tick(() -> leaseFile, /* isGuest= */ false);
      time.schedule(500, () -> follow(leaseFile));
    } catch (InterruptedException e) {
      assertThat(isKilled).isTrue();
    }
  }

  private void checkAlive() throws InterruptedException {
    if (isKilled) {
      throw new InterruptedException();
    }
  }

  void kill() {
    isKilled = true;
    gapFile.close();
  }

  HaEngine engine() {
    return engine;
  }

  /** Delays all further commits until the outage has ended. */
  void loseCluster(Duration outage) {
    lastCommitMillis = time.millis() + outage.toMillis();
  }

  void openGap() {
    context.gaps().open("updates were lost");
  }

  boolean hasGap() {
    return context.gaps().currentGap().isPresent();
  }

  int completeReconciliations() {
    return completeReconciliations;
  }

  /** Receives one request from Kea, with updated or with deleted leases. */
  void receive(boolean isDeletion, SimulatedLease... leases) {
    ObjectNode request = JsonNodeFactory.instance.objectNode().put("command", "lease6-bulk-apply");
    request
        .putObject("arguments")
        .putArray(isDeletion ? "deleted-leases" : "leases")
        .addAll(Stream.of(leases).map(SimulatedLease::toJson).toList());
    if (!isKilled) {
      assertThat(engine.commands().handle(request).join()).startsWith("{\"result\":0");
    }
  }

  private CompletableFuture<DeliveryResult> send(List<Item> items, boolean isFromKea) {
    PendingItems entry = new PendingItems(items, /* needsFollowUps= */ false);
    long first = nextSequence;
    Group.Builder group =
        session.toBuilder()
            .setFirstSequence(nextSequence)
            .setSourceClockMillis(context.keaClock().knownMillis());
    nextSequence += items.size();
    inFlight++;
    lastCommitMillis = Math.max(lastCommitMillis, time.millis() + pair.commitDelayMillis());
    time.schedule(
        lastCommitMillis - time.millis(),
        () -> {
          if (!isKilled) {
            List<ItemResult> results = pair.commit(group, items, isFromKea);
            time.schedule(WAIT.toMillis(), () -> acknowledge(entry, first, items.size(), results));
          }
        });
    return entry.delivery;
  }

  private void acknowledge(PendingItems entry, long first, int count, List<ItemResult> results) {
    inFlight--;
    for (int i = 0; i < count; i++) {
      long sequence = first + i;
      ItemResult result =
          results.stream()
              .filter(each -> each.getSequence() == sequence)
              .findAny()
              .orElse(ItemResult.getDefaultInstance());
      entry
          .receiver(i)
          .onOutcome(new ItemOutcome(result, false, OversizedClientMarker.isLimitExceeded(result)));
    }
  }

  private boolean isFull() {
    return inFlight >= pair.limits.queued();
  }

  private boolean trySend(Item item) {
    return !isFull() && !send(List.of(item), false).isDone();
  }

  @Override
  public CompletableFuture<DeliveryResult> submit(List<Item> items) {
    if (isFull()) {
      context.gaps().open("the feed is full", time.instant());
      return CompletableFuture.completedFuture(DeliveryResult.of(DeliveryResult.State.NOT_TAKEN));
    }
    return send(items, true);
  }

  @Override
  public CompletableFuture<DeliveryResult> limitWait(CompletableFuture<DeliveryResult> delivery) {
    return delivery;
  }

  // This model has no sessions, so its cluster always follows Kea.
  @Override
  public void holdLostLeases(String evidence) {}

  @Override
  public boolean awaitsHold() {
    return false;
  }

  @Override
  public boolean isLagging() {
    return false;
  }

  @Override
  public long awaitStream() {
    return session.getSession();
  }

  @Override
  public void putSyncItem(long generation, Item item, Consumer<DeliveryResult> onResult)
      throws InterruptedException {
    waitWhile(this::isFull);
    var unused = send(List.of(item), false).thenAccept(onResult);
  }

  @Override
  public void awaitSyncItems(long generation) throws InterruptedException {
    waitWhile(() -> inFlight > 0);
  }

  private void waitWhile(BooleanSupplier condition) throws InterruptedException {
    while (!isKilled && condition.getAsBoolean()) {
      time.sleep(WAIT);
    }
    checkAlive();
  }
}
