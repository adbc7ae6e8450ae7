package bindery.store.history;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Command;
import bindery.log.v1.OpenSession;
import bindery.log.v1.RemoveSource;
import bindery.store.StoreSamples;
import bindery.store.apply.ApplyFixture;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when the gaps of one source put a holder of another source in doubt. */
final class ConfirmedHoldersTest extends TimelineTestBase {
  private final ApplyFixture.Feed kea;
  private final ApplyFixture.Feed other;

  ConfirmedHoldersTest(@TempDir Path directory) {
    super(directory);
    kea = start();
    send(kea, 10, at(10, X).put(P, 50, 50).item());
    confirm(kea, 0, 20);
    other = cluster.feed("other", "one");
  }

  @Test
  void importOfOtherLeases_keepsTheHolderCertainButNotNobody() {
    resync(other, 30);
    confirm(kea, 0, 71);

    assertThat(unknown(5, 70))
        .containsExactly("NO_LIVE_FEEDER 5..9 other", "NO_LIVE_FEEDER 61..70 other");
    assertThat(timeline("3fff::/32", 15, 15).unknown()).as("a wider prefix").isNotEmpty();
  }

  @Test
  void gapOfTheOwnSource_staysUnknown() {
    resync(other, 20);
    confirm(kea, 30, 51);

    assertThat(unknown(10, 50)).containsExactly("SOURCE_GAP 20..30 kea");
  }

  @Test
  void replacedSource_keepsItsHoldersAfterItsRemoval() {
    resync(other, 30);
    confirm(other, 30, 70);
    confirm(kea, 0, 70);
    remove("kea");

    assertThat(periods(10, 60)).containsExactly("X 10..60 EXPIRED");
    assertThat(unknown(10, 60)).isEmpty();
  }

  @Test
  void removedImport_hasConfirmedNothing() {
    resync(other, 30, at(20, Y).put(StoreSamples.address("2001:db8::1")));
    confirm(kea, 40, 50);
    remove("other");

    assertThat(timeline("2001:db8::1/128", 35, 35).unknown()).isNotEmpty();
  }

  @Test
  void sameHolderAtAnotherSource_isNoContradiction() {
    resync(other, 30, at(5, X).put(P, 50, 50));
    confirm(kea, 0, 41);

    assertThat(unknown(10, 40)).isEmpty();
  }

  @Test
  void reassignmentByTheOwnSource_isNoContradiction() {
    send(kea, 25, at(25, Y).put(P, 50, 50).item());
    resync(other, 30);
    confirm(kea, 0, 41);

    assertThat(unknown(10, 40)).isEmpty();
  }

  @Test
  void newerGrantToAnotherClient_contradictsTheHolder() {
    resync(other, 30, at(25, Y).put(P, 50, 50));

    assertThat(unknown(15, 15)).containsExactly("NO_LIVE_FEEDER 15..15 other");
  }

  @Test
  void olderGrantToAnotherClient_contradictsTheHolderWhileItWasValid() {
    resync(other, 30, at(5, Y).put(P, 20, 20));
    confirm(kea, 0, 41);

    assertThat(unknown(15, 15)).isNotEmpty();
    assertThat(unknown(26, 40)).isEmpty();
  }

  @Test
  void overlappingPrefixOfAnotherClient_contradictsTheHolder() {
    resync(other, 30, at(12, Y).put(StoreSamples.prefix("3fff::/32"), 50, 50));

    assertThat(unknown(15, 15)).containsExactly("NO_LIVE_FEEDER 15..15 other");
  }

  /** Lets the other source take the lease over at 22, and confirm until 30. */
  private void migrate() {
    resync(other, 22, at(10, X).put(P, 50, 50).copy());
    confirm(other, 22, 30);
  }

  @ParameterizedTest
  @ValueSource(strings = {"held", "released", "swept", "removed"})
  void gapOfASecondHolder_countsAlthoughTheFirstConfirms(String outcome) {
    migrate();
    confirm(other, 40, 45);
    switch (outcome) {
      case "released" -> send(other, 45, at(45, X).end(P).item());
      case "swept" -> resync(other, 45);
      case "removed" -> remove("other");
      default -> {}
    }
    confirm(kea, 0, 50);

    assertThat(unknown(10, 44)).containsExactly("SOURCE_GAP 30..40 other");
    assertThat(timeline(IN_P, 35, 35).periods().get(0).otherSources()).containsExactly("other");
    assertThat(cluster.verify().errors()).isEmpty();
  }

  @Test
  void secondHolderThatNeverConfirmed_countsFromTheStartOfItsFeeder() {
    resync(other, 22, at(10, X).put(P, 50, 50).copy());
    OpenSession.Builder open =
        OpenSession.newBuilder().setSource("other").setFeeder("one").setEpoch(2);
    var unused = cluster.apply(Command.newBuilder().setOpenSession(open.setLongRunning(true)));
    confirm(kea, 0, 50);

    assertThat(unknown(10, 44)).containsExactly("SOURCE_SILENT 22..44 other");
  }

  @ParameterizedTest
  @ValueSource(strings = {"kea", "other"})
  void retiredHolder_countsForOneLifetime_alsoAfterItsRemoval(String retired) {
    migrate();
    confirm(kea, 0, 30);
    ApplyFixture.Feed running = retired.equals("kea") ? other : kea;
    for (long time = 50; time <= 200; time += 25) {
      send(running, time, at(time, X).put(P, 50, 50).item());
      confirm(running, 0, time);
    }
    assertThat(unknown(10, 199)).containsExactly("SOURCE_SILENT 30..80 " + retired);

    remove(retired);
    confirm(running, 0, 220);

    assertThat(unknown(10, 219)).containsExactly("SOURCE_GAP 30..80 " + retired);
    assertThat(periods(10, 219))
        .containsExactly("X 10..200 UPDATED", "X 200..250 REASON_UNSPECIFIED");
  }

  @Test
  void retiredHolder_isNotReplacedByAnImport() {
    for (long time = 50; time <= 200; time += 25) {
      resync(other, time, at(time, X).put(P, 50, 50).copy());
    }

    assertThat(unknown(10, 199)).containsExactly("SOURCE_SILENT 20..199 kea");
  }

  @Test
  void expiredLeaseThatLosesASource_isListedOnce() {
    migrate();
    resync(other, 70);

    assertThat(periods(10, 70)).containsExactly("X 10..60 EXPIRED");
  }

  private void remove(String source) {
    var unused =
        cluster.apply(
            Command.newBuilder().setRemoveSource(RemoveSource.newBuilder().setSource(source)));
    var unused1 = cluster.stepAll();
  }
}
