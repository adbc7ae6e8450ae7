package bindery.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.cli.CommandRun;
import bindery.cli.StubApiNode;
import bindery.v1.SetSettingsRequest;
import bindery.v1.StatusResponse;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SettingsSetCommandTest {
  @Test
  void set_someSettings_sendsOnlyThose() throws IOException {
    try (StubApiNode node = StubApiNode.start()) {
      CommandRun run =
          CommandRun.of(
              "settings",
              "set",
              "--sweep-limit",
              "2.5%",
              "--retain-ended",
              "7d",
              "--retain-history",
              "90d",
              "--server",
              node.address());

      assertThat(run.exit()).as(run.err()).isZero();
      assertThat(run.err()).contains("settings changed at revision 100");
      assertThat(node.settings)
          .containsExactly(
              SetSettingsRequest.newBuilder()
                  .setSweepLimitPermille(25)
                  .setRetainEndedSeconds(604_800)
                  .setRetainHistorySeconds(7_776_000)
                  .build());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"--retain-history=6m", "--retain-ended=6m"})
  void set_shorterRetentionOnNodeThatCannotCount_stillAsks(String option) throws IOException {
    try (StubApiNode node = StubApiNode.start()) {
      node.setStatus(
          StatusResponse.newBuilder()
              .putSettings("retain-ended", "24h")
              .putSettings("retain-history", "24h")
              .build());

      CommandRun run =
          CommandRun.answering("\n", "settings", "set", option, "--server", node.address());

      assertThat(run.err())
          .contains("from 1 day to 6 minutes", "deletes all older history", "[y/N]");
      assertThat(node.settings).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "set",
        "set --sweep-limit 10",
        "set --sweep-limit 1e1%",
        "set --retain-ended 1500ms",
        ""
      })
  void set_missingOrInvalidValue_isUsageError(String arguments) {
    CommandRun run = CommandRun.of(("settings " + arguments).strip().split(" "));

    assertThat(run.exit()).isEqualTo(2);
    assertThat(run.err()).startsWith("Error: ");
  }

  @Test
  void set_outputInAPipe_showsTheLossAndCanBeCancelled() throws IOException {
    try (StubApiNode node = StubApiNode.start()) {
      node.setStatus(StatusResponse.newBuilder().putSettings("retain-history", "24h").build());
      String server = "--server=" + node.address();

      CommandRun run = CommandRun.piped("settings", "set", "--retain-history=6m", server);

      assertThat(run.err())
          .contains("from 1 day to 6 minutes", "Continuing in 10 s")
          .doesNotContain("[y/N]");
      assertThat(node.settings).isEmpty();

      for (CommandRun withoutWait :
          List.of(
              CommandRun.piped("settings", "set", "--retain-history=6m", "--yes", server),
              CommandRun.piped("settings", "set", "--retain-history=6mo", server),
              CommandRun.of("settings", "set", "--retain-history=6m", server))) {
        assertThat(withoutWait.err()).isEqualTo("settings changed at revision 100\n");
      }
    }
  }
}
