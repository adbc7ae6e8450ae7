package bindery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that all setups have the binding variables that KeaVariablesIT tests with a real Kea. */
final class KeaGuideTest {
  private static final Pattern VARIABLES =
      Pattern.compile("(?s)\"binding-variables\": \\[.*?] } }");

  private static String variablesOf(String page, String heading) throws IOException {
    String text = Files.readString(Checkout.file("docs", page));
    String section = text.split("## " + heading + "\n", -1)[1].split("\n##", -1)[0];
    List<String> found = VARIABLES.matcher(section).results().map(each -> each.group()).toList();
    assertThat(found).as(heading).hasSize(1);
    return found.get(0);
  }

  @Test
  void setups_forKea3_haveTheSameVariables() throws IOException {
    String first = variablesOf("kea.md", "Feed from the lease file");

    assertThat(variablesOf("kea.md", "Feed from one server with hooks"))
        .isEqualToIgnoringWhitespace(first);
    assertThat(variablesOf("kea.md", "Feed from a pair")).isEqualToIgnoringWhitespace(first);
    assertThat(variablesOf("pilot.md", "1. Configure Kea")).isEqualToIgnoringWhitespace(first);
  }
}
