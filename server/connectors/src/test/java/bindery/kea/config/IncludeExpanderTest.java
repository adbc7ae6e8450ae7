package bindery.kea.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.kea.syntax.KeaFormatException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests include directives in Kea configuration files. */
final class IncludeExpanderTest {
  private static final String TOP =
      "{ \"Dhcp6\": { \"subnet6\": [ <?include \"sub/all.inc\"?> ] } }";

  private final Path directory;
  private final Path top;

  IncludeExpanderTest(@TempDir Path directory) throws IOException {
    this.directory = directory;
    top = writeFile("kea-dhcp6.conf", TOP);
  }

  private Path writeFile(String name, String text) throws IOException {
    Path file = directory.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.writeString(file, text);
  }

  private static String subnet(int id) {
    return "{ \"id\": " + id + ", \"subnet\": \"2001:db8:" + id + "::/64\" }";
  }

  @Test
  void read_nestedIncludes_resolveAgainstIncludingFile() throws Exception {
    writeFile("sub/all.inc", "// no <?include \"x\"?>\n<?include \"1.inc\"?>,\n" + subnet(2));
    writeFile("sub/1.inc", subnet(1));

    assertThat(KeaConfigReader.read(top, "kea").links())
        .extracting(KeaLink::name)
        .containsExactly("kea/1", "kea/2");
  }

  @Test
  void read_directiveInStringOrComment_isIgnored() throws Exception {
    writeFile(
        "kea-dhcp6.conf",
        "/* <?include \"a\"?> */ # <?include \"b\"?>\n{ \"Dhcp6\": { \"comment\":"
            + " \"\\\" <?include 'c'?>\", \"subnet6\": [ "
            + subnet(1)
            + " ] } }");

    assertThat(KeaConfigReader.read(top, "kea").links()).hasSize(1);
  }

  @Test
  void read_errorInIncludedFile_reportsItsLine() throws Exception {
    writeFile("sub/all.inc", subnet(1) + ",\n" + subnet(2) + "\n" + subnet(3));

    assertThatThrownBy(() -> KeaConfigReader.read(top, "kea"))
        .isInstanceOf(KeaFormatException.class)
        .hasMessageStartingWith(directory + "/sub/all.inc:3: not JSON");
  }

  @Test
  void read_errorAfterInclude_reportsLineOfIncludingFile() throws Exception {
    writeFile("sub/all.inc", subnet(1) + "\n\n\n");
    writeFile("kea-dhcp6.conf", TOP.replace(" ] }", "\n x ] }"));

    assertThatThrownBy(() -> KeaConfigReader.read(top, "kea"))
        .hasMessageStartingWith(top + ":2: not JSON");
  }

  @Test
  void read_missingInclude_reportsIncludingFile() {
    assertThatThrownBy(() -> KeaConfigReader.read(top, "kea"))
        .isInstanceOf(KeaFormatException.class)
        .hasMessageContaining(top + ":1: <?include \"sub/all.inc\"?>: no such file " + directory)
        .hasMessageContaining("relative paths are resolved against the directory of " + top);
  }

  @Test
  void read_includeCycle_isReported() throws Exception {
    writeFile("sub/all.inc", "\n<?include \"../kea-dhcp6.conf\"?>");

    assertThatThrownBy(() -> KeaConfigReader.read(top, "kea"))
        .isInstanceOf(KeaFormatException.class)
        .hasMessageContaining(
            "all.inc:2: <?include \"../kea-dhcp6.conf\"?>: the file includes itself");
  }

  @Test
  void read_tooDeep_isRefused() throws Exception {
    for (int i = 0; i < 12; i++) {
      writeFile("sub/" + i, "<?include \"" + (i + 1) + "\"?>");
    }
    writeFile("sub/all.inc", "<?include \"0\"?>");

    assertThatThrownBy(() -> KeaConfigReader.read(top, "kea")).hasMessageContaining("at most 10");
  }

  @Test
  void readIfChanged_includedFileChanges_readsAgain() throws Exception {
    KeaConfigFile file = new KeaConfigFile(top, () -> 0);
    assertThat(file.readIfChanged()).isEmpty();
    assertThat(file.error()).isPresent();
    writeFile("sub/all.inc", subnet(1));

    assertThat(file.readIfChanged()).isPresent();
    assertThat(file.readIfChanged()).isEmpty();
    writeFile("sub/all.inc", subnet(1) + " // no line end");
    assertThat(file.readIfChanged()).isPresent();
  }
}
