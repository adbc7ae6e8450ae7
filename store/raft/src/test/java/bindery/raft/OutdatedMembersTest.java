package bindery.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import bindery.FreePorts;
import bindery.base.DurableFiles;
import bindery.base.Member;
import bindery.raft.model.MemberChange;
import bindery.raft.model.ReplicaOptions;
import bindery.raft.model.ReplicaOptions.MemberIdentity;
import bindery.raft.storage.DirectoryMarker;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests nodes whose options do not match the members that their cluster has stored. */
@Tag("slow")
final class OutdatedMembersTest {
  @Test
  void nodeThatOnlyWaitsToJoin_stopsNoNewCluster(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1).startAll()) {
      Member waiting = cluster.joiningMember("n2");
      Replica second = cluster.start("n2");
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(() -> second.parts().knownMembers.directoryId("n1").isPresent());
      cluster.crash("n1");
      DurableFiles.delete(cluster.dataDirectory("n1"));
      Replica rebuilt = cluster.start("n1");

      await().atMost(TestCluster.TIMEOUT).until(() -> second.refusedMembers().contains("n1"));
      assertThat(cluster.failures()).isEmpty();
      assertThatThrownBy(() -> add(rebuilt, waiting))
          .hasMessageContaining("n2 has the data of another cluster");
    }
  }

  @Test
  void add_singleNodeWithAnotherPort_namesTheStoredAddress(@TempDir Path directory)
      throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1).startAll()) {
      String stored = cluster.members().get(0).address();
      cluster.stop("n1");
      Member joining = cluster.joiningMember("n2");
      cluster.start("n2");
      Member moved = new Member("n1", FreePorts.nextAddress());
      Replica leader = cluster.with(options -> configure(options, moved, false)).start("n1");

      assertThatThrownBy(() -> add(leader, joining))
          .hasMessageContainingAll("n2 cannot reach n1 at " + stored, "move-a-single-node");
      assertThat(leader.status().members()).hasSize(1);
      assertThat(TestCluster.marker(cluster.dataDirectory("n2")).state())
          .isEqualTo(DirectoryMarker.State.NEW);
    }
  }

  @Test
  void add_nodeWithTheDataOfAnotherCluster_isRefused(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 2)) {
      Member old = cluster.members().get(1);
      cluster
          .with(
              options ->
                  TestCluster.asSingleNodeCluster(
                      options, TestCluster.NAME, options.identity().dataDirectory()))
          .startAll();
      awaitJoined(cluster, "n2");
      cluster.stop("n2");
      cluster.with(options -> configure(options, old, true)).start("n2");

      assertThatThrownBy(() -> add(cluster.get("n1"), old))
          .hasMessageContaining("n2 has the data of another cluster");
    }
  }

  private static void awaitJoined(TestCluster cluster, String node) {
    await()
        .atMost(TestCluster.TIMEOUT)
        .until(
            () ->
                TestCluster.marker(cluster.dataDirectory(node)).state()
                    == DirectoryMarker.State.JOINED);
  }

  private static void add(Replica leader, Member member) throws Exception {
    TestCluster.propose(leader, TestCluster.barrier());
    leader
        .changeMembers(new MemberChange.Add(member.name(), member.address()))
        .get(TestCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  private static ReplicaOptions configure(
      ReplicaOptions options, Member self, boolean needsPermit) {
    Path data = options.identity().dataDirectory();
    return TestReplicaOptions.with(
        options,
        new MemberIdentity(
            TestCluster.NAME, self.name(), data, self.address(), List.of(self), needsPermit));
  }
}
