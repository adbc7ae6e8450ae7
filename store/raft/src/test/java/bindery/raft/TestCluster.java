package bindery.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.FreePorts;
import bindery.TestThreads;
import bindery.base.Member;
import bindery.log.v1.Apply;
import bindery.log.v1.Barrier;
import bindery.log.v1.Command;
import bindery.log.v1.Exchange;
import bindery.log.v1.Group;
import bindery.log.v1.Item;
import bindery.log.v1.Link;
import bindery.log.v1.PutLink;
import bindery.log.v1.Result;
import bindery.raft.model.MemberChangeRefusedException;
import bindery.raft.model.ReplicaOptions;
import bindery.raft.model.ReplicaOptions.MemberIdentity;
import bindery.raft.model.ReplicaOptions.Snapshots;
import bindery.raft.model.ReplicaOptions.Timing;
import bindery.raft.model.ReplicaStatus;
import bindery.raft.storage.DirectoryMarker;
import bindery.raft.task.DiskProbe;
import bindery.store.StoreView;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Runs a cluster of replicas in the test's process, on loopback and a real disk. */
public final class TestCluster implements AutoCloseable {
  public static final String NAME = "test";

  /** The timeout for expected events, long enough for slow machines. */
  public static final Duration TIMEOUT = Duration.ofSeconds(60);

  // Most tests must not depend on how slow the machine's disk is.
  private static final DiskProbe HEALTHY_DISK =
      new DiskProbe() {
        @Override
        public void writeAndSync() {}

        @Override
        public long usableBytes() {
          return Long.MAX_VALUE;
        }
      };

  private final Path directory;
  private final List<Member> members;
  private final Map<String, Member> joiningMembers = new ConcurrentSkipListMap<>();
  private String replaced = "";
  private final Map<String, Replica> running = new ConcurrentSkipListMap<>();
  private final Map<String, String> failures = new ConcurrentHashMap<>();
  private final Map<String, Duration> skews = new ConcurrentHashMap<>();
  private final Map<String, Function<Path, DiskProbe>> probes = new ConcurrentHashMap<>();
  private UnaryOperator<ReplicaOptions> optionsOverride = UnaryOperator.identity();
  private Duration proposalTimeout = TIMEOUT;
  private Duration barrierTimeout = TIMEOUT;

  public TestCluster(Path directory, int size) throws IOException {
    this.directory = directory;
    List<Member> all = new ArrayList<>();
    for (int i = 1; i <= size; i++) {
      all.add(new Member("n" + i, FreePorts.nextAddress()));
    }
    members = List.copyOf(all);
  }

  /** Changes the options of replicas that start later. */
  public TestCluster with(UnaryOperator<ReplicaOptions> next) {
    optionsOverride = next;
    return this;
  }

  /** Gives replicas that start later short proposal and barrier timeouts. */
  public TestCluster withShortTimeouts() {
    proposalTimeout = Duration.ofSeconds(4);
    barrierTimeout = Duration.ofSeconds(3);
    return this;
  }

  /** Sets a node's disk probe, in place of one that always reports a healthy disk. */
  public TestCluster probe(String node, Function<Path, DiskProbe> probe) {
    probes.put(node, probe);
    return this;
  }

  /** Puts a node's wall clock ahead of the machine's. */
  TestCluster skew(String node, Duration ahead) {
    skews.put(node, ahead);
    return this;
  }

  public Path dataDirectory(String node) {
    return directory.resolve(node);
  }

  /** Defines a joining node on a free port. */
  public Member joiningMember(String name) throws IOException {
    Member member = new Member(name, FreePorts.nextAddress());
    joiningMembers.put(name, member);
    return member;
  }

  /** Defines a joining node at the address of a member that it replaces. */
  public Member joiningMemberAt(String name, String replacedName) {
    Member member = new Member(name, options(replacedName).identity().listen());
    joiningMembers.put(name, member);
    replaced = replacedName;
    return member;
  }

  ReplicaOptions options(String node) {
    List<Member> members = new ArrayList<>(this.members);
    boolean isJoining = joiningMembers.containsKey(node);
    if (isJoining) {
      members.removeIf(member -> member.name().equals(replaced) || member.name().equals(node));
      members.add(joiningMembers.get(node));
    }
    Member self =
        members.stream().filter(member -> member.name().equals(node)).findFirst().orElseThrow();
    return optionsOverride.apply(
        TestReplicaOptions.of(
            new MemberIdentity(NAME, node, dataDirectory(node), self.address(), members, isJoining),
            new Timing(Duration.ofMillis(500), barrierTimeout)));
  }

  /** Sets an election timeout that does not expire during a test. */
  public static ReplicaOptions withLongElectionTimeout(ReplicaOptions options) {
    return withElectionTimeout(Duration.ofSeconds(8), options);
  }

  /**
   * Gives a leadership transfer as much time as it can get, for tests that must not repeat one. A
   * transfer may take two election timeouts, and at most 5 s.
   */
  public static ReplicaOptions withLongTransferTimeout(ReplicaOptions options) {
    return withElectionTimeout(Duration.ofMillis(2_500), options);
  }

  public static ReplicaOptions withElectionTimeout(Duration timeout, ReplicaOptions options) {
    return TestReplicaOptions.with(options, new Timing(timeout, options.timing().barrier()));
  }

  /** Keeps few entries in small segments, so that the log is purged soon. */
  public static ReplicaOptions withEarlyPurge(ReplicaOptions options) {
    return TestReplicaOptions.with(
        options, new Snapshots(256 << 10, options.snapshots().interval(), 5));
  }

  /** Sets the members that a joining node lists. */
  public static ReplicaOptions withMembers(List<Member> members, ReplicaOptions options) {
    MemberIdentity own = options.identity();
    return TestReplicaOptions.with(
        options,
        new MemberIdentity(NAME, own.node(), own.dataDirectory(), own.listen(), members, true));
  }

  /** Makes the node the only member of another cluster. */
  static ReplicaOptions asSingleNodeCluster(
      ReplicaOptions options, String cluster, Path dataDirectory) {
    Member self = new Member(options.identity().node(), options.identity().listen());
    return TestReplicaOptions.with(
        options,
        new MemberIdentity(
            cluster, self.name(), dataDirectory, self.address(), List.of(self), false));
  }

  /** Returns the time since a node's last reply from a member, or -1 if there was none. */
  public long lastSeenMillis(String node, String member) {
    return get(node).status().members().stream()
        .filter(status -> status.member().name().equals(member))
        .mapToLong(ReplicaStatus.MemberStatus::lastSeenMillis)
        .findFirst()
        .orElse(-1);
  }

  /**
   * Starts all members and waits until each has its first entry. Until then Ratis does not count
   * its vote, so the cluster cannot survive the loss of its leader.
   */
  public TestCluster startAll() throws IOException {
    for (Member member : members) {
      start(member.name());
    }
    awaitApplied(0);
    return this;
  }

  public Replica start(String node) throws IOException {
    Replica replica =
        Replica.start(
            options(node),
            reason -> failures.put(node, reason),
            proposalTimeout,
            Objects.requireNonNullElse(probes.get(node), dataDirectory -> HEALTHY_DISK),
            () -> Instant.now().plus(skews.getOrDefault(node, Duration.ZERO)));
    running.put(node, replica);
    return replica;
  }

  /** Starts a replica that belongs to no {@code TestCluster}. */
  public static Replica startReplica(
      ReplicaOptions options, Consumer<String> onFatal, Duration proposalTimeout, DiskProbe probe)
      throws IOException {
    return Replica.start(options, onFatal, proposalTimeout, directory -> probe, Instant::now);
  }

  /** Like {@link #crash}, for a replica of {@link #startReplica}. */
  public static void crashReplica(Replica replica) {
    closeCompletely(replica.identity().node(), replica.parts()::close);
  }

  public Replica get(String node) {
    return Objects.requireNonNull(running.get(node), node);
  }

  public Map<String, Replica> running() {
    return running;
  }

  public List<Member> members() {
    return members;
  }

  public Map<String, String> failures() {
    return failures;
  }

  public void stop(String node) {
    Replica replica = running.remove(node);
    if (replica != null) {
      closeCompletely(node, replica::close);
    }
  }

  /** Stops a node without a leadership transfer, which looks like a crash to the others. */
  public void crash(String node) {
    Replica replica = running.remove(node);
    if (replica != null) {
      closeCompletely(node, replica.parts()::close);
    }
  }

  // A replica stops waiting for its closing thread after CLOSE_MAX, because its process then exits.
  // Here the process continues, and the thread still has the data directory.
  private static void closeCompletely(String node, Runnable close) {
    long start = System.nanoTime();
    close.run();
    if (System.nanoTime() - start >= ReplicaAssembly.CLOSE_MAX.toNanos()) {
      await()
          .atMost(TIMEOUT)
          .until(
              () ->
                  Thread.getAllStackTraces().keySet().stream()
                      .noneMatch(thread -> thread.getName().equals("raft-close-" + node)));
    }
  }

  /** Waits until all running nodes agree on a leader, and returns it. */
  public String leader() {
    return await().atMost(TIMEOUT).until(this::agreedLeader, leader -> !leader.isEmpty());
  }

  private String agreedLeader() {
    List<ReplicaStatus> statuses = running.values().stream().map(Replica::status).toList();
    String leader = statuses.get(0).leader();
    boolean agreed =
        statuses.stream().allMatch(status -> status.leader().equals(leader))
            && statuses.stream().anyMatch(status -> status.role() == ReplicaStatus.Role.LEADER);
    return agreed ? leader : "";
  }

  public void makeLeader(String successor) throws Exception {
    if (!leader().equals(successor)) {
      await()
          .atMost(TIMEOUT)
          // A new leader has no replies from the others yet, and a transfer can time out on a busy
          // machine.
          .ignoreExceptionsMatching(
              e ->
                  e instanceof MemberChangeRefusedException
                      || e instanceof ExecutionException
                      || e instanceof TimeoutException)
          .until(
              () -> {
                String current = leader();
                if (!current.equals(successor)) { // it may have won after the timeout
                  get(current).parts().leadershipTransfer.transferTo(successor);
                }
                return true;
              });
      await().atMost(TIMEOUT).until(() -> agreedLeader().equals(successor));
    }
  }

  public String follower() {
    String leader = leader();
    return running.keySet().stream().filter(node -> !node.equals(leader)).findFirst().orElseThrow();
  }

  /** Waits until all running nodes have applied this index. */
  public void awaitApplied(long index) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () ->
                running.forEach(
                    (node, replica) ->
                        assertThat(replica.status().applied().index())
                            .as(node)
                            .isGreaterThanOrEqualTo(index)));
  }

  public static DirectoryMarker marker(Path dataDirectory) throws IOException {
    return DirectoryMarker.read(dataDirectory).orElseThrow();
  }

  public static boolean isAdmitted(Replica replica) {
    return replica.parts().admission.isAdmitted();
  }

  public static Command barrier() {
    return Command.newBuilder().setLevel(1).setBarrier(Barrier.getDefaultInstance()).build();
  }

  /** Returns a command slightly larger than that many bytes, which changes no binding. */
  public static Command paddedCommand(int bytes) {
    return Command.newBuilder()
        .setLevel(1)
        .setApply(
            Apply.newBuilder()
                .addGroups(
                    Group.newBuilder()
                        .setSource("none")
                        .setFeeder("none")
                        .setSession(1)
                        .setFirstSequence(1)
                        .addItems(
                            Item.newBuilder()
                                .setExchange(
                                    Exchange.newBuilder()
                                        .setClient(ByteString.copyFrom(new byte[10]))
                                        .setOptions(ByteString.copyFrom(new byte[bytes]))))))
        .build();
  }

  public static Result propose(Replica replica, Command command) throws Exception {
    return replica.propose(command).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  /** Returns a command that creates a link, as a visible change of the store. */
  public static Command link(String name) {
    return Command.newBuilder()
        .setLevel(1)
        .setPutLink(PutLink.newBuilder().setLink(Link.newBuilder().setName(name)))
        .build();
  }

  public static Set<String> links(Replica replica) {
    try (StoreView view = replica.store().view()) {
      return view.topology().links().stream().map(Link::getName).collect(Collectors.toSet());
    }
  }

  /** Proposes and takes snapshots until the leader has purged the start of its log. */
  public void purgeLog() throws Exception {
    for (int i = 0; i < 16; i++) {
      propose(get(leader()), paddedCommand(64 << 10));
    }
    awaitLogPurged(leader());
  }

  /** Takes snapshots until a node has purged the start of what {@link #purgeLog} has proposed. */
  public void awaitLogPurged(String node) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> {
              get(node).snapshot().get(60, TimeUnit.SECONDS);
              assertThat(get(node).status().logStartIndex()).isGreaterThan(8);
            });
  }

  public void stopAll() {
    forAllInParallel(this::stop);
  }

  private void forAllInParallel(Consumer<String> action) {
    List<CompletableFuture<Void>> results = new ArrayList<>();
    for (String node : List.copyOf(running.keySet())) {
      results.add(CompletableFuture.runAsync(() -> action.accept(node), TestThreads.NEW_THREAD));
    }
    CompletableFuture.allOf(results.toArray(CompletableFuture[]::new)).join();
  }

  @Override
  public void close() {
    forAllInParallel(this::crash);
  }
}
