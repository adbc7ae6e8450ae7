package bindery.kea.ha.reconcile;

import static bindery.kea.ha.reconcile.BacklogFollowUp.BREAK_MIN;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests when a reconciliation skips the pause. */
final class BacklogFollowUpTest {
  private final BacklogFollowUp followUp = new BacklogFollowUp();

  @Test
  void gapThatStaysOpen_getsOne_afterTheBacklog() {
    assertThat(followUp.isDue(BREAK_MIN)).isFalse();

    followUp.onReconciled(/* isGapOpen= */ true);

    assertThat(followUp.isDue(BREAK_MIN.minusMillis(1))).isFalse();
    assertThat(followUp.isDue(BREAK_MIN)).isTrue();
  }

  @Test
  void secondOne_needsANewGap() {
    followUp.onReconciled(/* isGapOpen= */ true);
    followUp.onStarted();
    followUp.onReconciled(/* isGapOpen= */ true);
    assertThat(followUp.isDue(BREAK_MIN)).isFalse();

    followUp.onReconciled(/* isGapOpen= */ false);
    assertThat(followUp.isDue(BREAK_MIN)).isFalse();

    followUp.onReconciled(/* isGapOpen= */ true);
    assertThat(followUp.isDue(BREAK_MIN)).isTrue();
  }
}
