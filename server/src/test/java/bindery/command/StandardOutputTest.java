package bindery.command;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.cli.Commands;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Tests the exit code and error message when standard output cannot be written. */
final class StandardOutputTest {
  /** Prints a short text without flushing, like the tail of a long output. */
  @Command(name = "tell")
  static final class PrintCommand implements Runnable {
    @Spec private CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
      spec.commandLine().getOut().print("the end");
    }
  }

  private static CommandLine command(OutputStream target, StringWriter err) {
    CommandLine root =
        Commands.root(new Invocation(Map.of(), InputStream.nullInputStream(), false))
            .addSubcommand(new PrintCommand())
            .setErr(new PrintWriter(err, true));
    return CommandRunner.withOutput(new StandardOutput(target), root);
  }

  @Test
  void command_diskIsFull_fails() throws IOException {
    StringWriter err = new StringWriter();

    try (OutputStream full = new FileOutputStream("/dev/full")) {
      assertThat(command(full, err).execute("tell")).isEqualTo(1);
    }
    assertThat(err.toString())
        .startsWith("Error: cannot write to standard output: ")
        .hasLineCount(1);
  }

  @Test
  void command_brokenPipe_exits141Quietly() throws IOException {
    StringWriter err = new StringWriter();
    Pipe pipe = Pipe.open();
    pipe.source().close();

    try (OutputStream broken = Channels.newOutputStream(pipe.sink())) {
      assertThat(command(broken, err).execute("tell")).isEqualTo(141);
    }
    assertThat(err.toString()).isEmpty();
  }

  @Test
  void command_outputWritten_exits0() {
    StringWriter err = new StringWriter();

    assertThat(command(OutputStream.nullOutputStream(), err).execute("tell")).isZero();
    assertThat(err.toString()).isEmpty();
  }
}
