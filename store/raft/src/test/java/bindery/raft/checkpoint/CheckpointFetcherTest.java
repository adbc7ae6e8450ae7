package bindery.raft.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.FreePorts;
import bindery.TestThreads;
import bindery.base.DurableFiles;
import bindery.base.LocalUsers;
import bindery.raft.Replica;
import bindery.raft.ReplicaParts;
import bindery.raft.TestCluster;
import bindery.raft.peer.DirectoryGate;
import bindery.raft.peer.MemberAdmission;
import bindery.raft.peer.MemberDiscovery;
import bindery.raft.peer.Peers;
import bindery.raft.ratis.RatisServer;
import bindery.raft.storage.CheckpointProvider;
import bindery.raft.storage.DataDirectory;
import bindery.raft.storage.DirectoryMarker;
import bindery.raft.storage.KnownMembers;
import bindery.raft.storage.LogRetention;
import bindery.raft.storage.RaftLogFiles;
import bindery.store.BindingStore;
import bindery.store.rocks.StoreOptions;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests members that need a checkpoint because the log alone cannot bring them up to date. */
@Tag("slow")
public class CheckpointFetcherTest {
  private static final String LAGGING = "n3";

  @Test
  void start_behindPurgedLogOfIdleCluster_installsCheckpoint(@TempDir Path directory)
      throws Exception {
    Logger logger = (Logger) LoggerFactory.getLogger(CheckpointFetcher.class);
    Level level = logger.getLevel();
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.list = new CopyOnWriteArrayList<>();
    log.start();
    logger.addAppender(log);
    logger.setLevel(Level.INFO);
    try (TestCluster cluster = startCluster(directory)) {
      cluster.stop(LAGGING);
      cluster.purgeLog();
      // On a busy machine, either of the others may lead when the member returns.
      cluster.running().keySet().forEach(cluster::awaitLogPurged);
      TestCluster.propose(cluster.get("n1"), TestCluster.link("after"));
      Replica lagging = cluster.start(LAGGING);
      assertCaughtUp(cluster, Set.of("before", "after"));

      long installed =
          await().until(() -> installedIndex(log.list), OptionalLong::isPresent).orElseThrow();
      // The marker is cleared once a later entry is committed.
      long marked = TestCluster.marker(cluster.dataDirectory(LAGGING)).checkpoint();
      if (lagging.status().committedIndex() <= installed) {
        assertThat(marked).isEqualTo(installed);
      }
    } finally {
      logger.detachAppender(log);
      logger.setLevel(level);
    }
  }

  private static OptionalLong installedIndex(List<ILoggingEvent> events) {
    return events.stream()
        .filter(event -> event.getMessage().startsWith("event=checkpoint-installed "))
        .mapToLong(event -> (Long) event.getArgumentArray()[0])
        .max();
  }

  @Test
  void start_behindPurgedLogOfBusyCluster_installsCheckpointAndCatchesUp(@TempDir Path directory)
      throws Exception {
    try (TestCluster cluster = startCluster(directory)) {
      cluster.stop(LAGGING);
      cluster.purgeLog();
      try (Writer writer = new Writer(cluster.get("n1"))) {
        cluster.start(LAGGING);
        await()
            .atMost(TestCluster.TIMEOUT)
            .until(() -> TestCluster.links(cluster.get(LAGGING)).contains("before"));
        assertCaughtUp(cluster, writer.stop());
      }
    }
  }

  // A leader sends this notification after it has restarted a follower's appender. If that happens
  // before its first commit, the stores are empty, and Ratis cannot install an empty checkpoint.
  @Test
  void notification_beforeTheFirstEntry_memberCatchesUpFromTheLog(@TempDir Path directory)
      throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3)) {
      cluster.with(
          options ->
              options.identity().node().equals("n3")
                  ? options
                  : TestCluster.withElectionTimeout(Duration.ofMinutes(10), options));
      Replica first = cluster.start("n1");
      Replica notified = cluster.start("n2");
      for (Replica replica : List.of(first, notified)) {
        await().atMost(TestCluster.TIMEOUT).until(() -> TestCluster.isAdmitted(replica));
      }
      RatisServer ratis = ReplicaParts.of(notified).ratis;
      InstallSnapshotRequestProto.Builder notification = InstallSnapshotRequestProto.newBuilder();
      notification
          .getServerRequestBuilder()
          .setRequestorId(ByteString.copyFromUtf8("n1"))
          .setReplyId(ByteString.copyFromUtf8("n2"))
          .getRaftGroupIdBuilder()
          .setId(ratis.group().toByteString());
      notification.getNotificationBuilder().getFirstAvailableTermIndexBuilder().setIndex(0);

      var unused = ratis.server().installSnapshot(notification.build());
      CheckpointFetcher fetcher = ReplicaParts.of(notified).checkpointFetcher;
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(() -> !fetcher.isInProgress() || fetcher.overdueIndex().isPresent());
      cluster.start("n3");

      cluster.awaitApplied(0);
    }
  }

  // Only a leader whose log is too short asks a follower to install a checkpoint.
  @Test
  void fetch_leaderChangesToOneWithTheWholeLog_installsTheCheckpoint(@TempDir Path directory)
      throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3)) {
      cluster.with(
          options ->
              options.identity().node().equals("n1")
                  ? TestCluster.withEarlyPurge(options)
                  : options);
      cluster.startAll().makeLeader("n1");
      TestCluster.propose(cluster.get("n1"), TestCluster.link("before"));
      cluster.stop(LAGGING);
      cluster.purgeLog();
      CheckpointProvider source = ReplicaParts.of(cluster.get("n1")).checkpoints;
      synchronized (source) { // delays the download until n2 leads
        CheckpointFetcher fetcher = ReplicaParts.of(cluster.start(LAGGING)).checkpointFetcher;
        await().atMost(TestCluster.TIMEOUT).until(fetcher::isInProgress);
        cluster.makeLeader("n2");
      }
      assertCaughtUp(cluster, Set.of("before"));
    }
  }

  @Test
  void start_storeMissingInIdleCluster_fetchesCheckpointFirst(@TempDir Path directory)
      throws Exception {
    try (TestCluster cluster = startCluster(directory)) {
      cluster.purgeLog();
      cluster.awaitApplied(cluster.get(cluster.leader()).status().committedIndex());
      cluster.get(LAGGING).snapshot().get(60, TimeUnit.SECONDS);
      assertThat(cluster.get(LAGGING).status().logStartIndex()).isPositive();
      cluster.stop(LAGGING);
      DurableFiles.delete(cluster.dataDirectory(LAGGING).resolve("store"));
      Replica restarted = cluster.start(LAGGING);
      assertThat(TestCluster.links(restarted)).contains("before");
      assertCaughtUp(cluster, Set.of("before"));
    }
  }

  @Test
  void start_storeMissingInBusyCluster_fetchesCheckpointBeyondItsLog(@TempDir Path directory)
      throws Exception {
    try (TestCluster cluster = startCluster(directory)) {
      cluster.purgeLog();
      cluster.awaitApplied(cluster.get(cluster.leader()).status().committedIndex());
      cluster.get(LAGGING).snapshot().get(60, TimeUnit.SECONDS);
      cluster.stop(LAGGING);
      DurableFiles.delete(cluster.dataDirectory(LAGGING).resolve("store"));
      try (Writer writer = new Writer(cluster.get("n1"))) {
        writer.awaitWritten(20); // moves the other stores past the end of its log
        cluster.start(LAGGING);
        assertCaughtUp(cluster, writer.stop());
      }
    }
  }

  @Test
  void start_storeMissingButLogComplete_replaysLog(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1).startAll()) {
      TestCluster.propose(cluster.get("n1"), TestCluster.link("alone"));
      cluster.stop("n1");
      DurableFiles.delete(cluster.dataDirectory("n1").resolve("store"));
      cluster.start("n1");
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(() -> TestCluster.links(cluster.get("n1")).contains("alone"));
    }
  }

  @Test
  void start_firstTimeLongAfterTheOthers_joins(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3).with(TestCluster::withEarlyPurge)) {
      cluster.start("n1");
      cluster.start("n2");
      TestCluster.propose(cluster.get("n1"), TestCluster.link("before"));
      cluster.purgeLog();
      cluster.start(LAGGING);
      assertCaughtUp(cluster, Set.of("before"));
    }
  }

  @Test
  void start_oldLeaderWhoseLogEndsWhereTheOthersBegins_catchesUp(@TempDir Path directory)
      throws Exception {
    try (TestCluster cluster = startCluster(directory)) {
      String oldLeader = cluster.leader();
      cluster.crash(oldLeader);
      long end = LogEnd.of(cluster.dataDirectory(oldLeader));
      // A new leader starts a new segment, so purging all earlier ones makes the log begin there.
      for (int i = 0; i < 12; i++) {
        TestCluster.propose(cluster.get(cluster.leader()), TestCluster.link("new" + i));
      }
      await()
          .atMost(TestCluster.TIMEOUT)
          .untilAsserted(
              () -> {
                for (Replica replica : cluster.running().values()) {
                  replica.snapshot().get(60, TimeUnit.SECONDS);
                  assertThat(replica.status().logStartIndex()).isEqualTo(end + 1);
                }
              });
      cluster.start(oldLeader);
      assertCaughtUp(cluster, Set.of("before", "new11"));
    }
  }

  // Ratis deletes the log immediately and installs the checkpoint a little later.
  @Test
  void start_killedDuringCheckpointInstall_fetchesItAgain(@TempDir Path directory)
      throws Exception {
    try (TestCluster cluster = startCluster(directory)) {
      cluster.stop(LAGGING);
      long written =
          TestCluster.propose(cluster.get("n1"), TestCluster.link("after")).getRevision();
      cluster.purgeLog();
      deleteLog(cluster.dataDirectory(LAGGING));
      TestCluster.marker(cluster.dataDirectory(LAGGING))
          .withState(DirectoryMarker.State.JOINED)
          .withCheckpoint(written)
          .write(cluster.dataDirectory(LAGGING));
      cluster.start(LAGGING);
      assertCaughtUp(cluster, Set.of("before", "after"));
    }
  }

  @Test
  void deleteIfUnused_checkpointNeverInstalled_deletesItAfterAMinute(@TempDir Path directory)
      throws Exception {
    AtomicLong nanos = new AtomicLong();
    try (TestCluster cluster = startCluster(directory)) {
      cluster.stop(LAGGING);
      try (DataDirectory data =
              DataDirectory.open(cluster.dataDirectory(LAGGING), TestCluster.NAME, LAGGING);
          Peers peers = new Peers(LAGGING, cluster.members(), Optional.empty());
          CheckpointFetcher fetcher = newFetcher(data, peers, nanos::get)) {
        assertThat(fetcher.isInProgress()).isFalse();
        var at = fetcher.fetchAsync("n1", 0).get(60, TimeUnit.SECONDS);
        assertThat(at.index()).isPositive();
        nanos.addAndGet(Duration.ofSeconds(60).toNanos());
        assertThat(fetcher.isInProgress()).isTrue();
        fetcher.deleteIfUnused(at.index());
        assertThat(data.candidate()).exists();
        nanos.addAndGet(1);
        assertThat(fetcher.isInProgress()).isFalse();
        fetcher.deleteIfUnused(at.index() - 1);
        assertThat(data.candidate()).exists();
        fetcher.deleteIfUnused(at.index());
        assertThat(data.candidate()).doesNotExist();
      }
    }
  }

  // Earlier versions deleted a checkpoint in place, so a kill could leave part of it.
  @Test
  void start_partialCheckpoint_usesItsOwnStore(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = startCluster(directory)) {
      cluster.stop(LAGGING);
      try (DataDirectory data =
          DataDirectory.open(cluster.dataDirectory(LAGGING), TestCluster.NAME, LAGGING)) {
        StoreOptions options = new StoreOptions(8L << 20, 1L << 20);
        BindingStore.open(data.candidate(), options).close();
        try (var files = Files.walk(data.candidate())) {
          for (Path file : files.filter(path -> path.endsWith("CURRENT")).toList()) {
            Files.delete(file);
          }
        }
      }
      cluster.start(LAGGING);
      assertCaughtUp(cluster, Set.of("before"));
      assertThat(cluster.dataDirectory(LAGGING).resolve("candidate")).doesNotExist();
    }
  }

  private static CheckpointFetcher newFetcher(DataDirectory data, Peers peers, LongSupplier nanos)
      throws IOException {
    KnownMembers knownMembers = KnownMembers.open(data.path());
    DirectoryGate gate = new DirectoryGate(data.marker(), knownMembers);
    MemberAdmission admission = new MemberAdmission(data, knownMembers, gate, peers::isMember);
    MemberDiscovery discovery =
        new MemberDiscovery(
            admission.identity(), FreePorts.nextAddress(), peers.security(), LocalUsers.ALL);
    return new CheckpointFetcher(data, peers, admission, discovery, nanos);
  }

  // The log's entries up to that index were then never committed.
  @Test
  void startupRecovery_checkpointTermDiffersFromLog_dropsTheLog(@TempDir Path directory)
      throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1).startAll()) {
      for (int i = 0; i < 5; i++) {
        TestCluster.propose(cluster.get("n1"), TestCluster.link("own" + i));
      }
      cluster.stop("n1");
      try (DataDirectory data =
              DataDirectory.open(cluster.dataDirectory("n1"), TestCluster.NAME, "n1");
          Peers peers = new Peers("n1", cluster.members(), Optional.empty());
          CheckpointFetcher fetcher = newFetcher(data, peers, System::nanoTime)) {
        RaftLogFiles log = RaftLogFiles.scan(data.log());
        long at = log.last() - 2;
        long term = log.term(at).orElseThrow();

        assertThat(isLogKept(data, fetcher, at, term)).isTrue();
        assertThat(isLogKept(data, fetcher, at, term + 1)).isFalse();
        assertThat(RaftLogFiles.scan(data.log()).hasVote()).isTrue();
      }
    }
  }

  private static boolean isLogKept(
      DataDirectory data, CheckpointFetcher fetcher, long index, long term) throws IOException {
    StoreOptions options = new StoreOptions(8L << 20, 1L << 20);
    DurableFiles.delete(data.store());
    try (BindingStore checkpoint = BindingStore.open(data.candidate(), options)) {
      checkpoint.apply(term, index, TestCluster.link("theirs").toBuilder().setLevel(1).build());
      checkpoint.flush();
    }
    data.updateMarker(marker -> marker.withCheckpoint(index));
    try (BindingStore store =
        StartupRecovery.open(data, options, LogRetention.atStart(100), fetcher).store()) {
      assertThat(store.applied().index()).isEqualTo(index);
    }
    return !RaftLogFiles.scan(data.log()).isEmpty();
  }

  @Test
  void start_withEmptiedLogBeforeItJoined_catchesUp(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = startCluster(directory)) {
      TestCluster.propose(cluster.get("n1"), TestCluster.link("after"));
      String leader = cluster.leader();
      String follower = cluster.follower();
      cluster.awaitApplied(cluster.get(leader).status().committedIndex());
      cluster.stop(follower);
      // It looks as if it had never applied anything and may start, but the leader remembers its
      // position.
      DurableFiles.delete(cluster.dataDirectory(follower).resolve("store"));
      deleteLog(cluster.dataDirectory(follower));
      TestCluster.marker(cluster.dataDirectory(follower))
          .withState(DirectoryMarker.State.ADMITTED)
          .write(cluster.dataDirectory(follower));
      cluster.start(follower);
      assertCaughtUp(cluster, Set.of("before", "after"));
    }
  }

  private static void deleteLog(Path data) throws IOException {
    try (var files = Files.walk(data.resolve("raft"))) {
      for (Path file :
          files.filter(path -> path.getFileName().toString().startsWith("log_")).toList()) {
        Files.delete(file);
      }
    }
  }

  /** Starts three members that have the link {@code before}. */
  public static TestCluster startCluster(Path directory) throws Exception {
    TestCluster cluster =
        new TestCluster(directory, 3).with(TestCluster::withEarlyPurge).startAll();
    long written = TestCluster.propose(cluster.get("n1"), TestCluster.link("before")).getRevision();
    cluster.awaitApplied(written);
    return cluster;
  }

  private static void assertCaughtUp(TestCluster cluster, Set<String> links) {
    await()
        .atMost(TestCluster.TIMEOUT)
        .untilAsserted(
            () ->
                cluster
                    .running()
                    .forEach(
                        (node, replica) ->
                            assertThat(TestCluster.links(replica)).as(node).containsAll(links)));
    long committed = cluster.get(cluster.leader()).status().committedIndex();
    cluster.awaitApplied(committed);
    assertThat(cluster.failures()).isEmpty();
  }

  /** Creates links one after the other until it is stopped. */
  private static final class Writer implements AutoCloseable {
    private final AtomicBoolean stopped = new AtomicBoolean();
    private final Set<String> written = java.util.concurrent.ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Void> done;

    Writer(Replica replica) {
      done =
          CompletableFuture.runAsync(
              () -> {
                for (int i = 0; !stopped.get(); i++) {
                  try {
                    TestCluster.propose(replica, TestCluster.link("link" + i));
                    written.add("link" + i);
                  } catch (Exception e) {
                    throw new IllegalStateException(e);
                  }
                }
              },
              TestThreads.NEW_THREAD);
    }

    void awaitWritten(int count) {
      await().atMost(TestCluster.TIMEOUT).until(() -> written.size() >= count);
    }

    Set<String> stop() throws Exception {
      stopped.set(true);
      done.get(60, TimeUnit.SECONDS);
      return new HashSet<>(written);
    }

    @Override
    public void close() {
      stopped.set(true);
    }
  }

  /** Reads the last log index of a stopped node. */
  private static final class LogEnd {
    static long of(Path data) throws IOException {
      try (var groups = Files.list(data.resolve("raft"))) {
        Path group = groups.filter(Files::isDirectory).findFirst().orElseThrow();
        return RaftLogFiles.scan(group.resolve("current")).last();
      }
    }
  }
}
