package bindery.cli.feed;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.cli.CommandRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code --check} of the Kea feeders, and how {@code kea-csv} chooses its file. */
final class FeedCheckTest {
  private final Path directory;
  private final Path config;

  FeedCheckTest(@TempDir Path directory) throws IOException {
    this.directory = directory;
    config =
        Files.writeString(
            directory.resolve("kea.conf"),
            "{ \"Dhcp6\": { \"cache-max-age\": 0, \"lease-database\": { \"name\": \"own.csv\" } } }");
  }

  private CommandRun feed(String arguments) {
    return CommandRun.with(
        Map.of("BINDERY_KEA_CONFIG", config.toString(), "KEA_DHCP_DATA_DIR", directory.toString()),
        "",
        ("feed " + arguments).split(" ", -1));
  }

  @Test
  void check_printsFindingsAndExitsWith3() {
    CommandRun run = feed("kea-ha --check");

    assertThat(run.exit()).isEqualTo(3);
    assertThat(run.out())
        .contains("ha-hook: ", "\n    Set \"store-extended-info\": true\n", "fails 3 checks");
    assertThat(run.out()).contains("Then restart or reload Kea");
    assertThat(run.err()).contains("Checked the file " + config + ", not the running server");
    assertThat(feed("kea-csv other.csv --check").out())
        .contains("own.csv, but the feeder reads other.csv");
  }

  @Test
  void accept_takesOnlyKnownNames() {
    assertThat(feed("kea-csv --check --accept store-extended-info").exit()).isZero();
    assertThat(feed("kea-ha --check --accept store-extended-info,ha-hook,lease-commands").exit())
        .isZero();

    CommandRun run = feed("kea-csv --check --accept cache");
    assertThat(run.exit()).isEqualTo(2);
    assertThat(run.err()).contains("unknown check \"cache\"", "lease-cache");
  }

  @Test
  void importWithoutFile_usesTheConfiguredOneAndNeverGuesses() throws IOException {
    assertThat(feed("kea-csv").err()).contains(directory.resolve("own.csv").toString());

    Files.delete(config);
    CommandRun run = feed("kea-csv");
    assertThat(run.exit()).isEqualTo(1);
    assertThat(run.err()).contains("cannot find Kea's lease file", "no such file");
  }

  @Test
  void withoutCheck_theInputIsRequired() {
    assertThat(CommandRun.of("feed", "kea-csv").exit()).isEqualTo(2);
    assertThat(feed("kea-ha").err()).contains("--kea=URL");
  }
}
