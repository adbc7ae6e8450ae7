package bindery.store.history;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.BeginSync;
import bindery.log.v1.Command;
import bindery.log.v1.FeederFinding;
import bindery.log.v1.Item;
import bindery.log.v1.Refusal;
import bindery.log.v1.ReportFindings;
import bindery.store.StoreView;
import bindery.store.UnconfirmedFeeder;
import bindery.store.apply.ApplyFixture;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what the store concludes from a feeder's findings and from its missing confirmations. */
final class FeederFindingsTest extends TimelineTestBase {
  FeederFindingsTest(@TempDir Path directory) {
    super(directory);
  }

  private Refusal report(String feeder, boolean missesUpdates) {
    return cluster
        .apply(
            Command.newBuilder()
                .setReportFindings(
                    ReportFindings.newBuilder()
                        .setSource("kea")
                        .setFeeder(feeder)
                        .addFindings(
                            FeederFinding.newBuilder()
                                .setName("check")
                                .setMissesUpdates(missesUpdates))))
        .getRefusal();
  }

  private List<UnconfirmedFeeder> unconfirmedAt(long time) {
    tick(time);
    try (StoreView view = cluster.view()) {
      return UnconfirmedFeeder.findAll(view, view.sources().get(0));
    }
  }

  @Test
  void report_needsAKnownFeeder() {
    var unused = start();
    assertThat(report("two", true).getCode()).isEqualTo(Refusal.Code.NOT_FOUND);
  }

  @Test
  void missedUpdates_makeHistoryUnknownDespiteConfirmations() {
    ApplyFixture.Feed kea = start();
    confirm(kea, 0, 100);
    assertThat(report("one", true).getMessage()).isEmpty();
    confirm(kea, 0, 300);
    tick(303);
    assertThat(report("one", false).getMessage()).isEmpty();
    confirm(kea, 0, 401);

    assertThat(unknown(1, 400)).containsExactly("SOURCE_GAP 40..303 kea");
  }

  @Test
  void unconfirmed_afterAMinute_unlessAResyncMakesProgress() {
    ApplyFixture.Feed kea = start();
    resync(cluster.feed("kea", "import"), 0);
    assertThat(unconfirmedAt(60)).isEmpty();
    assertThat(unconfirmedAt(61)).containsExactly(new UnconfirmedFeeder("one", 61));
    send(kea, 70, Item.newBuilder().setBeginSync(BeginSync.getDefaultInstance()).build());
    assertThat(unconfirmedAt(130)).isEmpty();
    assertThat(unconfirmedAt(131)).hasSize(1);
  }
}
