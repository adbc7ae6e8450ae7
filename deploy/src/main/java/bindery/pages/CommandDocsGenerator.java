package bindery.pages;

import bindery.cli.Commands;
import bindery.command.Invocation;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.codegen.docgen.manpage.ManPageGenerator;

/**
 * Generates the package's bash completion, manual pages and documentation at build time. The output
 * matches {@code --help} and does not depend on the build environment.
 *
 * <p>In the output directory it writes {@code completion/bindery}, {@code man/*.adoc} for
 * Asciidoctor, {@code texts} ({@link HelpTextGenerator}) and {@code markdown} ({@link
 * MarkdownPackager}).
 */
public final class CommandDocsGenerator {
  private CommandDocsGenerator() {}

  /**
   * Generates all files.
   *
   * @param arguments the output directory and the source root
   */
  public static void main(String[] arguments) throws IOException {
    Path directory = Path.of(arguments[0]);
    HelpTextGenerator.write(directory.resolve("texts"));
    MarkdownPackager.write(Path.of(arguments[1]), directory.resolve("markdown"));
    CommandLine root =
        Commands.root(new Invocation(Map.of(), InputStream.nullInputStream(), false));
    Path completion = Files.createDirectories(directory.resolve("completion"));
    Files.writeString(completion.resolve("bindery"), AutoComplete.bash("bindery", root));
    addHeadings(root);
    Path pages = Files.createDirectories(directory.resolve("man"));
    int exit =
        ManPageGenerator.generateManPage(
            pages.toFile(), null, new boolean[0], true, root.getCommandSpec());
    if (exit != 0) {
      throw new IOException("cannot generate the manual pages: exit code " + exit);
    }
  }

  /** A manual page needs section headings where the help has blank lines. */
  private static void addHeadings(CommandLine command) {
    UsageMessageSpec help = command.getCommandSpec().usageMessage();
    if (help.footer().length > 0) {
      help.footerHeading("Notes");
      String lines =
          Arrays.stream(help.footer())
              .dropWhile(String::isEmpty)
              .collect(Collectors.joining(" +%n")); // an Asciidoctor line break
      help.footer(lines);
    }
    help.exitCodeListHeading("Exit status");
    command.getSubcommands().values().forEach(CommandDocsGenerator::addHeadings);
  }
}
