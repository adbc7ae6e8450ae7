package bindery.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/**
 * Checks that the table in docs/configure.md matches the declared options. Regenerate it with
 * {@code mvn test -pl server/node -am -Dtest=ConfigurePageTest -Dpages.write=true
 * -Dsurefire.failIfNoSpecifiedTests=false}.
 */
final class ConfigurePageTest {
  private static final Path PAGE = Checkout.file("docs", "configure.md");
  private static final String BEGIN = "| option | value | default | description |\n";

  private static String cell(String text) {
    return text.replace("|", "\\|");
  }

  // Omits the type's general example, because the next column has a value for this option.
  private static String syntax(Setting<?> setting) {
    return setting.type().expected().replaceAll(",? such as .*?(?=, or |$)", "");
  }

  private static String table() {
    StringBuilder table = new StringBuilder(BEGIN).append("|---|---|---|---|\n");
    for (Setting<?> setting : NodeSettings.all()) {
      String defaultCell =
          setting.defaultText() == null
              ? "none; e.g. `" + setting.example() + "`"
              : "`" + setting.defaultText() + "`";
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
    int begin = page.indexOf(BEGIN);
    int end = page.indexOf("\n\n", begin) + 1;
    assertThat(begin).as("docs/configure.md has no line " + BEGIN).isNotNegative();
    assertThat(end).as("docs/configure.md needs a blank line after its table").isPositive();
    String expected = page.substring(0, begin) + table() + page.substring(end);
    if (Boolean.getBoolean("pages.write")) {
      Files.writeString(PAGE, expected);
    }
    assertThat(page)
        .as("docs/configure.md is out of date; regenerate it with -Dpages.write=true")
        .isEqualTo(expected);
  }
}
