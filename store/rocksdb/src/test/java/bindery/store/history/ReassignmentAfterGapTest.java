package bindery.store.history;

import static bindery.store.apply.ApplyFixture.BEGIN_SYNC;
import static bindery.store.apply.ApplyFixture.END_SYNC;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.OpenSession;
import bindery.store.StoreSamples;
import bindery.store.apply.ApplyFixture;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests the history of a lease whose release was lost in a gap. A client gets it at time 10. The
 * gap lasts from 90 until a resync begins at 200, and another client gets the lease at 230.
 */
final class ReassignmentAfterGapTest extends TimelineTestBase {
  enum Moment {
    DURING_THE_RESYNC,
    BEFORE_THE_SWEEP
  }

  ReassignmentAfterGapTest(@TempDir Path directory) {
    super(directory);
  }

  private ApplyFixture.Feed grant() {
    ApplyFixture.Feed kea = start();
    send(kea, 10, at(10, X).put(P).item());
    confirm(kea, 0, 90);
    return kea;
  }

  private void reassignAfterGap(Moment moment) {
    ApplyFixture.Feed kea = grant();
    send(kea, 200, BEGIN_SYNC);
    if (moment == Moment.BEFORE_THE_SWEEP) {
      send(kea, 210, END_SYNC);
    }
    send(kea, 230, at(230, Y).put(P).item());
    if (moment == Moment.DURING_THE_RESYNC) {
      send(kea, 240, END_SYNC);
    }
    var unused = cluster.stepAll();
    confirm(kea, 200, 300);
  }

  @ParameterizedTest
  @EnumSource(Moment.class)
  void formerHolder_isUnknownFromTheGapUntilTheReassignment(Moment moment) {
    reassignAfterGap(moment);

    assertThat(unknown(1, 89)).isEmpty();
    assertThat(unknown(201, 230)).containsExactly("END_UNKNOWN 201..230");
    assertThat(unknown(231, 290)).isEmpty();
    assertThat(periods(231, 290)).singleElement().asString().startsWith("Y 230..");
  }

  @Test
  void formerHolder_replacedByAnotherLength_isUnknownToo() {
    ApplyFixture.Feed kea = grant();
    send(kea, 200, BEGIN_SYNC);
    send(kea, 230, at(230, Y).put(StoreSamples.prefix("3fff:0:100::/52")).fromKea().item());
    send(kea, 240, END_SYNC);
    var unused = cluster.stepAll();
    confirm(kea, 200, 300);

    assertThat(unknown(1, 89)).isEmpty();
    assertThat(unknown(201, 230)).containsExactly("END_UNKNOWN 201..230");
  }

  @Test
  void firstResyncOfAnotherFeeder_keepsTheConfirmedTimeCertain() {
    var unused = grant();
    tick(200);
    ApplyFixture.Feed successor =
        cluster.feed(
            OpenSession.newBuilder()
                .setSource("kea")
                .setFeeder("two")
                .setEpoch(1)
                .setLongRunning(true));
    send(successor, 200, BEGIN_SYNC);
    send(successor, 230, at(230, Y).put(P).item());

    assertThat(unknown(1, 89)).isEmpty();
    assertThat(unknown(201, 229)).isNotEmpty();
  }

  @Test
  void reassignmentWithoutAGap_hasAnExactTime() {
    ApplyFixture.Feed kea = grant();
    send(kea, 230, at(230, Y).put(P).item());
    confirm(kea, 0, 300);

    assertThat(unknown(1, 290)).isEmpty();
  }
}
