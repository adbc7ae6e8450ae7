package bindery.pages;

import bindery.cli.Commands;
import bindery.cli.Invocation;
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
 * What the program prints of itself, so that its start script can without Java: for {@code bindery
 * query relay} in {@code FOLDER/query/relay}, {@code help} is what {@code --help} prints, {@code
 * version} what {@code --version} does, and {@code usage} what comes on standard error where
 * commands beneath it are left out; {@code -coloured} behind the name is for terminals.
 */
final class PrintedTexts {
  private static final int USAGE = 2;

  private final CommandLine root;
  private final String ending;

  private PrintedTexts(Ansi colours, String ending) {
    root = Commands.root(new Invocation(Map.of(), InputStream.nullInputStream(), false));
    root.setColorScheme(CommandLine.Help.defaultColorScheme(colours));
    this.ending = ending;
  }

  /**
   * Writes them all.
   *
   * @throws IOException if a file cannot be written, or a command says something unexpected
   */
  static void write(Path folder) throws IOException {
    for (PrintedTexts texts :
        List.of(new PrintedTexts(Ansi.OFF, ""), new PrintedTexts(Ansi.ON, "-coloured"))) {
      texts.write(texts.root, List.of(), folder);
      texts.write(folder, "version", 0, List.of("--version"));
    }
  }

  private void write(CommandLine command, List<String> words, Path folder) throws IOException {
    Files.createDirectories(folder);
    write(folder, "help", 0, with(words, "--help"));
    if (!command.getSubcommands().isEmpty()) {
      write(folder, "usage", USAGE, words);
    }
    for (Map.Entry<String, CommandLine> beneath : command.getSubcommands().entrySet()) {
      String name = beneath.getKey();
      write(beneath.getValue(), with(words, name), folder.resolve(name));
    }
  }

  private static List<String> with(List<String> words, String last) {
    List<String> all = new ArrayList<>(words);
    all.add(last);
    return all;
  }

  private void write(Path folder, String name, int exitCode, List<String> words)
      throws IOException {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    root.setOut(new PrintWriter(out, true)).setErr(new PrintWriter(err, true));
    int exit = root.execute(words.toArray(String[]::new));
    StringWriter expected = exitCode == 0 ? out : err;
    StringWriter other = exitCode == 0 ? err : out;
    if (exit != exitCode || expected.toString().isEmpty() || !other.toString().isEmpty()) {
      throw new IOException("bindery " + String.join(" ", words) + ": " + exit + ", " + out + err);
    }
    Files.writeString(folder.resolve(name + ending), expected.toString());
  }
}
