package bindery.bench;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.cli.CommandRun;
import bindery.cli.Commands;
import bindery.command.Invocation;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

final class QueryBenchTest {
  // A failure on a worker thread is reported like one on the main thread.
  @Test
  void relays_serverUnreachable_reportsCause() {
    StringWriter err = new StringWriter();
    CommandLine root =
        Commands.root(new Invocation(Map.of(), InputStream.nullInputStream(), false));
    root.setErr(new PrintWriter(err));

    int exit =
        root.execute(
            "bench", "query", "--by", "relays", "--connections", "2", "--server", "127.0.0.1:1");

    assertThat(exit).isEqualTo(1);
    assertThat(err.toString())
        .startsWith("Error: Connection refused")
        .doesNotContain("internal error");
  }

  @Test
  void relays_withoutConnections_isAUsageError() {
    CommandRun run = CommandRun.of("bench", "query", "--by", "relays", "--connections", "0");

    assertThat(run.exit()).isEqualTo(2);
    assertThat(run.err()).contains("--connections 0 (expected 1..10000)");
  }
}
