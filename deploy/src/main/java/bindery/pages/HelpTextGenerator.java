package bindery.pages;

import bindery.cli.Commands;
import bindery.command.Invocation;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;

/**
 * Writes each command's help, version and usage output to files, so that the launcher can print
 * them without starting Java.
 *
 * <p>The directory {@code query/relay} belongs to {@code bindery query relay}. {@code help} and
 * {@code version} hold the output of those options, and {@code usage} the standard error for a
 * missing subcommand. The suffix {@code -coloured} marks the variant for terminals.
 */
final class HelpTextGenerator {
  private static final int USAGE_EXIT_CODE = 2;

  private final CommandLine root;
  private final String suffix;

  private HelpTextGenerator(Ansi colours, String suffix) {
    root = Commands.root(new Invocation(Map.of(), InputStream.nullInputStream(), false));
    root.setColorScheme(CommandLine.Help.defaultColorScheme(colours));
    this.suffix = suffix;
  }

  /**
   * Writes all files.
   *
   * @throws IOException if writing fails, or a command's output is unexpected
   */
  static void write(Path directory) throws IOException {
    for (HelpTextGenerator texts :
        List.of(new HelpTextGenerator(Ansi.OFF, ""), new HelpTextGenerator(Ansi.ON, "-coloured"))) {
      texts.write(texts.root, List.of(), directory);
      texts.write(directory, "version", 0, List.of("--version"));
    }
  }

  private void write(CommandLine command, List<String> arguments, Path directory)
      throws IOException {
    Files.createDirectories(directory);
    write(directory, "help", 0, append(arguments, "--help"));
    if (!command.getSubcommands().isEmpty()) {
      write(directory, "usage", USAGE_EXIT_CODE, arguments);
    }
    for (Map.Entry<String, CommandLine> subcommand : command.getSubcommands().entrySet()) {
      String name = subcommand.getKey();
      write(subcommand.getValue(), append(arguments, name), directory.resolve(name));
    }
  }

  private static List<String> append(List<String> arguments, String last) {
    List<String> all = new ArrayList<>(arguments);
    all.add(last);
    return all;
  }

  private void write(Path directory, String name, int exitCode, List<String> arguments)
      throws IOException {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    root.setOut(new PrintWriter(out, true)).setErr(new PrintWriter(err, true));
    int exit = root.execute(arguments.toArray(String[]::new));
    StringWriter expected = exitCode == 0 ? out : err;
    StringWriter other = exitCode == 0 ? err : out;
    if (exit != exitCode || expected.toString().isEmpty() || !other.toString().isEmpty()) {
      throw new IOException(
          "unexpected result from bindery "
              + String.join(" ", arguments)
              + ": exit code "
              + exit
              + ", output: "
              + out
              + err);
    }
    Files.writeString(directory.resolve(name + suffix), expected.toString());
  }
}
