package bindery.admin.health;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.base.Member;
import bindery.raft.model.ReplicaStatus.MemberStatus;
import bindery.v1.Problem;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Tests the checks of n1, in a cluster with n2. */
final class MemberChecksTest {
  private static final Member N1 = new Member("n1", "10.0.0.1:5471");
  private static final Member N2 = new Member("n2", "10.0.0.2:5471");
  private static final long NEVER_SEEN = -1;

  @Test
  void ownAddressDiffers_isAProblemOnlyWhileNobodyConnects() {
    MemberChecks checks = checks(List.of(new Member("n1", "10.1.0.1:5471"), N2), 0);
    assertThat(checks.addressWarnings())
        .singleElement()
        .asString()
        .contains("n1 has the address 10.1.0.1:5471", "stored address 10.0.0.1:5471", "replace");
    assertThat(names(checks.problems(List.of(), false, Optional.empty())))
        .containsExactly("member-address");
    assertThat(checks.problems(List.of(), true, Optional.empty())).isEmpty();
  }

  @Test
  void otherAddressDiffers_isAProblemOnlyWhileThatMemberIsSilent() {
    List<Member> configured = List.of(N1, new Member("n2", "host2:5471"));
    assertThat(names(checks(configured, NEVER_SEEN).problems(List.of(), true, Optional.empty())))
        .containsExactly("member-address");
    assertThat(checks(configured, 0).problems(List.of(), false, Optional.empty())).isEmpty();
  }

  @Test
  void replacedMemberOrSingleNode_hasNoWarning() {
    assertThat(checks(List.of(N1, new Member("n9", "10.0.0.9:5471")), NEVER_SEEN).addressWarnings())
        .isEmpty();
    assertThat(
            new MemberChecks(List.of(new Member("n1", "10.1.0.1:5471")), List.of(status(N1, 0)))
                .addressWarnings())
        .isEmpty();
  }

  @Test
  void loopbackPort_isAProblemOnlyWhileNobodyConnects() {
    MemberChecks checks = checks(List.of(N1, N2), 0);
    assertThat(names(checks.problems(List.of(), false, Optional.of("on loopback"))))
        .containsExactly("raft-loopback");
    assertThat(checks.problems(List.of(), true, Optional.of("on loopback"))).isEmpty();
  }

  @Test
  void refusedMember_isNamedWithTheRemedy() {
    assertThat(checks(List.of(N1, N2), NEVER_SEEN).problems(List.of("n2"), false, Optional.empty()))
        .singleElement()
        .extracting(HealthCheck::describe)
        .asString()
        .contains("member n2", "another data directory", "mount its disk");
  }

  @Test
  void memberWithAnotherList_isNamedWithTheRemedy() {
    assertThat(MemberChecks.listProblems(List.of("n2")))
        .singleElement()
        .extracting(HealthCheck::describe)
        .asString()
        .contains("member n2", "other members than the leader", "bindery move-leader");
  }

  private static MemberChecks checks(List<Member> configured, long n2SeenMillis) {
    return new MemberChecks(configured, List.of(status(N1, 0), status(N2, n2SeenMillis)));
  }

  private static MemberStatus status(Member member, long lastSeenMillis) {
    return new MemberStatus(
        member, 0, 0, lastSeenMillis, OptionalLong.empty(), member.equals(N1), Optional.empty());
  }

  private static List<String> names(List<Problem> problems) {
    return problems.stream().map(Problem::getName).toList();
  }
}
