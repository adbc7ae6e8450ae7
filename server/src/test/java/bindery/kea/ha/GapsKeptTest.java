package bindery.kea.ha;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.base.Scheduler;
import bindery.feeder.GapTracker;
import bindery.kea.ha.state.EpochFile;
import bindery.kea.ha.state.GapFile;
import bindery.released.Released;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that the gap and epoch files written by released versions can still be read. */
final class GapsKeptTest {
  @ParameterizedTest
  @MethodSource("bindery.released.Released#all")
  void gapAndEpoch_fromReleasedVersion_areLoaded(Released released, @TempDir Path directory)
      throws IOException {
    for (String name : new String[] {"epoch", "gap"}) {
      Files.copy(released.file("kea-ha").resolve(name), directory.resolve(name));
    }
    String gap = Files.readString(directory.resolve("gap"));
    long epoch = Long.parseLong(Files.readString(directory.resolve("epoch")).strip());
    assertThat(epoch)
        .as("the epoch of a host whose clock was ahead")
        .isGreaterThan(System.currentTimeMillis());

    GapTracker gaps = new GapTracker(Scheduler.system());
    GapFile file = GapFile.open(directory, gaps, Scheduler.system());
    GapTracker.Gap open = gaps.currentGap().orElseThrow();
    assertThat(open.since()).isAfter(Instant.EPOCH);
    assertThat(gap).isEqualTo("since " + open.since() + "\nreason " + open.reason() + "\n");
    assertThat(new EpochFile(directory).reserve(System.currentTimeMillis())).isEqualTo(epoch + 1);
    gaps.closeIfRepaired(gaps.causeCount());
    await().until(() -> !Files.exists(directory.resolve("gap")));
    file.close();
  }
}
