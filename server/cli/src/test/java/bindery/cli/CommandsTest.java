package bindery.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class CommandsTest {
  @Test
  void root_help_listsExitCodesOnStandardOutput() {
    CommandRun run = CommandRun.of("--help");

    assertThat(run.exit()).isZero();
    assertThat(run.out()).contains("Usage: bindery").contains("7 unreachable");
    assertThat(run.err()).isEmpty();
  }

  @Test
  void root_version_isPrinted() {
    assertThat(CommandRun.of("--version").out()).startsWith("bindery ");
  }

  @Test
  void root_noCommand_isAUsageErrorWithAnExample() {
    CommandRun run = CommandRun.of();

    assertThat(run.exit()).isEqualTo(2);
    assertThat(run.out()).isEmpty();
    assertThat(run.err()).contains("no command given").contains("bindery status");
  }

  @Test
  void root_unknownOption_isAUsageErrorWithoutAStackTrace() {
    CommandRun run = CommandRun.with(Map.of(), "", "--nonsense");

    assertThat(run.exit()).isEqualTo(2);
    assertThat(run.err()).contains("--nonsense").doesNotContain("\tat ");
  }

  @Test
  void server_invalidHost_isUsageErrorInEveryCommand() {
    for (String command : List.of("status", "query link ::1", "link list")) {
      assertThat(CommandRun.of((command + " --server my_node").split(" ")).err())
          .contains("\"my_node\" is not a valid host: underscores are not allowed in host names");
      CommandRun bare = CommandRun.of((command + " --server ::1:5471").split(" "));
      assertThat(bare.err()).contains("write [::1]:5471");
      assertThat(bare.exit()).isEqualTo(2);
    }
  }

  @Test
  void help_asAWord_printsTheSameAsTheOption() {
    for (String command : List.of("", "status", "source", "source remove", "node")) {
      CommandRun option = CommandRun.of((command + " --help").strip().split(" "));
      assertThat(CommandRun.of(("help " + command).strip().split(" "))).isEqualTo(option);
    }
    assertThat(CommandRun.of("source", "help", "remove", "kea1", "--yes"))
        .isEqualTo(CommandRun.of("source", "remove", "--help"));
  }

  @Test
  void help_unknownCommand_isAUsageErrorWithASuggestion() {
    CommandRun run = CommandRun.of("help", "staus");

    assertThat(run.exit()).isEqualTo(2);
    assertThat(run.err()).contains("'staus'", "bindery status");
  }

  @Test
  void options_beforeTheirCommand_areShownInTheRightOrder() {
    Map.of(
            "--server n1 status", "bindery status --server n1",
            "--server=n1 -o json source list", "bindery source list --server=n1 -o json",
            "source --server n1 list -o json", "bindery source list --server n1 -o json",
            "--server status health", "bindery health --server status",
            "--ca a;b status", "bindery status --ca 'a;b'")
        .forEach(
            (typed, corrected) -> {
              CommandRun run = CommandRun.of(typed.split(" "));
              assertThat(run.exit()).as(typed).isEqualTo(2);
              assertThat(run.err()).contains("Did you mean: " + corrected + "?");
            });
    assertThat(CommandRun.of("--nonsense", "status").err()).doesNotContain("status --nonsense");
  }

  @Test
  void root_synonymOfACommand_suggestsThatCommand() {
    assertThat(CommandRun.of("backup").err()).contains("Did you mean: bindery snapshot save FILE?");
    assertThat(CommandRun.of("restore", "x").err()).contains("bindery snapshot restore");
  }

  @Test
  void logFormat_unknownOrWithoutFollow_isAUsageError() {
    CommandRun unknown =
        CommandRun.with(Map.of("BINDERY_LOG_FORMAT", "xml"), "", "feed", "dhcpd", "x", "--follow");

    assertThat(unknown.exit()).isEqualTo(2);
    assertThat(unknown.err()).contains("--log-format", "xml");
    assertThat(CommandRun.of("feed", "dhcpd", "x", "--log-format=json").err())
        .contains("--log-format requires --follow");
  }
}
