package bindery.store.history;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Command;
import bindery.log.v1.RemoveSource;
import bindery.store.StoreSamples;
import bindery.store.apply.ApplyFixture;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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

  private void remove(String source) {
    var unused =
        cluster.apply(
            Command.newBuilder().setRemoveSource(RemoveSource.newBuilder().setSource(source)));
    var unused1 = cluster.stepAll();
  }
}
