package bindery.deploy.soak;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.soak.VersionJudge.Seen;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that the judge of a soak accepts a feed that lags, and finds each kind of wrong answer. */
final class VersionJudgeTest {
  private final VersionJudge judge = new VersionJudge();

  @BeforeEach
  void grant() {
    judge.record("p", new LeaseVersion("a", 1_000, 1_120));
  }

  private List<String> answer(long now, String holder, long end) {
    return judge.judge(Map.of("p", new Seen(holder, OptionalLong.of(end - now))), now, now);
  }

  private List<String> route(long now) {
    return judge.judge(Map.of("p", new Seen("a", OptionalLong.empty())), now, now);
  }

  private List<String> absent(long now) {
    return judge.judge(Map.of(), now, now);
  }

  @Test
  void judge_laggingFeed_findsNoFault() {
    assertThat(absent(1_010)).isEmpty();
    assertThat(answer(1_011, "a", 1_120)).isEmpty();
    judge.record("p", new LeaseVersion("a", 1_060, 1_180));
    assertThat(answer(1_070, "a", 1_120)).isEmpty();
    assertThat(answer(1_071, "a", 1_180)).isEmpty();
    assertThat(absent(1_180)).isEmpty();
  }

  @Test
  void judge_grantThatNeverArrives_isAFault() {
    assertThat(absent(1_046)).singleElement().asString().contains("after 46 s");
  }

  @Test
  void judge_leaseThatVanishes_isAFault() {
    assertThat(answer(1_001, "a", 1_120)).isEmpty();
    assertThat(absent(1_002)).singleElement().asString().contains("is absent");
  }

  @Test
  void judge_otherHolderOrLifetime_isAFault() {
    assertThat(answer(1_001, "b", 1_120)).hasSize(1);
    assertThat(answer(1_001, "a", 1_110)).hasSize(1);
  }

  @Test
  void judge_renewalThatIsUndone_isAFault() {
    judge.record("p", new LeaseVersion("a", 1_060, 1_180));
    assertThat(answer(1_061, "a", 1_180)).isEmpty();
    assertThat(answer(1_062, "a", 1_120)).hasSize(1);
  }

  @Test
  void judge_releasedLeaseThatReturns_isAFault() {
    judge.record("p", new LeaseVersion("a", 1_060, 0));
    assertThat(absent(1_061)).isEmpty();
    assertThat(answer(1_062, "a", 1_120)).singleElement().asString().contains("has ended");
  }

  @Test
  void judge_routeLongAfterTheExpiry_isAFault() {
    assertThat(route(1_130)).isEmpty();
    assertThat(route(1_166)).hasSize(1);
  }
}
