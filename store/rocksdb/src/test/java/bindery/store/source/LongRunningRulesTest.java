package bindery.store.source;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Command;
import bindery.log.v1.OpenSession;
import bindery.log.v1.Source;
import bindery.store.StoreView;
import bindery.store.apply.ApplyFixture;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests when the store records that a source has had a long-running feeder. */
final class LongRunningRulesTest {
  private static Source open(ApplyFixture store, boolean isLongRunning) {
    OpenSession.Builder open =
        OpenSession.newBuilder()
            .setSource("kea")
            .setFeeder("a")
            .setEpoch(1)
            .setLongRunning(isLongRunning);
    assertThat(store.apply(Command.newBuilder().setOpenSession(open)).hasOpen()).isTrue();
    try (StoreView view = store.view()) {
      return view.sources().get(0);
    }
  }

  @Test
  void open_longRunning_isStoredAndNeverMakesTheSourceSilent(@TempDir Path directory) {
    try (ApplyFixture store = new ApplyFixture(directory)) {
      assertThat(open(store, false).getLongRunning()).isFalse();
      assertThat(open(store, true).getLongRunning()).isTrue();

      Source afterImport = open(store, false);
      assertThat(afterImport.getLongRunning()).isTrue();
      assertThat(afterImport.getFollows()).isFalse();
    }
  }
}
