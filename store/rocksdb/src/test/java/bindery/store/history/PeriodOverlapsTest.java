package bindery.store.history;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Settings;
import bindery.store.apply.ApplyFixture;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests grants that start inside a period that has already expired and been purged. */
final class PeriodOverlapsTest extends TimelineTestBase {
  private final ApplyFixture.Feed kea;

  PeriodOverlapsTest(@TempDir Path directory) {
    super(directory);
    kea = start();
    cluster.settings(Settings.newBuilder().setRetainEndedSeconds(60).setRetainHistorySeconds(DAY));
    send(kea, 10, at(10, X).line("a", "fe80::1").put(P, 50, 50).item());
    send(kea, 40, at(40, X).line("a", "fe80::1").put(P, 50, 50).item());
    confirm(kea, 0, 300);
    purgeAt(300);
    assertThat(cluster.bindingOf(P)).isEmpty();
  }

  @Test
  void repeatedGrant_isListedOnce_andStaysCertain() {
    send(kea, 300, at(40, X).put(P, 50, 50).item());

    assertThat(periods(1, 299)).containsExactly("X 10..90 EXPIRED");
    assertThat(unknown(1, 299)).isEmpty();
  }

  @Test
  void lateRenewal_addsOnlyItsNewTime() {
    send(kea, 300, at(70, X).line("a", "fe80::2").put(P, 50, 50).item());

    assertThat(periods(1, 299)).containsExactly("X 10..90 EXPIRED", "X 90..120 EXPIRED");
    assertThat(periods(80, 80)).containsExactly("X 10..90 EXPIRED");
    assertThat(unknown(1, 299)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"true, b", "false, a"})
  void otherLineOrClient_makesTheOverlapUnknown(boolean isSameClient, String line) {
    send(kea, 300, at(70, isSameClient ? X : Y).line(line, "fe80::1").put(P, 50, 50).item());

    assertThat(unknown(1, 299)).containsExactly("LATE_UPDATE 71..89");
    assertThat(unknown(80, 80)).containsExactly("LATE_UPDATE 80..80");
    assertThat(periods(80, 80)).hasSize(2);
  }
}
