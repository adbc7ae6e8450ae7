package bindery.raft.propose;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.peer.v1.ReadIndexReply;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which sets of replies confirm a read index. */
final class ReadIndexQuorumTest {
  private static ReadIndexReply follower(long term) {
    return ReadIndexReply.newBuilder().setTerm(term).build();
  }

  private static ReadIndexReply leader(long term, String... voters) {
    return ReadIndexReply.newBuilder()
        .setTerm(term)
        .setLeads(true)
        .setCommittedIndex(term * 10)
        .addAllVoters(List.of(voters))
        .build();
  }

  private static ReadIndexReply jointLeader(long term, List<String> before, List<String> after) {
    return leader(term, after.toArray(String[]::new)).toBuilder()
        .addAllVotersBefore(before)
        .build();
  }

  @Test
  void addReply_leaderAndRequesterOfThree_confirms() {
    ReadIndexQuorum quorum = new ReadIndexQuorum(3);
    quorum.addReply("n2", follower(4));
    assertThat(quorum.outcome()).isNotDone();
    quorum.addReply("n1", leader(4, "n1", "n2", "n3"));

    assertThat(quorum.outcome().join().getCommittedIndex()).isEqualTo(40);
  }

  // A partitioned leader cannot confirm its own index.
  @Test
  void addReply_leaderAlone_fails() {
    ReadIndexQuorum quorum = new ReadIndexQuorum(3);
    quorum.addReply("n1", leader(4, "n1", "n2", "n3"));
    quorum.addFailure();
    assertThat(quorum.outcome()).isNotDone();
    quorum.addFailure();

    assertThat(quorum.outcome()).isCompletedExceptionally();
  }

  @Test
  void addReply_othersHaveLaterTerm_fails() {
    ReadIndexQuorum quorum = new ReadIndexQuorum(3);
    quorum.addReply("n1", leader(4, "n1", "n2", "n3"));
    quorum.addReply("n2", follower(5));
    quorum.addReply("n3", follower(5));

    assertThat(quorum.outcome()).isCompletedExceptionally();
  }

  // Both believe that they lead; only the later one has a majority.
  @Test
  void addReply_deposedLeaderAndSuccessor_confirmsSuccessor() {
    ReadIndexQuorum quorum = new ReadIndexQuorum(3);
    quorum.addReply("n1", leader(4, "n1", "n2", "n3"));
    quorum.addReply("n2", leader(5, "n1", "n2", "n3"));

    assertThat(quorum.outcome().join().getTerm()).isEqualTo(5);
  }

  @Test
  void addReply_memberWithEarlierTerm_counts() {
    ReadIndexQuorum quorum = new ReadIndexQuorum(3);
    quorum.addReply("n3", follower(2));
    quorum.addReply("n1", leader(4, "n1", "n2", "n3"));

    assertThat(quorum.outcome()).isCompleted();
  }

  @Test
  void addReply_learner_doesNotCount() {
    ReadIndexQuorum quorum = new ReadIndexQuorum(3);
    quorum.addReply("learner", follower(4));
    quorum.addReply("n1", leader(4, "n1", "n2", "n3"));
    assertThat(quorum.outcome()).isNotDone();
    quorum.addReply("n3", follower(4));

    assertThat(quorum.outcome()).isCompleted();
  }

  // A joint configuration needs a majority of both voter sets.
  @Test
  void addReply_jointConfiguration_needsBothMajorities() {
    ReadIndexReply leader = jointLeader(4, List.of("n1", "n2", "n3"), List.of("n1", "n4", "n5"));
    ReadIndexQuorum quorum = new ReadIndexQuorum(5);
    quorum.addReply("n1", leader);
    quorum.addReply("n4", follower(4));
    quorum.addReply("n5", follower(4));
    assertThat(quorum.outcome()).isNotDone();
    quorum.addReply("n2", follower(4));

    assertThat(quorum.outcome()).isCompleted();
  }

  @Test
  void addReply_twoOfFourVoters_isNoMajority() {
    ReadIndexQuorum quorum = new ReadIndexQuorum(4);
    quorum.addReply("n1", leader(4, "n1", "n2", "n3", "n4"));
    quorum.addReply("n2", follower(4));
    quorum.addFailure();
    assertThat(quorum.outcome()).isNotDone();
    quorum.addReply("n4", follower(4));

    assertThat(quorum.outcome()).isCompleted();
  }

  @Test
  void addReply_noLeader_fails() {
    ReadIndexQuorum quorum = new ReadIndexQuorum(2);
    quorum.addReply("n1", follower(4));
    quorum.addReply("n2", follower(4));

    assertThat(quorum.outcome()).isCompletedExceptionally();
  }
}
