package bindery.cli;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.argument.ProblemsException;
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

/** What a terminal gets of text that servers, files and certificates hold. */
final class VisibleWriterTest {
  private static final String HOSTILE = "a\nError: b\r\u001b[2J\u009b2J\u202e";
  private static final String SHOWN = "a\\nError: b\\r\\u001b[2J\\u009b2J\\u202e";

  private interface Body {
    void run(CommandLine at) throws Exception;
  }

  /** A command among the others. */
  @Command(name = "tell")
  private static final class Tell implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    private final Body body;

    private Tell(Body body) {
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
            .addSubcommand(new Tell(body))
            .setOut(new PrintWriter(out))
            .setErr(new PrintWriter(err))
            .execute(arguments);
    return new CommandRun(exit, out.toString(), err.toString());
  }

  @Test
  void lines_whateverTheyAreMadeOf_stayLines() {
    CommandRun run =
        run(
            at -> {
              at.getOut().println(HOSTILE);
              at.getOut().println((Object) HOSTILE);
              at.getOut().printf("%s is %d%n", HOSTILE, 7);
              at.getErr().println("Warning: " + HOSTILE);
            },
            "tell");
    assertThat(run.out()).isEqualTo(SHOWN + "\n" + SHOWN + "\n" + SHOWN + " is 7\n");
    assertThat(run.err()).isEqualTo("Warning: " + SHOWN + "\n");
  }

  @Test
  void table_whateverItsCellsHold_hasALineForEachRow() {
    CommandRun run =
        run(
            at -> {
              try (TableWriter table = new TableWriter(at.getOut(), List.of("NAME", "X"))) {
                table.row(List.of(HOSTILE, "x"));
                table.beneath(List.of(HOSTILE));
              }
            },
            "tell");
    assertThat(run.lines()).hasSize(3).contains(SHOWN + "  x", "    " + SHOWN);
  }

  @Test
  void text_thatIsBuffered_keepsItsLinesAndCommandsNothing() {
    assertThat(run(at -> at.getOut().print("a\nb\u001b[2J\u009b\n"), "tell").out())
        .isEqualTo("a\nb\\u001b[2J\\u009b\n");
  }

  @Test
  void failures_tellALineForEachProblem() {
    CommandRun failed =
        run(
            at -> {
              throw new CommandException(ExitCode.REFUSED, HOSTILE);
            },
            "tell");
    assertThat(failed.exit()).isEqualTo(5);
    assertThat(failed.err()).isEqualTo("Error: " + SHOWN + "\n");

    CommandRun several =
        run(
            at -> {
              throw new ProblemsException(at, List.of(HOSTILE, "c"));
            },
            "tell");
    assertThat(several.exit()).isEqualTo(2);
    assertThat(several.err()).startsWith("Error: " + SHOWN + "\nError: c\nUsage: bindery tell");
  }

  @Test
  void arguments_thatNobodyKnows_areShown() {
    assertThat(run(at -> {}, "tell", "--" + HOSTILE).err())
        .contains(SHOWN)
        .doesNotContain("\u001b", "\nError: b");
  }

  @Test
  void progress_hasItsOwnCodesAlone() {
    CommandRun run =
        run(
            at -> {
              try (ProgressLine line = new ProgressLine(at.getErr(), true, () -> "")) {
                line.tell(HOSTILE);
              }
            },
            "tell");
    assertThat(run.err()).isEqualTo("\r\u001b[K" + SHOWN + "\n\r\u001b[K");
  }
}
