package bindery.kea.ha;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what ends {@code unreported} at the feeder of a standby, which never gets an update. */
@Tag("slow")
final class HaUnreportedTest extends SimulatedPairTestBase {
  private static final int HOUR = 3_600;

  HaUnreportedTest(@TempDir Path directory) {
    super(directory);
  }

  @BeforeEach
  void grantWhileThePrimarysFeederIsStopped() {
    feeder(0).kill();
    bothHold(lease(1, 0));
    pass(HOUR);
    assertThat(hasUnreportedLeases()).isTrue();
  }

  private boolean hasUnreportedLeases() {
    return feeder(1).engine().unreported().hasUnreportedLeases();
  }

  @Test
  void updatesReachTheOtherFeeder_endsAfterAnHour() {
    startFeeder(0, false);
    pass(30);
    grant(lease(2, 0));
    pass(HOUR + 120);

    assertThat(hasUnreportedLeases()).isFalse();
  }

  @Test
  void noUpdateReachesAnyFeeder_stays() {
    bothHold(lease(2, 0));
    pass(2 * HOUR);

    assertThat(hasUnreportedLeases()).isTrue();
  }
}
