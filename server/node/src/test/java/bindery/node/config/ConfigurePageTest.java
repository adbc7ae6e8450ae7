package bindery.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/**
 * Checks that the table in docs/configure.md matches the declared options. Regenerate it with
 * {@code mvn test -pl server -am -Dtest=ConfigurePageTest -Dpages.write=true
 * -Dsurefire.failIfNoSpecifiedTests=false}.
 */
final class ConfigurePageTest {
  private static final Path PAGE = Checkout.file("docs", "configure.md");
  private static final String BEGIN = "| option | value | default | what it is |\n";

  private static String cell(String text) {
    return text.replace("|", "\\|");
  }

  private static String table() {
    StringBuilder table = new StringBuilder(BEGIN).append("|---|---|---|---|\n");
    for (Setting<?> setting : NodeSettings.ALL) {
      String defaultCell =
          setting.defaultText() == null
              ? "none; e.g. `" + setting.example() + "`"
              : "`" + setting.defaultText() + "`";
      table.append(
          "| `%s` | %s | %s | %s |\n"
              .formatted(
                  setting.key(),
                  cell(setting.type().expected()),
                  cell(defaultCell),
                  cell(setting.help())));
    }
    return table.toString();
  }

  @Test
  void page_table_matchesTheDeclaredOptions() throws IOException {
    String page = Files.readString(PAGE);
    int begin = page.indexOf(BEGIN);
    int end = page.indexOf("\n\n", begin) + 1;
    assertThat(begin).as("docs/configure.md has no line " + BEGIN).isNotNegative();
    assertThat(end).as("docs/configure.md ends with its table").isPositive();
    String expected = page.substring(0, begin) + table() + page.substring(end);
    if (Boolean.getBoolean("pages.write")) {
      Files.writeString(PAGE, expected);
    }
    assertThat(page).as("docs/configure.md; write it anew as this test says").isEqualTo(expected);
  }
}
