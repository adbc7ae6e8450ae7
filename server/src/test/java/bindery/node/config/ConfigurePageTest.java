package bindery.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/**
 * Checks that the table in docs/reference/configure.md matches the declared options. Regenerate it
 * with {@code mvn test -pl server -am -Dtest=ConfigurePageTest -Dpages.write=true
 * -Dsurefire.failIfNoSpecifiedTests=false}.
 */
final class ConfigurePageTest {
  private static final Path PAGE = Checkout.file("docs", "reference", "configure.md");
  private static final String BEGIN = "| option | value | default | description |\n";

  private static String replaceTable(String page, String header, String table) {
    int begin = page.indexOf(header);
    int end = page.indexOf("\n\n", begin) + 1;
    assertThat(begin).as("docs/reference/configure.md has no line " + header).isNotNegative();
    assertThat(end)
        .as("docs/reference/configure.md needs a blank line after its table")
        .isPositive();
    return page.substring(0, begin) + table + page.substring(end);
  }

  private static String cell(String text) {
    return text.replace("|", "\\|");
  }

  // Omits what the page says once above the table, and writes ranges as commands.md does.
  private static String syntax(Setting<?> setting) {
    return setting
        .type()
        .expected()
        .replaceAll(",? such as .*?(?=, or |$)", "")
        .replaceFirst("^1\\.\\.64 characters.*", "name")
        .replaceFirst("^a \\w+ from (\\S+) to (\\S+)", "$1..$2")
        .replaceFirst("^(a|one of) ", "");
  }

  private static String table() {
    StringBuilder table = new StringBuilder(BEGIN).append("|---|---|---|---|\n");
    for (Setting<?> setting : NodeSettings.all()) {
      String defaultCell =
          setting.defaultText() == null ? "none" : "`" + setting.defaultText() + "`";
      table.append(
          "| `%s` | %s | %s | %s |\n"
              .formatted(
                  setting.key(), cell(syntax(setting)), cell(defaultCell), cell(setting.help())));
    }
    return table.toString();
  }

  @Test
  void page_table_matchesTheDeclaredOptions() throws IOException {
    String page = Files.readString(PAGE);
    String expected = replaceTable(page, BEGIN, table());
    if (Boolean.getBoolean("pages.write")) {
      Files.writeString(PAGE, expected);
    }
    assertThat(page)
        .as("docs/reference/configure.md is out of date; regenerate it with -Dpages.write=true")
        .isEqualTo(expected);
  }
}
