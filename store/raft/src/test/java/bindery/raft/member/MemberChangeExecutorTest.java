package bindery.raft.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import bindery.base.DurableFiles;
import bindery.base.Member;
import bindery.raft.Replica;
import bindery.raft.ReplicaParts;
import bindery.raft.TestCluster;
import bindery.raft.model.MemberChange;
import bindery.raft.model.MemberChange.Add;
import bindery.raft.model.MemberChange.MoveLeader;
import bindery.raft.model.MemberChange.Promote;
import bindery.raft.model.MemberChange.Remove;
import bindery.raft.model.MemberChange.Replace;
import bindery.raft.model.ProposalException;
import bindery.raft.model.ReplicaOptions;
import bindery.raft.model.ReplicaStatus;
import bindery.raft.peer.PeerHeartbeats;
import bindery.raft.storage.DirectoryMarker;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests membership changes and leadership transfers on a running cluster. */
@Tag("slow")
class MemberChangeExecutorTest {
  private static void change(TestCluster cluster, String via, MemberChange change)
      throws Exception {
    try {
      cluster.get(via).changeMembers(change).get(90, TimeUnit.SECONDS);
    } catch (java.util.concurrent.ExecutionException e) {
      throw (Exception) e.getCause();
    }
  }

  private static List<Member> members(TestCluster cluster, String via) {
    return cluster.get(via).status().members().stream()
        .map(ReplicaStatus.MemberStatus::member)
        .toList();
  }

  private static TestCluster startCluster(Path directory, int size) throws Exception {
    return startCluster(directory, size, UnaryOperator.identity());
  }

  private static TestCluster startCluster(
      Path directory, int size, UnaryOperator<ReplicaOptions> override) throws Exception {
    TestCluster cluster =
        new TestCluster(directory, size)
            .with(options -> override.apply(TestCluster.withEarlyPurge(options)))
            .startAll();
    TestCluster.propose(cluster.get("n1"), TestCluster.link("before"));
    cluster.awaitApplied(cluster.get("n1").status().applied().index());
    cluster.leader();
    return cluster;
  }

  private static void awaitLinks(TestCluster cluster, String node, String... links) {
    await()
        .atMost(TestCluster.TIMEOUT)
        .until(() -> TestCluster.links(cluster.get(node)).containsAll(Set.of(links)));
  }

  @Test
  void addThenPromote_newNode_becomesLearnerThenVoter(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = startCluster(directory, 1, TestCluster::withLongTransferTimeout)) {
      cluster.purgeLog();
      Member joining = cluster.joiningMember("n4");
      cluster.start("n4");
      change(cluster, "n1", new Add("n4", joining.address()));
      awaitLinks(cluster, "n4", "before");
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(() -> cluster.get("n4").status().role() == ReplicaStatus.Role.LEARNER);
      assertThat(members(cluster, "n1"))
          .contains(new Member("n4", joining.address(), true))
          .hasSize(2);
      // A learner does not count toward the majority, so the single voter continues alone.
      cluster.stop("n4");
      TestCluster.propose(cluster.get("n1"), TestCluster.link("alone"));
      cluster.start("n4");
      awaitLinks(cluster, "n4", "alone");

      await()
          .atMost(TestCluster.TIMEOUT)
          .ignoreExceptions()
          .until(
              () -> {
                change(cluster, "n4", new Promote("n4")); // sent to a node that does not lead
                return true;
              });
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(() -> cluster.get("n4").status().role() == ReplicaStatus.Role.FOLLOWER);
      change(cluster, "n4", new MoveLeader("n4"));
      await().atMost(TestCluster.TIMEOUT).until(() -> cluster.leader().equals("n4"));
      assertThat(cluster.failures()).isEmpty();
    }
  }

  @Test
  void promote_beforeTheLearnersFirstHeartbeat_succeeds(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = startCluster(directory, 1)) {
      Member joining = cluster.joiningMember("n4");
      cluster.start("n4");

      change(cluster, "n1", new Add("n4", joining.address()));
      change(cluster, "n1", new Promote("n4"));

      assertThat(members(cluster, "n1")).contains(new Member("n4", joining.address()));
    }
  }

  @Test
  void replace_deadMemberWithEmptyNode_succeeds(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = startCluster(directory, 3)) {
      String dead = cluster.follower();
      cluster.stop(dead);
      cluster.purgeLog();
      String follower = cluster.follower();
      Member joining = cluster.joiningMember("n4");
      cluster.start("n4");
      assertThat(cluster.get(follower).isMember("n4")).isFalse();
      assertThat(cluster.get(follower).isMember(dead)).isTrue();
      // It has no Raft configuration yet, and uses the members in its options.
      assertThat(cluster.get("n4").isMember(follower)).isTrue();
      change(cluster, follower, new Replace(dead, "n4", joining.address()));

      awaitLinks(cluster, "n4", "before");
      for (String node : cluster.running().keySet()) {
        await()
            .atMost(TestCluster.TIMEOUT)
            .untilAsserted(
                () ->
                    assertThat(members(cluster, node))
                        .extracting(Member::name)
                        .contains("n4")
                        .doesNotContain(dead)
                        .hasSize(3));
        assertThat(cluster.get(node).isMember("n4")).isTrue();
        assertThat(cluster.get(node).isMember(dead)).isFalse();
      }
      // It votes: with another member stopped there is still a majority.
      cluster.stop(
          cluster.running().keySet().stream()
              .filter(node -> !node.equals("n4"))
              .findFirst()
              .orElseThrow());
      cluster.leader();
      TestCluster.propose(cluster.get("n4"), TestCluster.link("after"));
      awaitLinks(cluster, "n4", "after");
      // It restarts from its own disk.
      cluster.stop("n4");
      cluster.start("n4");
      awaitLinks(cluster, "n4", "before", "after");
    }
  }

  // Any two majorities then share a member, whichever configuration a new leader has.
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void replace_changesOneVoterAtATime(boolean isOldAlive, @TempDir Path directory)
      throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3).startAll()) {
      String old = cluster.follower();
      if (!isOldAlive) {
        cluster.stop(old);
        await()
            .atMost(TestCluster.TIMEOUT)
            .until(
                () ->
                    cluster.lastSeenMillis(cluster.leader(), old) > 5_000
                        || cluster.lastSeenMillis(cluster.leader(), old) < 0);
      }
      Member joining = cluster.joiningMember("n4");
      String leader = cluster.leader();
      cluster.start("n4");

      change(cluster, leader, new Replace(old, "n4", joining.address()));

      RaftLog log = ReplicaParts.of(cluster.get(leader)).ratis.log();
      List<Integer> steps = new ArrayList<>();
      for (long index = log.getStartIndex(); index < log.getNextIndex(); index++) {
        RaftConfigurationProto configuration = log.get(index).getConfigurationEntry();
        if (configuration.getOldPeersCount() > 0) {
          steps.add(configuration.getPeersCount() - configuration.getOldPeersCount());
        }
      }
      assertThat(steps).isEqualTo(isOldAlive ? List.of(0, 1, -1) : List.of(0, -1, 1));
    }
  }

  // A reply can be lost, and a name can be mistyped.
  @Test
  void replace_repeatedOrUnknownName_isIdempotentOrRefused(@TempDir Path directory)
      throws Exception {
    try (TestCluster cluster = startCluster(directory, 3)) {
      String dead = cluster.follower();
      cluster.stop(dead);
      String leader = cluster.leader();
      Member joining = cluster.joiningMember("n4");
      cluster.start("n4");
      assertRefused(
          cluster, leader, new Replace("n33", "n4", joining.address()), "unknown member n33");
      change(cluster, leader, new Add("n4", joining.address()));
      assertRefused(
          cluster, leader, new Replace("n33", "n4", joining.address()), "unknown member n33");
      assertThat(members(cluster, leader)).contains(new Member("n4", joining.address(), true));

      change(cluster, cluster.leader(), new Replace(dead, "n4", joining.address()));
      change(cluster, cluster.leader(), new Replace(dead, "n4", joining.address()));

      assertThat(members(cluster, cluster.leader()))
          .contains(new Member("n4", joining.address()))
          .extracting(Member::name)
          .doesNotContain(dead)
          .hasSize(3);
    }
  }

  // A machine with a new disk keeps its address.
  @Test
  void replace_deadMemberAtSameAddress_succeeds(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = startCluster(directory, 3)) {
      String dead = cluster.follower();
      Member joining = cluster.joiningMemberAt("n4", dead);
      assertRefused(
          cluster,
          cluster.leader(),
          new Replace(dead, "n4", joining.address()),
          "is " + dead + " (expected n4");
      cluster.crash(dead);
      String leader = cluster.leader();
      cluster.start("n4");
      change(cluster, leader, new Replace(dead, "n4", joining.address()));

      awaitLinks(cluster, "n4", "before");
      for (String node : cluster.running().keySet()) {
        await()
            .atMost(TestCluster.TIMEOUT)
            .untilAsserted(
                () ->
                    assertThat(members(cluster, node))
                        .contains(new Member("n4", joining.address()))
                        .extracting(Member::name)
                        .doesNotContain(dead)
                        .hasSize(3));
      }
      assertThat(cluster.failures()).isEmpty();
    }
  }

  @Test
  void remove_member_stopsItPermanently(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = startCluster(directory, 3)) {
      String removed = cluster.follower();
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(
              () ->
                  TestCluster.marker(cluster.dataDirectory(removed)).state()
                      == DirectoryMarker.State.JOINED);
      change(cluster, removed, new Remove(removed));

      await()
          .atMost(TestCluster.TIMEOUT)
          .until(() -> cluster.failures().getOrDefault(removed, "").contains("was removed"));
      cluster.stop(removed);
      assertThatThrownBy(() -> cluster.start(removed))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("was removed from the cluster")
          .hasMessageContaining("bindery member add");
      assertThat(members(cluster, cluster.leader())).hasSize(2);
      TestCluster.propose(cluster.get(cluster.leader()), TestCluster.link("after"));
    }
  }

  @Test
  void replace_formerMembersName_isRefusedByLaterLeader(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = startCluster(directory, 3)) {
      cluster.makeLeader("n1");
      awaitFreshReplies(cluster, "n1");
      cluster.stop("n3");
      change(cluster, "n1", new Remove("n3"));
      DurableFiles.delete(cluster.dataDirectory("n3"));
      Member later = cluster.joiningMemberAt("n4", "n3");
      cluster.start("n4");
      change(cluster, "n1", new Add("n4", later.address()));
      change(cluster, "n1", new Promote("n4"));
      cluster.makeLeader("n4"); // it has never met n3
      awaitFreshReplies(cluster, "n4");
      cluster.stop("n2");
      Member reused = cluster.joiningMemberAt("n3", "n2");
      cluster.start("n3");

      assertRefused(cluster, "n4", new Replace("n2", "n3", reused.address()), "former member");

      assertThat(members(cluster, "n4")).extracting(Member::name).containsExactly("n1", "n2", "n4");
      assertThat(cluster.failures()).isEmpty();
    }
  }

  // As after a typing error in the first list of members.
  @Test
  void add_nameOfRemovedMemberThatNeverRan_isRefused(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3)) {
      cluster.start("n1");
      cluster.start("n2");
      TestCluster.propose(cluster.get(cluster.leader()), TestCluster.link("before"));
      change(cluster, cluster.leader(), new Remove("n3"));
      String leader = cluster.leader();
      Member reused = cluster.joiningMember("n3");
      cluster.start("n3");

      assertRefused(cluster, leader, new Add("n3", reused.address()), "former member", "new name");
    }
  }

  // Waiting nodes that list each other exchange heartbeats before either is a member.
  @Test
  void add_nodeThatAMemberHasMetWhileWaiting_succeeds(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = startCluster(directory, 1)) {
      Member first = cluster.joiningMember("n2");
      Member second = cluster.joiningMember("n3");
      List<Member> all = List.of(cluster.members().get(0), first, second);
      cluster.with(options -> TestCluster.withMembers(all, options));
      cluster.start("n3");
      ReplicaParts n2 = ReplicaParts.of(cluster.start("n2"));
      await().atMost(TestCluster.TIMEOUT).until(() -> n2.heartbeats.lastReply("n3").isPresent());
      change(cluster, "n1", new Add("n2", first.address()));
      awaitFreshReplies(cluster, "n1");

      change(cluster, "n1", new Add("n3", second.address()));

      awaitLinks(cluster, "n3", "before");
    }
  }

  @Test
  void add_nodeThatWasEmptiedWhileItWaited_succeeds(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = startCluster(directory, 1)) {
      Member first = cluster.joiningMember("n2");
      Member second = cluster.joiningMember("n3");
      List<Member> all = List.of(cluster.members().get(0), first, second);
      cluster.with(options -> TestCluster.withMembers(all, options));
      cluster.start("n3");
      ReplicaParts n2 = ReplicaParts.of(cluster.start("n2"));
      await().atMost(TestCluster.TIMEOUT).until(() -> n2.heartbeats.lastReply("n3").isPresent());
      cluster.stop("n3");
      DurableFiles.delete(cluster.dataDirectory("n3"));
      change(cluster, "n1", new Add("n2", first.address()));
      awaitLinks(cluster, "n2", "before");
      awaitFreshReplies(cluster, "n1");
      cluster.start("n3");

      change(cluster, "n1", new Add("n3", second.address()));

      awaitLinks(cluster, "n3", "before");
    }
  }

  @Test
  void change_invalidOrLosingQuorum_isRefused(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = startCluster(directory, 3)) {
      String leader = cluster.leader();
      String follower = cluster.follower();
      Member joining = cluster.joiningMember("n4");

      assertRefused(cluster, leader, new Remove(leader), "is the leader", "bindery move-leader");
      assertRefused(cluster, leader, new Remove("n9"), "unknown member n9", "[n1, n2, n3]");
      assertRefused(cluster, leader, new Promote(follower), "is already a voter");
      assertRefused(
          cluster,
          leader,
          new Add("n4", joining.address()),
          "does not respond",
          "an empty data directory");
      assertRefused(cluster, leader, new Add(follower, joining.address()), "is already a member");
      cluster.start("n4");
      assertRefused(cluster, leader, new Add("n5", joining.address()), "is n4 (expected n5)");
      assertRefused(cluster, leader, new Replace(leader, "n4", joining.address()), "is the leader");

      cluster.stop(follower);
      String alive =
          cluster.running().keySet().stream()
              .filter(node -> !node.equals(leader) && !node.equals("n4"))
              .findFirst()
              .orElseThrow();
      // Immediately: a recent heartbeat must not count as proof that it is alive.
      assertRefused(cluster, leader, new Remove(alive), "no response from [" + follower + "]");
      assertThat(members(cluster, leader)).hasSize(3);
    }
  }

  private static void assertRefused(
      TestCluster cluster, String leader, MemberChange change, String... messageParts) {
    assertThatThrownBy(() -> change(cluster, leader, change))
        .isInstanceOfSatisfying(
            ProposalException.class,
            e -> assertThat(e.kind()).isEqualTo(ProposalException.Kind.REFUSED))
        .hasMessageContainingAll(messageParts);
  }

  // The follower still considers the dead node the leader.
  @Test
  void change_leaderJustDied_isRoutedToNextLeader(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = startCluster(directory, 3)) {
      String follower = cluster.follower();
      cluster.crash(cluster.leader());

      assertRefused(cluster, follower, new Promote("n9"), "unknown member n9");
    }
  }

  @Test
  void moveLeader_noTarget_transfersLeadership(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = startCluster(directory, 3)) {
      String before = cluster.leader();
      await()
          .atMost(TestCluster.TIMEOUT)
          .ignoreExceptions()
          .until(
              () -> {
                change(cluster, before, new MoveLeader(""));
                return true;
              });
      await().atMost(TestCluster.TIMEOUT).until(() -> !cluster.leader().equals(before));
    }
  }

  @Test
  void stop_leader_transfersLeadershipFirst(@TempDir Path directory) throws Exception {
    try (TestCluster cluster =
        new TestCluster(directory, 3).with(TestCluster::withLongElectionTimeout).startAll()) {
      String first = cluster.leader();
      long term = cluster.get(first).status().term();
      awaitFreshReplies(cluster, first);

      cluster.stop(first);

      // Immediately, long before an election timeout.
      List<ReplicaStatus> remaining =
          cluster.running().values().stream().map(Replica::status).toList();
      assertThat(remaining).extracting(ReplicaStatus::role).contains(ReplicaStatus.Role.LEADER);
      assertThat(remaining).extracting(ReplicaStatus::term).containsOnly(term + 1);
      assertThat(cluster.leader()).isNotEqualTo(first);
      TestCluster.propose(cluster.get(cluster.leader()), TestCluster.link("after"));
    }
  }

  @Test
  void stop_leaderWithoutSuccessor_stopsAnyway(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = startCluster(directory, 3)) {
      String first = cluster.leader();
      awaitFreshReplies(cluster, first);
      List.copyOf(cluster.running().keySet()).stream()
          .filter(node -> !node.equals(first))
          .forEach(cluster::crash);

      cluster.stop(first);

      assertThat(cluster.failures()).isEmpty();
      cluster.startAll();
      awaitLinks(cluster, first, "before");
    }
  }

  /** Waits until the leader has fresh heartbeat replies that show the others caught up. */
  private static void awaitFreshReplies(TestCluster cluster, String leader) {
    ReplicaParts parts = ReplicaParts.of(cluster.get(leader));
    for (String other : parts.peers.others()) {
      await()
          .atMost(TestCluster.TIMEOUT)
          .untilAsserted(
              () -> {
                assertThat(parts.heartbeats.lastReply(other)).isPresent();
                PeerHeartbeats.Reply reply = parts.heartbeats.lastReply(other).orElseThrow();
                assertThat(System.nanoTime() - reply.nanos()).isLessThan(1_000_000_000L);
                assertThat(reply)
                    .matches(it -> it.isCaughtUp(parts.ratis.log().getLastCommittedIndex()));
              });
    }
  }
}
