package bindery.deploy.soak;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.client.DhcpLease;
import bindery.simulator.world.Fault;
import bindery.simulator.world.Fault.Kind;
import bindery.simulator.world.Grant;
import bindery.simulator.world.Leaseholder;
import bindery.simulator.world.Ledger;
import bindery.simulator.world.Sighting;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that a soak accepts a feed that lags, and finds each kind of wrong answer. */
final class FeedObserverTest {
  private static final String LEASE = DhcpLease.keyOf("3fff::/56");

  private final Ledger<Grant> ledger = new Ledger<>();
  private final Leaseholder<Grant> customer = new Leaseholder<>(1, ledger);
  private final FeedObserver observer = new FeedObserver();

  @BeforeEach
  void grant() {
    grantAt(1_000);
  }

  private void grantAt(long now) {
    customer.accept(new Grant(LEASE, "a", "hop", true, now, now + 120));
  }

  private List<Fault> answer(long now, String holder, long end) {
    return judge(now, FeedObserver.ofAnswer(LEASE, holder, end - now, now, now));
  }

  private List<Fault> route(long now) {
    return judge(now, new Sighting(LEASE, null, "hop"));
  }

  private List<Fault> judge(long now, Sighting... seen) {
    return observer.judge(ledger.byAddress(), List.of(seen), now, now);
  }

  @Test
  void judge_laggingFeed_findsNoFault() {
    assertThat(judge(1_010)).isEmpty();
    assertThat(answer(1_011, "a", 1_120)).isEmpty();
    grantAt(1_060);
    assertThat(answer(1_070, "a", 1_120)).isEmpty();
    assertThat(answer(1_071, "a", 1_180)).isEmpty();
    assertThat(judge(1_180)).isEmpty();
  }

  @Test
  void judge_grantThatNeverArrives_isAFault() {
    assertThat(judge(1_046)).map(Fault::kind).containsExactly(Kind.MISSING);
  }

  @Test
  void judge_leaseThatVanishes_isAFault() {
    assertThat(answer(1_001, "a", 1_120)).isEmpty();
    assertThat(judge(1_002)).map(Fault::kind).containsExactly(Kind.MISSING);
  }

  @Test
  void judge_otherHolderOrLifetime_isAFault() {
    assertThat(answer(1_001, "b", 1_120))
        .map(Fault::kind)
        .containsExactly(Kind.SURPLUS, Kind.WRONG);
    assertThat(answer(1_001, "a", 1_110)).map(Fault::kind).containsExactly(Kind.OUTDATED);
  }

  @Test
  void judge_renewalThatIsUndone_isAFault() {
    grantAt(1_060);
    assertThat(answer(1_061, "a", 1_180)).isEmpty();
    assertThat(answer(1_062, "a", 1_120)).map(Fault::kind).containsExactly(Kind.OUTDATED);
  }

  @Test
  void judge_releasedLeaseThatReturns_isAFault() {
    customer.release(1_060);
    assertThat(judge(1_061)).isEmpty();
    assertThat(answer(1_062, "a", 1_120)).map(Fault::kind).containsExactly(Kind.SURPLUS);
  }

  @Test
  void judge_routeLongAfterTheExpiry_isAFault() {
    assertThat(route(1_130)).isEmpty();
    assertThat(route(1_166)).map(Fault::kind).containsExactly(Kind.SURPLUS);
  }
}
