package bindery.node;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.cli.Commands;
import bindery.cli.Invocation;
import java.io.InputStream;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Which commands are made for a run of the program. */
final class MainTest {
  private static final Set<String> ALL =
      Commands.root(new Invocation(Map.of(), InputStream.nullInputStream(), false))
          .getSubcommands()
          .keySet();

  private static Set<String> made(String named) {
    return Commands.forName(
            new Invocation(Map.of(), InputStream.nullInputStream(), false), named, () -> {})
        .getSubcommands()
        .keySet();
  }

  @Test
  void root_eachCommand_isMadeAlone() {
    assertThat(ALL)
        .hasSizeGreaterThan(15)
        .allSatisfy(name -> assertThat(made(name)).containsExactly(name));
  }

  @Test
  void root_helpOrANameThatIsNone_hasAll() {
    assertThat(made("")).isEqualTo(ALL);
    assertThat(made("--help")).isEqualTo(ALL);
    assertThat(made("staus")).isEqualTo(ALL);
  }

  @Test
  void root_version_needsNone() {
    assertThat(made("--version")).isEmpty();
  }
}
