package bindery.raft.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.log.v1.Apply;
import bindery.log.v1.BeginSync;
import bindery.log.v1.Command;
import bindery.log.v1.EndSync;
import bindery.log.v1.Exchange;
import bindery.log.v1.Group;
import bindery.log.v1.Item;
import bindery.log.v1.Job;
import bindery.log.v1.Lease;
import bindery.log.v1.Link;
import bindery.log.v1.LinkResult;
import bindery.log.v1.OpenSession;
import bindery.log.v1.Prefix;
import bindery.log.v1.PutLink;
import bindery.log.v1.Result;
import bindery.log.v1.SetCluster;
import bindery.log.v1.Sweep;
import bindery.model.DhcpTime;
import bindery.raft.Replica;
import bindery.raft.TestCluster;
import bindery.store.BindingStore;
import bindery.store.StoreView;
import bindery.store.rocks.StoreOptions;
import bindery.store.scan.BindingCursor;
import bindery.store.scan.BindingSelector;
import bindery.store.tool.StoreVerifier;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests that the current leader drives jobs to the same result on every member. */
public class JobDriverTest {
  private static final int CLIENTS = 12_000;
  private static final int NO_LINK = 0;

  private static ByteString address(long high, long low) {
    return ByteString.copyFrom(ByteBuffer.allocate(16).putLong(high).putLong(low).array());
  }

  private static Item put(int client, long cltt) {
    byte[] duid =
        ByteBuffer.allocate(10).putInt(0x00030001).putShort((short) 2).putInt(client).array();
    return Item.newBuilder()
        .setExchange(
            Exchange.newBuilder()
                .setClient(ByteString.copyFrom(duid))
                .setCltt(cltt)
                .addLeases(
                    Lease.newBuilder()
                        .setOperation(Lease.Operation.PUT)
                        .setKind(1)
                        .setAddress(address(0x2001_0db8_0001_0000L, client + 1L))
                        .setPrefixLength(128)
                        .setPreferred(-1)
                        .setValid(-1)
                        .setGranted(cltt)))
        .build();
  }

  private static void feed(Replica replica) throws Exception {
    feed(replica, 1, 0, CLIENTS, 1_750_000_000L);
  }

  /** Feeds leases for a range of clients in a new session. */
  public static void feed(Replica replica, long epoch, int first, int count, long cltt)
      throws Exception {
    long session =
        TestCluster.propose(
                replica,
                Command.newBuilder()
                    .setLevel(1)
                    .setOpenSession(
                        OpenSession.newBuilder().setSource("kea").setFeeder("a").setEpoch(epoch))
                    .build())
            .getOpen()
            .getSession();
    int batchSize = 1_000;
    for (int from = 0; from < count; from += batchSize) {
      Group.Builder group =
          Group.newBuilder()
              .setSource("kea")
              .setFeeder("a")
              .setSession(session)
              .setFirstSequence(from + 1L);
      for (int i = from; i < Math.min(count, from + batchSize); i++) {
        group.addItems(put(first + i, cltt));
      }
      TestCluster.propose(
          replica,
          Command.newBuilder().setLevel(1).setApply(Apply.newBuilder().addGroups(group)).build());
    }
  }

  private static Command link(String name) {
    return Command.newBuilder()
        .setLevel(1)
        .setPutLink(
            PutLink.newBuilder()
                .setLink(
                    Link.newBuilder()
                        .setName(name)
                        .addPrefixes(
                            Prefix.newBuilder()
                                .setAddress(address(0x2001_0db8_0001_0000L, 0))
                                .setLength(64))))
        .build();
  }

  private static Set<Integer> linksOf(StoreView view, int link) {
    Set<Integer> found = new HashSet<>();
    int count = 0;
    try (BindingCursor cursor =
        view.scan(
            new BindingSelector.ByLink(List.of(NO_LINK, link)),
            true,
            DhcpTime.ofUnixMillis(view.clusterTimeMillis()))) {
      while (cursor.next()) {
        count++;
        found.add(cursor.linkId());
      }
    }
    assertThat(count).as("each binding appears once at every stage of the job").isEqualTo(CLIENTS);
    return found;
  }

  private static Group.Builder resync(int epoch, int clients) {
    Group.Builder group = Group.newBuilder().setSource("kea").setFeeder("a").setFirstSequence(1);
    group.addItems(Item.newBuilder().setBeginSync(BeginSync.getDefaultInstance()));
    for (int i = 0; i < clients; i++) {
      group.addItems(put(i, 1_750_000_000L + epoch));
    }
    return group.addItems(Item.newBuilder().setEndSync(EndSync.getDefaultInstance()));
  }

  // The count is deleted with the job, so the feeder needs a chance to read it.
  @Test
  void sweep_afterCounting_showsCountBeforeRemovingLeases(@TempDir Path directory)
      throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1).startAll()) {
      Replica replica = cluster.get(cluster.leader());
      for (int epoch = 1; epoch <= 2; epoch++) {
        long session =
            TestCluster.propose(
                    replica,
                    Command.newBuilder()
                        .setLevel(1)
                        .setOpenSession(
                            OpenSession.newBuilder()
                                .setSource("kea")
                                .setFeeder("a")
                                .setEpoch(epoch))
                        .build())
                .getOpen()
                .getSession();
        Group.Builder group = resync(epoch, epoch == 1 ? 12 : 7).setSession(session);
        TestCluster.propose(
            replica,
            Command.newBuilder().setLevel(1).setApply(Apply.newBuilder().addGroups(group)).build());
        long expectedRemovals = epoch == 1 ? 0 : 5;
        await()
            .atMost(TestCluster.TIMEOUT)
            .pollInterval(Duration.ofMillis(100))
            .until(
                () ->
                    sweeping(replica)
                        .filter(sweep -> sweep.getGoing() == expectedRemovals)
                        .isPresent());
        await().atMost(TestCluster.TIMEOUT).until(() -> sweeping(replica).isEmpty());
      }
    }
  }

  private static Optional<Sweep> sweeping(Replica replica) {
    try (StoreView view = replica.store().view()) {
      return view.jobs().stream()
          .map(Job::getSweep)
          .filter(sweep -> sweep.getPhase() == Sweep.Phase.SWEEPING)
          .findFirst();
    }
  }

  @Test
  @Tag("slow")
  void rehome_leaderDiesMidJob_nextLeaderFinishesAndStoresMatch(@TempDir Path directory)
      throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3).startAll()) {
      String first = cluster.leader();
      feed(cluster.get(first));
      LinkResult put = TestCluster.propose(cluster.get(first), link("edge")).getLink();
      int link = put.getLink().getId();
      assertThat(put.getJob()).isPositive();
      try (StoreView view = cluster.get(first).store().view()) {
        assertThat(linksOf(view, link)).contains(link);
      }
      cluster.crash(first);

      await()
          .atMost(TestCluster.TIMEOUT)
          .untilAsserted(
              () -> {
                for (Replica replica : cluster.running().values()) {
                  try (StoreView view = replica.store().view()) {
                    linksOf(view, link);
                    assertThat(view.topology().byId(link)).isPresent(); // the put is applied
                    assertThat(view.jobs()).isEmpty();
                  }
                }
              });
      cluster.start(first);
      long revision = TestCluster.propose(cluster.get(first), TestCluster.barrier()).getRevision();
      cluster.awaitApplied(revision);
      Set<Object> hashes = new HashSet<>();
      for (Replica replica : cluster.running().values()) {
        try (StoreView view = replica.store().view()) {
          assertThat(view.jobs()).isEmpty();
          assertThat(linksOf(view, link)).containsExactly(link);
          StoreVerifier.Report report = StoreVerifier.verify(view);
          assertThat(report.errors()).isEmpty();
          hashes.add(report.contentHash());
        }
      }
      assertThat(hashes).hasSize(1);
    }
  }

  @Test
  void hold_isCheckedWithPauses_untilItsLeasesReturn(@TempDir Path directory) {
    try (BindingStore store = BindingStore.open(directory, StoreOptions.DEFAULT)) {
      JobDriver driver =
          new JobDriver(
              store,
              (step, timeout) -> CompletableFuture.completedFuture(apply(store, step.toBuilder())),
              () -> true,
              Runnable::run);
      bootstrap(store);
      send(store, 1, resync(1, 30));
      send(store, 2, resync(2, 0));
      assertThat(countSteps(driver, store, 1)).as("the count and a first check").isEqualTo(2);
      assertThat(countSteps(driver, store, 10)).isEqualTo(2);

      Group.Builder renewals = resync(3, 30).removeItems(31).removeItems(0);
      send(store, 3, renewals);
      assertThat(countSteps(driver, store, 20)).isEqualTo(1);
      try (StoreView view = store.view()) {
        assertThat(view.jobs()).isEmpty();
      }
    }
  }

  @Test
  void newJobAfterEveryStep_doesNotStarveAnOlderOne(@TempDir Path directory) {
    try (BindingStore store = BindingStore.open(directory, StoreOptions.DEFAULT)) {
      bootstrap(store);
      send(store, 1, resync(1, 1_000));
      assertThat(apply(store, link("edge").toBuilder()).getLink().getJob()).isPositive();
      AtomicInteger epoch = new AtomicInteger(1);
      JobDriver driver =
          new JobDriver(
              store,
              (step, timeout) -> {
                Result result = apply(store, step.toBuilder());
                send(store, epoch.incrementAndGet(), resync(1, 0)); // starts a new sweep
                return CompletableFuture.completedFuture(result);
              },
              () -> epoch.get() < 20,
              Runnable::run);

      driver.tick();

      try (StoreView view = store.view()) {
        assertThat(view.jobs()).noneMatch(Job::hasRehome);
      }
    }
  }

  private static Result apply(BindingStore store, Command.Builder command) {
    command.setLevel(1).setProposedAtMillis(1_750_000_010_000L);
    return store.apply(1, Math.max(0, store.applied().index()) + 1, command.build());
  }

  private static void bootstrap(BindingStore store) {
    SetCluster.Builder cluster = SetCluster.newBuilder().setLevel(BindingStore.LEVEL_SUPPORTED);
    apply(store, Command.newBuilder().setSetCluster(cluster));
  }

  private static void send(BindingStore store, int epoch, Group.Builder group) {
    OpenSession.Builder open =
        OpenSession.newBuilder().setSource("kea").setFeeder("a").setEpoch(epoch);
    group.setSession(
        apply(store, Command.newBuilder().setOpenSession(open)).getOpen().getSession());
    apply(store, Command.newBuilder().setApply(Apply.newBuilder().addGroups(group)));
  }

  private static long countSteps(JobDriver driver, BindingStore store, int ticks) {
    long before = store.applied().index();
    for (int i = 0; i < ticks; i++) {
      driver.tick();
    }
    return store.applied().index() - before;
  }

  @Test
  void step_proposalFails_logsKindOfJobAndRetriesAtNextTick(@TempDir Path directory) {
    Logger logger = (Logger) LoggerFactory.getLogger(JobDriver.class);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.addAppender(log);
    logger.setLevel(Level.INFO);
    try (BindingStore store = BindingStore.open(directory, StoreOptions.DEFAULT)) {
      bootstrap(store);
      send(store, 1, resync(1, 1));
      send(store, 2, resync(2, 0)); // starts a sweep
      JobDriver driver =
          new JobDriver(
              store,
              (step, timeout) -> CompletableFuture.failedFuture(new IOException("no quorum")),
              () -> true,
              Runnable::run);

      driver.tick();
      driver.tick();

      assertThat(log.list)
          .extracting(ILoggingEvent::getFormattedMessage)
          .hasSize(2)
          .allSatisfy(
              line ->
                  assertThat(line)
                      .contains("event=step-failed", "the sweep after a resync", "no quorum"));
    } finally {
      logger.detachAppender(log);
      logger.setLevel(null);
    }
  }
}
