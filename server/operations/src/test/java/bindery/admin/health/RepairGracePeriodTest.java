package bindery.admin.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests which warnings count as problems at once, and which only after a minute. */
final class RepairGracePeriodTest {
  private final RepairGracePeriod grace = new RepairGracePeriod();

  private static SourceWarning warning(SourceWarning.Kind kind) {
    return SourceWarning.of(kind, List.of("kea"), "", "evidence");
  }

  private boolean isProblemAt(int second, SourceWarning.Kind kind) {
    long nanos = TimeUnit.SECONDS.toNanos(second);
    grace.update(List.of(warning(kind)), nanos);
    return grace.isProblem(warning(kind), Set.of("kea"), nanos);
  }

  @ParameterizedTest
  @EnumSource(names = {"GAP", "UNKNOWN_LINK", "SUBNET_IDS"})
  void warningThatFeedersRepair_isAProblemOnlyIfItLasts(SourceWarning.Kind kind) {
    assertThat(isProblemAt(0, kind)).isFalse();
    assertThat(isProblemAt(10, SourceWarning.Kind.SILENT)).isTrue();
    assertThat(isProblemAt(120, kind)).isFalse();
    assertThat(isProblemAt(179, kind)).isFalse();
    assertThat(isProblemAt(180, kind)).isTrue();
  }

  @Test
  void sourceWithoutALongRunningFeeder_hasTheProblemAtOnce() {
    assertThat(grace.isProblem(warning(SourceWarning.Kind.UNKNOWN_LINK), Set.of(), 0)).isTrue();
  }
}
