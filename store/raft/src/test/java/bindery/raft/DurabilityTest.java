package bindery.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import bindery.base.DurableFiles;
import bindery.base.Member;
import bindery.model.Duid;
import bindery.model.HostPort;
import bindery.raft.model.ReplicaOptions;
import bindery.raft.model.ReplicaStatus;
import bindery.raft.storage.DirectoryMarker;
import bindery.store.BindingStore;
import bindery.store.StoreView;
import bindery.store.model.AppliedIndex;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what a replica persists and when, and how it handles disk and startup failures. */
@Tag("slow")
class DurabilityTest {
  @Test
  void kill_thenStart_replaysWhatWasAcknowledged(@TempDir Path directory) throws Exception {
    Set<String> acknowledged = new HashSet<>();
    Process child = ChildProcess.start(Child.class, directory.toString());
    try (BufferedReader output =
        new BufferedReader(new InputStreamReader(child.getInputStream(), StandardCharsets.UTF_8))) {
      while (acknowledged.size() < 60) {
        acknowledged.add(Objects.requireNonNull(output.readLine(), "the child ended"));
      }
    } finally {
      child.destroyForcibly().waitFor();
    }
    try (TestCluster cluster = new TestCluster(directory, 1)) {
      assertThat(
              BindingStore.readAppliedIndex(cluster.dataDirectory("n1").resolve("store")).index())
          .as("nothing was flushed")
          .isLessThan(60);
      cluster.startAll();
      await()
          .atMost(TestCluster.TIMEOUT)
          .untilAsserted(
              () -> assertThat(TestCluster.links(cluster.get("n1"))).containsAll(acknowledged));
    }
  }

  // The preallocated range is written to disk again with each entry.
  @Test
  void log_oneEntry_preallocatesLittle(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1).startAll()) {
      TestCluster.propose(cluster.get("n1"), TestCluster.link("one"));
      try (Stream<Path> files = Files.walk(cluster.dataDirectory("n1").resolve("raft"))) {
        List<Path> log =
            files.filter(file -> file.getFileName().toString().startsWith("log_")).toList();
        assertThat(log).isNotEmpty();
        for (Path file : log) {
          assertThat(Files.size(file)).isLessThan(64 << 10);
        }
      }
    }
  }

  /** Runs a single-node cluster and prints the name of each link that it has committed. */
  static final class Child {
    private Child() {}

    public static void main(String[] arguments) throws Exception {
      try (TestCluster cluster = new TestCluster(Path.of(arguments[0]), 1).startAll()) {
        for (int i = 0; ; i++) {
          TestCluster.propose(cluster.get("n1"), TestCluster.link("link" + i));
          System.out.println("link" + i);
        }
      }
    }
  }

  @Test
  void snapshot_logGrown_isTakenAndPurges(@TempDir Path directory) throws Exception {
    try (TestCluster cluster =
        new TestCluster(directory, 3).with(TestCluster::withEarlyPurge).startAll()) {
      for (int i = 0; i < 24; i++) {
        TestCluster.propose(cluster.get("n1"), TestCluster.paddedCommand(64 << 10));
      }
      await()
          .atMost(TestCluster.TIMEOUT)
          .untilAsserted(
              () ->
                  cluster
                      .running()
                      .forEach(
                          (node, replica) -> {
                            ReplicaStatus status = replica.status();
                            assertThat(status.snapshotIndex()).as(node).isGreaterThan(10);
                            assertThat(status.logStartIndex()).as(node).isGreaterThan(4);
                            assertThat(status.logBytes()).as(node).isLessThan(1 << 20);
                          }));
    }
  }

  @Test
  void snapshot_intervalElapsed_isTaken(@TempDir Path directory) throws Exception {
    try (TestCluster cluster =
        new TestCluster(directory, 1)
            .with(options -> withInterval(options, Duration.ofMillis(300)))
            .startAll()) {
      long written = TestCluster.propose(cluster.get("n1"), TestCluster.link("a")).getRevision();
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(() -> cluster.get("n1").status().snapshotIndex() >= written);
    }
  }

  private static ReplicaOptions withInterval(ReplicaOptions options, Duration interval) {
    ReplicaOptions.Snapshots before = options.snapshots();
    return TestReplicaOptions.with(
        options, new ReplicaOptions.Snapshots(before.logBytes(), interval, before.keptEntries()));
  }

  @Test
  void flush_failing_isFatalOnce(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1).startAll()) {
      TestCluster.propose(cluster.get("n1"), TestCluster.link("a"));
      DurableFiles.delete(cluster.dataDirectory("n1").resolve("store").resolve("rows-0000000001"));
      CompletableFuture<AppliedIndex> snapshot = cluster.get("n1").snapshot();
      await()
          .atMost(TestCluster.TIMEOUT)
          .untilAsserted(
              () ->
                  assertThat(cluster.failures().get("n1"))
                      .contains("cannot flush the store", cluster.dataDirectory("n1").toString()));
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(() -> cluster.get("n1").status().role() == ReplicaStatus.Role.NOT_SERVING);
      assertThat(snapshot.isDone() && !snapshot.isCompletedExceptionally()).isFalse();
    }
  }

  @Test
  void start_portInUse_isRefused(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1)) {
      int port = HostPort.parse(cluster.members().get(0).address()).port();
      try (ServerSocket occupied = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        assertThatThrownBy(cluster::startAll)
            .isInstanceOf(IOException.class)
            .hasMessageContaining("cannot listen for Raft on 127.0.0.1:" + occupied.getLocalPort());
      }
      cluster.startAll(); // nothing is left locked or bound
      assertThat(TestCluster.propose(cluster.get("n1"), TestCluster.link("a")).hasLink()).isTrue();
    }
  }

  @Test
  void start_newCluster_bootstrapsOneIdentityOnAllNodes(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3).startAll()) {
      await()
          .atMost(TestCluster.TIMEOUT)
          .untilAsserted(
              () ->
                  cluster
                      .running()
                      .forEach((node, replica) -> assertThat(duid(replica)).isNotNull()));
      Duid duid = Objects.requireNonNull(duid(cluster.get("n1")));
      assertThat(duid.octets().size()).isEqualTo(18);
      assertThat(duid.octets().hex()).startsWith("0004");
      cluster.stopAll();
      cluster.startAll();
      TestCluster.propose(cluster.get("n2"), TestCluster.link("a"));
      for (Replica replica : cluster.running().values()) {
        replica.barrier().get(60, TimeUnit.SECONDS);
        assertThat(duid(replica)).isEqualTo(duid);
        try (StoreView view = replica.store().view()) {
          assertThat(view.cluster()).contains(TestCluster.NAME);
          assertThat(view.incarnation().size()).isEqualTo(16);
          assertThat(view.settings().getRetainEndedSeconds()).isEqualTo(60);
        }
      }
    }
  }

  private static @org.jspecify.annotations.Nullable Duid duid(Replica replica) {
    try (StoreView view = replica.store().view()) {
      return view.clusterDuid().orElse(null);
    }
  }

  @Test
  void ratisClient_clientAndAdminCalls_areRefused(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1).startAll()) {
      TestCluster.propose(cluster.get("n1"), TestCluster.link("a"));
      Member member = cluster.members().get(0);
      RaftGroup group =
          RaftGroup.valueOf(
              RaftGroupId.valueOf(DirectoryMarker.groupOf(TestCluster.NAME)),
              RaftPeer.newBuilder().setId(member.name()).setAddress(member.address()).build());
      RaftProperties properties = new RaftProperties();
      RaftClientConfigKeys.Rpc.setRequestTimeout(properties, TimeDuration.ONE_MINUTE);
      try (RaftClient externalClient =
          RaftClient.newBuilder()
              .setProperties(properties)
              .setRaftGroup(group)
              .setRetryPolicy(RetryPolicies.noRetry())
              .build()) {
        assertThatThrownBy(() -> externalClient.io().send(Message.valueOf("no command")))
            .hasStackTraceContaining(
                "ratis.grpc.RaftClientProtocolService is not available on the Raft port");
        assertThatThrownBy(() -> externalClient.admin().setConfiguration(List.of()))
            .hasStackTraceContaining(
                "ratis.grpc.AdminProtocolService is not available on the Raft port");
      }
      assertThat(TestCluster.propose(cluster.get("n1"), TestCluster.link("b")).hasLink()).isTrue();
      assertThat(cluster.failures()).isEmpty();
    }
  }

  @Test
  void dataDirectory_permissions_areOwnerOnly(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1).startAll()) {
      assertThat(Files.getPosixFilePermissions(cluster.dataDirectory("n1"))).hasSize(3);
    }
  }
}
