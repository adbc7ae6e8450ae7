package bindery.raft.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemberClocksTest {
  private static final long NOON = 1_795_449_600_000L;
  private static final long HOUR = 3_600_000;

  private long localMillis = NOON;
  // Starts just before overflow.
  private long nanos = Long.MAX_VALUE - 5;
  private List<String> others = List.of("n2", "n3");
  private final MemberClocks clocks =
      new MemberClocks(() -> Instant.ofEpochMilli(localMillis), () -> nanos, () -> others);

  private void read(String member, long wallMillis) {
    clocks.recordReading(member, wallMillis, nanos, nanos);
  }

  private void advance(long millis) {
    localMillis += millis;
    nanos += Duration.ofMillis(millis).toNanos();
  }

  @Test
  void millis_singleNode_isTheLocalClock() {
    others = List.of();
    assertThat(clocks.isKnown()).isTrue();
    assertThat(clocks.millis()).isEqualTo(NOON);
    assertThat(clocks.instant()).isEqualTo(Instant.ofEpochMilli(NOON));
    assertThat(clocks.offsetMillis()).isZero();
  }

  @Test
  void isKnown_afterMajorityWasRead_staysTrue() {
    assertThat(clocks.isKnown()).isFalse();
    read("n4", NOON);
    assertThat(clocks.isKnown()).as("a non-member does not count").isFalse();
    read("n2", NOON);
    assertThat(clocks.isKnown()).isTrue();
    advance(HOUR);
    assertThat(clocks.isKnown()).isTrue();
    assertThat(clocks.hasRecentMajority()).isFalse();
    others = List.of("n2", "n3", "n4", "n5");
    assertThat(clocks.isKnown()).as("two of five").isFalse();
  }

  @Test
  void millis_localClockAnHourOff_followsTheOthers() {
    localMillis = NOON + HOUR;
    read("n2", NOON + 20);
    read("n3", NOON - 30);
    assertThat(clocks.millis()).isEqualTo(NOON + 20);
    assertThat(clocks.offsetMillis()).isEqualTo(HOUR - 20);
    assertThat(clocks.offsetMillis("n2")).hasValue(0);
    assertThat(clocks.offsetMillis("n3")).hasValue(-50);

    localMillis = NOON - HOUR;
    assertThat(clocks.millis()).isEqualTo(NOON - 30);
    assertThat(clocks.offsetMillis()).isEqualTo(30 - HOUR);
  }

  @Test
  void millis_otherClockAnHourOff_staysNearLocalClock() {
    read("n2", NOON + HOUR);
    read("n3", NOON - 30);
    assertThat(clocks.millis()).isEqualTo(NOON);
    read("n2", NOON - HOUR);
    assertThat(clocks.millis()).isEqualTo(NOON - 30);
    assertThat(clocks.offsetMillis("n2")).hasValue(30 - HOUR);
  }

  @Test
  void millis_twoThatDiffer_isTheSlower() {
    read("n2", NOON + HOUR);
    assertThat(clocks.millis()).isEqualTo(NOON);
    assertThat(clocks.offsetMillis()).isZero();
    localMillis = NOON + 2 * HOUR;
    assertThat(clocks.millis()).isEqualTo(NOON + HOUR);
    assertThat(clocks.offsetMillis()).isEqualTo(HOUR);
  }

  @Test
  void millis_localClockStepsBetweenHeartbeats_doesNotStep() {
    read("n2", NOON + 10);
    read("n3", NOON + 20);
    advance(700);
    localMillis += HOUR;
    assertThat(clocks.millis()).isEqualTo(NOON + 720);
    localMillis -= 2 * HOUR;
    assertThat(clocks.millis()).isEqualTo(NOON + 710);
  }

  @Test
  void recordReading_isAttributedToMiddleOfRoundTrip() {
    localMillis = NOON + HOUR;
    long sent = nanos;
    advance(400);
    clocks.recordReading("n2", NOON + 300, sent, nanos);
    assertThat(clocks.millis()).isEqualTo(NOON + 500);
  }

  @Test
  void recordReading_slowRoundTrip_isIgnored() {
    long sent = nanos;
    advance(2_001);
    clocks.recordReading("n2", NOON, sent, nanos);
    assertThat(clocks.isKnown()).isFalse();
    assertThat(clocks.offsetMillis("n2")).isEmpty();
  }

  @Test
  void recordReading_extremeValues_doNotOverflow() {
    others = List.of("n2", "n3", "n4", "n5");
    read("n2", Long.MAX_VALUE);
    read("n3", Long.MIN_VALUE);
    read("n4", NOON + 5);
    read("n5", NOON - 5);
    advance(1_000);
    assertThat(clocks.millis()).isEqualTo(NOON + 1_000);
    assertThat(clocks.offsetMillis("n2").orElseThrow()).isGreaterThan(HOUR);
    assertThat(clocks.offsetMillis("n3").orElseThrow()).isLessThan(-HOUR);
  }

  @Test
  void millis_readingOlderThanTenSeconds_isIgnored() {
    read("n2", NOON - 100);
    read("n3", NOON - 200);
    advance(5_000);
    read("n2", localMillis + 40);
    assertThat(clocks.millis()).isEqualTo(NOON + 5_000);
    advance(5_001);
    localMillis += 60; // now the local clock is the faster of two
    assertThat(clocks.millis()).isEqualTo(NOON + 10_041);
    assertThat(clocks.offsetMillis("n3")).isEmpty();
    assertThat(clocks.offsetMillis("n2")).hasValue(0);
  }

  @Test
  void millis_allReadingsOld_usesLastMajority() {
    read("n3", NOON - HOUR);
    advance(1);
    read("n2", localMillis - 50);
    advance(60_000);
    assertThat(clocks.millis()).isEqualTo(localMillis - 50);
    assertThat(clocks.offsetMillis()).as("not evaluated without a majority").isZero();
    assertThat(clocks.hasRecentMajority()).isFalse();
  }

  @Test
  void recordReading_removedMember_isForgotten() {
    read("n2", NOON - HOUR);
    others = List.of("n3");
    read("n3", NOON + 10);
    assertThat(clocks.millis()).isEqualTo(NOON);
    others = List.of("n2", "n3");
    assertThat(clocks.offsetMillis("n2")).isEmpty();
  }
}
