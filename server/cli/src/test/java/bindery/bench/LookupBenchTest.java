package bindery.bench;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.cli.CommandRun;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the lookup benchmark measures scans that really find the generated data. */
final class LookupBenchTest {
  @Test
  void lookup_onAGeneratedStore_reportsEachScanWithItsResults(@TempDir Path directory) {
    String store = directory.resolve("store").toString();
    assertThat(CommandRun.of("bench", "lookup", store).err()).contains("is not a store");
    assertThat(CommandRun.of("bench", "store", store, "--clients", "100", "--renewals", "0").exit())
        .isZero();

    assertThat(CommandRun.of("bench", "lookup", store, "--runs", "1").out())
        .contains(
            "\"what\":\"mac\",\"results\":2,",
            "\"what\":\"match_digits\",\"results\":0,",
            "\"what\":\"relays\",\"results\":4,",
            "\"what\":\"export\",\"results\":200,");
  }
}
