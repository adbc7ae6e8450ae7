package bindery.command;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.cli.CommandRun;
import bindery.cli.Commands;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Tests that control characters in untrusted text are escaped in all command output. */
final class EscapingWriterTest {
  private static final String HOSTILE = "a\nError: b\r\u001b[2J\u009b2J\u202e";
  private static final String ESCAPED = "a\\nError: b\\r\\u001b[2J\\u009b2J\\u202e";

  private interface Body {
    void run(CommandLine command) throws Exception;
  }

  /** A subcommand that runs the test's code. */
  @Command(name = "tell")
  private static final class ScriptedCommand implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    private final Body body;

    private ScriptedCommand(Body body) {
      this.body = body;
    }

    @Override
    public Integer call() throws Exception {
      body.run(spec.commandLine());
      return 0;
    }
  }

  private static CommandRun run(Body body, String... arguments) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int exit =
        Commands.root(new Invocation(Map.of(), InputStream.nullInputStream(), false))
            .addSubcommand(new ScriptedCommand(body))
            .setOut(new PrintWriter(out))
            .setErr(new PrintWriter(err))
            .execute(arguments);
    return new CommandRun(exit, out.toString(), err.toString());
  }

  @Test
  void println_controlCharacters_stayOnOneLine() {
    CommandRun run =
        run(
            command -> {
              command.getOut().println(HOSTILE);
              command.getOut().println((Object) HOSTILE);
              command.getOut().printf("%s is %d%n", HOSTILE, 7);
              command.getErr().println("Warning: " + HOSTILE);
            },
            "tell");
    assertThat(run.out()).isEqualTo(ESCAPED + "\n" + ESCAPED + "\n" + ESCAPED + " is 7\n");
    assertThat(run.err()).isEqualTo("Warning: " + ESCAPED + "\n");
  }

  @Test
  void table_controlCharactersInCells_keepsLinePerRow() {
    CommandRun run =
        run(
            command -> {
              try (TableWriter table = new TableWriter(command.getOut(), List.of("NAME", "X"))) {
                table.row(List.of(HOSTILE, "x"));
                table.detail(List.of(HOSTILE));
              }
            },
            "tell");
    assertThat(run.lines()).hasSize(3).contains(ESCAPED + "  x", "    " + ESCAPED);
  }

  @Test
  void print_bufferedText_keepsNewlinesAndEscapesControls() {
    assertThat(run(command -> command.getOut().print("a\nb\u001b[2J\u009b\n"), "tell").out())
        .isEqualTo("a\nb\\u001b[2J\\u009b\n");
  }

  @Test
  void failure_anyProblems_printsLinePerProblem() {
    CommandRun failed =
        run(
            command -> {
              throw new CommandException(ExitCode.REFUSED, HOSTILE);
            },
            "tell");
    assertThat(failed.exit()).isEqualTo(5);
    assertThat(failed.err()).isEqualTo("Error: " + ESCAPED + "\n");

    CommandRun several =
        run(
            command -> {
              throw new InvalidOptionsException(command, List.of(HOSTILE, "c"));
            },
            "tell");
    assertThat(several.exit()).isEqualTo(2);
    assertThat(several.err()).startsWith("Error: " + ESCAPED + "\nError: c\nUsage: bindery tell");
  }

  @Test
  void arguments_unknown_areEscaped() {
    assertThat(run(command -> {}, "tell", "--" + HOSTILE).err())
        .contains(ESCAPED)
        .doesNotContain("\u001b", "\nError: b");
  }

  @Test
  void progress_hostileText_emitsOnlyOwnControlCodes() {
    CommandRun run =
        run(
            command -> {
              try (ProgressLine line = new ProgressLine(command.getErr(), true, () -> "")) {
                line.printAbove(HOSTILE);
              }
            },
            "tell");
    assertThat(run.err()).isEqualTo("\r\u001b[K" + ESCAPED + "\n\r\u001b[K");
  }
}
