package bindery.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import bindery.TestThreads;
import bindery.base.DurableFiles;
import bindery.base.Member;
import bindery.model.HostPort;
import bindery.raft.model.MemberChange;
import bindery.raft.model.MemberChangeRefusedException;
import bindery.raft.ratis.RatisConfiguration;
import bindery.raft.storage.DirectoryMarker;
import bindery.raft.storage.QuorumLossRecovery;
import bindery.raft.storage.RaftConfigurationFile;
import bindery.store.BindingStore;
import bindery.store.model.RaftConfigurationRow;
import bindery.store.rocks.StoreOptions;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a member that has missed a change of the members, or has lost its list of them. */
@Tag("slow")
final class MissedChangeTest {
  private final Path directory;
  private TestCluster cluster;

  MissedChangeTest(@TempDir Path directory) throws IOException {
    this.directory = directory;
    cluster = newCluster(3);
  }

  private TestCluster newCluster(int size) throws IOException {
    return new TestCluster(directory, size)
        .with(
            options ->
                TestCluster.withEarlyPurge(
                    TestCluster.withElectionTimeout(Duration.ofSeconds(1), options)));
  }

  @AfterEach
  void stopCluster() {
    cluster.close();
  }

  @Test
  void start_lostStore_takesTheMembersFromTheCheckpoint() throws Exception {
    replaceN2WhileN3IsDown();
    DurableFiles.delete(cluster.dataDirectory("n3").resolve("store"));

    cluster.start("n3");

    assertThat(voters("n3")).containsExactly("n1", "n3", "n4");
  }

  @Test
  void start_checkpointWithoutTheMembers_takesThemFromHeartbeats() throws Exception {
    replaceN2WhileN3IsDown();
    cluster.stop("n1");
    Path store = cluster.dataDirectory("n3").resolve("store");
    DirectoryFiles.copy(cluster.dataDirectory("n1").resolve("store"), directory.resolve("copy"));
    try (BindingStore copy = BindingStore.open(directory.resolve("copy"), StoreOptions.DEFAULT)) {
      copy.deleteRaftConfiguration();
    }
    DurableFiles.delete(store);
    DurableFiles.move(directory.resolve("copy"), store);
    long checkpoint = BindingStore.readAppliedIndex(store).index();
    TestCluster.marker(cluster.dataDirectory("n3"))
        .withCheckpoint(checkpoint)
        .write(cluster.dataDirectory("n3"));
    cluster.crash("n4");
    // No election follows, whose first entry would have the members too.
    cluster.with(options -> TestCluster.withElectionTimeout(Duration.ofHours(1), options));
    cluster.start("n1");

    cluster.start("n3");

    awaitVoters("n3", "n1", "n3", "n4");
    cluster.stopAll();
    cluster.start("n3");
    assertThat(voters("n3")).containsExactly("n1", "n3", "n4");
  }

  @Test
  void election_leaderDiedBeforeTheMemberReturned_succeeds() throws Exception {
    replaceN2WhileN3IsDown();
    cluster.crash("n1");

    cluster.start("n3");

    assertServes("n3", "n4");
    assertThat(voters("n3")).containsExactly("n1", "n3", "n4");
  }

  @Test
  void start_lostStoreAndOnlyAnUnknownMemberRuns_fetchesFromThatMember() throws Exception {
    replaceN2WhileN3IsDown();
    await()
        .atMost(TestCluster.TIMEOUT)
        .until(() -> cluster.get("n4").parts().knownMembers.directoryId("n3").isPresent());
    cluster.crash("n1");
    DurableFiles.delete(cluster.dataDirectory("n3").resolve("store"));

    cluster.start("n3");

    assertServes("n3", "n4");
  }

  @Test
  void election_learnerMissedItsPromotion_succeeds() throws Exception {
    cluster.startAll().makeLeader("n1");
    add("n4");
    cluster.awaitApplied(
        TestCluster.propose(cluster.get("n1"), TestCluster.link("a")).getRevision());
    cluster.crash("n4");
    // The executor would refuse this change, because n4 is down.
    List<Member> before = cluster.get("n1").parts().ratis.members();
    List<Member> after =
        before.stream().map(each -> new Member(each.name(), each.address())).toList();
    cluster.get("n1").parts().ratis.setMembers(before, after).get(60, TimeUnit.SECONDS);
    cluster.crash("n1");

    cluster.start("n4");

    assertServes("n2", "n3", "n4");
  }

  @Test
  void start_formerSingleNodeWithEmptyFile_keepsTheMembers() throws Exception {
    growAndPurge();
    Files.write(configurationFile("n1"), new byte[0]);

    cluster.start("n1");

    assertThat(voters("n1")).containsExactly("n1", "n2");
  }

  @Test
  void start_formerSingleNodeWithEmptyFileAndNoRow_doesNotLeadAlone() throws Exception {
    growAndPurge();
    Files.write(configurationFile("n1"), new byte[0]);
    editStore("n1", Optional.empty());

    cluster.start("n1");

    assertThat(voters("n1")).isEmpty();
  }

  // Version 2.0.0 does not maintain the row, so it stays as it was before a rollback.
  @Test
  void start_rowFromBeforeARollback_isIgnored() throws Exception {
    RaftConfigurationRow alone = growAndPurge();
    editStore("n1", Optional.of(alone));

    cluster.start("n1");

    assertThat(voters("n1")).containsExactly("n1", "n2");
    assertThat(cluster.get("n1").store().raftConfiguration().orElseThrow()).isNotEqualTo(alone);
  }

  @Test
  void start_restoredByAVersionThatKeepsTheRow_leadsAlone() throws Exception {
    cluster.startAll().makeLeader("n1");
    TestCluster.propose(cluster.get("n1"), TestCluster.link("a"));
    cluster.stopAll();
    Path old = directory.resolve("old");
    DurableFiles.move(cluster.dataDirectory("n1"), old);
    var unused =
        QuorumLossRecovery.recover(
            old,
            Set.of("n2", "n3"),
            new QuorumLossRecovery.Target(cluster.dataDirectory("n1"), Optional.of("new"), "n1"));
    assertThat(BindingStore.readRaftConfiguration(cluster.dataDirectory("n1").resolve("store")))
        .isEmpty();
    editStore("n1", BindingStore.readRaftConfiguration(old.resolve("store")));

    cluster
        .with(each -> TestCluster.asSingleNodeCluster(each, "new", each.identity().dataDirectory()))
        .start("n1");

    assertThat(voters("n1")).containsExactly("n1");
    assertServes("n1");
  }

  @Test
  void recover_unknownMemberStillRuns_isRefused() throws Exception {
    replaceN2WhileN3IsDown();
    cluster.crash("n1");
    QuorumLossRecovery.Target target =
        new QuorumLossRecovery.Target(directory.resolve("new"), Optional.empty(), "m1");

    assertThatThrownBy(
            () ->
                QuorumLossRecovery.recover(cluster.dataDirectory("n3"), Set.of("n1", "n2"), target))
        .hasMessageContainingAll("connects to", "has joined while n3 was down");
    assertThat(directory.resolve("new")).doesNotExist();
  }

  @Test
  void recover_monitoringChecksThePort_succeeds() throws Exception {
    cluster.startAll();
    cluster.awaitApplied(
        TestCluster.propose(cluster.get("n1"), TestCluster.link("a")).getRevision());
    cluster.close();
    HostPort address = HostPort.parse(cluster.members().get(0).address());
    QuorumLossRecovery.Target target =
        new QuorumLossRecovery.Target(directory.resolve("new"), Optional.empty(), "m1");
    FutureTask<QuorumLossRecovery.RecoveryResult> recovery =
        new FutureTask<>(
            () ->
                QuorumLossRecovery.recover(
                    cluster.dataDirectory("n1"), Set.of("n2", "n3"), target));
    TestThreads.NEW_THREAD.execute(recovery);

    await()
        .atMost(TestCluster.TIMEOUT)
        .ignoreExceptionsInstanceOf(IOException.class)
        .untilAsserted(() -> new Socket(address.host(), address.port()).close());

    assertThat(recovery).succeedsWithin(TestCluster.TIMEOUT);
  }

  @Test
  void newMember_ratisStopsAndOnlyAnOldListAnswers_isNotMarkedAsRemoved() throws Exception {
    replaceN2WhileN3IsDown();
    cluster.crash("n1");
    await().atMost(TestCluster.TIMEOUT).until(() -> stateOf("n4") == DirectoryMarker.State.JOINED);
    cluster.stop("n4");
    cluster.with(options -> TestCluster.withElectionTimeout(Duration.ofHours(1), options));
    cluster.start("n3");
    Replica n4 = cluster.start("n4");
    await()
        .atMost(TestCluster.TIMEOUT)
        .until(() -> n4.parts().heartbeats.lastReply("n3").isPresent());

    n4.parts().ratis.division().close();

    await().atMost(TestCluster.TIMEOUT).until(() -> cluster.failures().containsKey("n4"));
    assertThat(cluster.failures().get("n4")).contains("stopped unexpectedly");
    assertThat(stateOf("n4")).isEqualTo(DirectoryMarker.State.JOINED);
  }

  @Test
  void memberWithAnotherList_isReportedAndGetsNoLeadership() throws Exception {
    cluster.with(TestCluster::withLongElectionTimeout).startAll().makeLeader("n1");
    long last = TestCluster.propose(cluster.get("n1"), TestCluster.link("a")).getRevision();
    cluster.awaitApplied(last);
    assertThat(cluster.get("n1").membersWithOtherList()).isEmpty();
    LogEntryProto.Builder wrong =
        RaftConfigurationFile.toEntry(cluster.get("n3").store().raftConfiguration().orElseThrow())
            .toBuilder()
            .setIndex(last);
    wrong
        .getConfigurationEntryBuilder()
        .addPeersBuilder()
        .setAddress("127.0.0.1:1")
        .setId(RaftPeerId.valueOf("n9").toByteString());
    assertThat(
            RatisConfiguration.restore(cluster.get("n3").parts().ratis.division(), wrong.build()))
        .isTrue();

    for (String node : List.of("n1", "n2", "n3")) {
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(() -> cluster.get(node).membersWithOtherList().equals(List.of("n3")));
    }
    assertThatThrownBy(() -> cluster.get("n1").parts().leadershipTransfer.transferTo("n3"))
        .isInstanceOf(MemberChangeRefusedException.class)
        .hasMessageContaining("lists other members");

    cluster.makeLeader("n2");
    awaitVoters("n3", "n1", "n2", "n3");
  }

  private void replaceN2WhileN3IsDown() throws Exception {
    cluster.startAll().makeLeader("n1");
    await()
        .atMost(TestCluster.TIMEOUT)
        .until(
            () ->
                stateOf("n3") == DirectoryMarker.State.JOINED
                    && cluster.get("n1").parts().knownMembers.directoryId("n3").isPresent());
    cluster.purgeLog();
    cluster.awaitLogPurged("n3"); // so that n3 cannot start with an empty store
    cluster.crash("n3");
    Member n4 = cluster.joiningMember("n4");
    cluster.start("n4");
    change(new MemberChange.Replace("n2", "n4", n4.address()));
    cluster.crash("n2");
    cluster.awaitApplied(
        TestCluster.propose(cluster.get("n1"), TestCluster.link("a")).getRevision());
  }

  /** Adds n2 to a single node, stops both, and returns the row from before the change. */
  private RaftConfigurationRow growAndPurge() throws Exception {
    cluster = newCluster(1).startAll();
    RaftConfigurationRow alone = cluster.get("n1").store().raftConfiguration().orElseThrow();
    add("n2");
    change(new MemberChange.Promote("n2"));
    long changed = cluster.get("n1").store().applied().index();
    await()
        .atMost(TestCluster.TIMEOUT)
        .until(
            () -> {
              cluster.purgeLog();
              return cluster.get("n1").status().logStartIndex() > changed;
            });
    cluster.close();
    return alone;
  }

  private void editStore(String node, Optional<RaftConfigurationRow> row) {
    Path path = cluster.dataDirectory(node).resolve("store");
    try (BindingStore store = BindingStore.open(path, StoreOptions.DEFAULT)) {
      store.deleteRaftConfiguration();
      row.ifPresent(store::offerRaftConfiguration);
      assertThat(store.raftConfiguration()).isEqualTo(row);
    }
  }

  private void add(String name) throws Exception {
    Member member = cluster.joiningMember(name);
    cluster.start(name);
    change(new MemberChange.Add(name, member.address()));
  }

  private void change(MemberChange change) throws Exception {
    TestCluster.propose(cluster.get("n1"), TestCluster.barrier());
    cluster.get("n1").changeMembers(change).get(TestCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  private DirectoryMarker.State stateOf(String node) throws IOException {
    return TestCluster.marker(cluster.dataDirectory(node)).state();
  }

  private Path configurationFile(String node) throws IOException {
    Path data = cluster.dataDirectory(node);
    return RaftConfigurationFile.path(
        data.resolve("raft")
            .resolve(TestCluster.marker(data).group().toString())
            .resolve("current"));
  }

  private List<String> voters(String node) {
    return cluster.get(node).parts().ratis.members().stream()
        .filter(member -> !member.isLearner())
        .map(Member::name)
        .toList();
  }

  private void awaitVoters(String node, String... expected) {
    await()
        .atMost(TestCluster.TIMEOUT)
        .untilAsserted(() -> assertThat(voters(node)).containsExactly(expected));
  }

  private void assertServes(String... nodes) throws Exception {
    cluster.leader();
    for (String node : nodes) {
      await()
          .atMost(TestCluster.TIMEOUT)
          .ignoreExceptions() // the leader can change once more
          .until(() -> TestCluster.propose(cluster.get(node), TestCluster.link(node)) != null);
      await()
          .atMost(TestCluster.TIMEOUT)
          .untilAsserted(
              () -> assertThat(TestCluster.links(cluster.get(node))).contains("a", node));
    }
  }
}
