package bindery.raft.peer;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.peer.v1.MemberList;
import bindery.peer.v1.Progress;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares other members' lists with that of entry 10, which names n1, n2 and n3. */
final class MemberListsTest {
  private static final Progress OWN = progress(20, 10, "n1 n2 n3");

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "the same list,           20, 10, n1 n2 n3,    false",
    "the same from earlier,   20,  5, n1 n2 n3,    false",
    "an old list,             20,  5, n1 n2,       true",
    "the member lags,          9,  5, n1 n2,       false",
    "the leader's is older,   30, 25, n1 n2 n3 n4, false",
    "no list,                 20,  0, '',          false"
  })
  void differ(String name, long applied, long index, String voters, boolean expected) {
    assertThat(MemberLists.differ(OWN, progress(applied, index, voters))).isEqualTo(expected);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "a newer list,            20, 15, n1 n2,    true",
    "an older list,           20,  5, n1 n2,    false",
    "an uncommitted list,     14, 15, n1 n2,    false",
    "it has just added n3,    20, 15, n1 n2 n3, false",
    "no list,                 20,  0, '',       true"
  })
  void provesRemoval(String name, long applied, long index, String voters, boolean expected) {
    assertThat(MemberLists.provesRemoval("n3", OWN, progress(applied, index, voters)))
        .isEqualTo(expected);
  }

  private static Progress progress(long applied, long index, String voters) {
    Progress.Builder progress =
        Progress.newBuilder().setAppliedIndex(applied).setCommittedIndex(applied);
    if (!voters.isEmpty()) {
      progress.setMembers(
          MemberList.newBuilder().setIndex(index).addAllVoters(List.of(voters.split(" ", -1))));
    }
    return progress.build();
  }
}
