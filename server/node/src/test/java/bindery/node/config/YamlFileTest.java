package bindery.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the values, lines and limits of a YAML file, mainly with aliases. */
final class YamlFileTest {
  @TempDir private Path directory = Path.of("");

  private Path file(String text) throws IOException {
    return Files.writeString(directory.resolve("a.yaml"), text);
  }

  private String json(String text) throws IOException, ConfigException {
    return YamlFile.read(file(text)).root().toString().replace('"', '\'');
  }

  @Test
  void load_aliasOfAName_usesTheValue() throws Exception {
    Path file = file("node: &east n1\ncluster: *east\n");

    assertThat(NodeConfig.load(Map.of(), Map.of(), file).identity().cluster()).isEqualTo("n1");
  }

  @Test
  void read_listSharedByManyEntries_isRepeated() throws Exception {
    assertThat(json("- &id001 [47]\n" + "- *id001\n".repeat(500)))
        .isEqualTo("[[47]" + ",[47]".repeat(500) + "]");
  }

  @Test
  void read_mergeKeys_preferOwnKeysAndThenTheFirstMapping() throws Exception {
    assertThat(json("- &a {x: 1, y: 1}\n- &b {x: 2, z: 2}\n- {y: 3, <<: [*a, *b]}\n"))
        .endsWith(",{'y':3,'x':1,'z':2}]");
  }

  @Test
  void read_scalars_haveTheSameTypesAsInJackson() throws Exception {
    String text =
        "[47, '47', 010, 0x2f, 1_000, 1.10, yes, Off, n, ~, 20:10, 2027-01-01, !!str 5, !x y,"
            + " !!python/unicode z, 00030001020000000009]";

    assertThat(YamlFile.read(file(text)).root()).isEqualTo(new YAMLMapper().readTree(text));
  }

  @Test
  void read_emojiAtTheEndOfTheLibrarysBuffer_isRead() throws Exception {
    for (int length = 1018; length < 1028; length++) {
      assertThat(json("#" + "-".repeat(length) + "\uD83D\uDE00\na: b\n")).isEqualTo("{'a':'b'}");
    }
  }

  @Test
  void read_wrongAliasOrKey_namesTheLine() {
    assertThatThrownBy(() -> json("a: 1\nb: *c\n"))
        .hasMessageContainingAll("a.yaml, line 2 column 4", "undefined alias c");
    assertThatThrownBy(() -> json("a: 1\nb: {<<: 5}")).hasMessageContainingAll("line 2", "mapping");
    assertThatThrownBy(() -> json("a: 1\n[b]: 2\n")).hasMessageContainingAll("line 2", "a key");
    assertThatThrownBy(() -> json("a: &a {x: 1}\nb: {<<: *a, y: 1, y: 2}\n"))
        .hasMessageContainingAll("line 2", "Duplicate field 'y'");
  }

  @Test
  @Timeout(value = 10, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void read_mappingMergedIntoItself_isRejected() {
    assertThatThrownBy(() -> json("a: &a\n  x: 1\n  <<: *a\n"))
        .hasMessageContainingAll("line 1", "its own anchor");
  }

  @Test
  void read_beyondALimit_namesIt() {
    String large = "a: &a " + "x".repeat(10_000) + "\nb: [" + "*a,".repeat(110) + "]";

    assertThatThrownBy(() -> json(large)).hasMessageContaining("aliases is larger than 1 MiB");
    assertThatThrownBy(() -> json("#".repeat((1 << 20) + 1))).hasMessageContaining("1 MiB");
    assertThatThrownBy(() -> json("[".repeat(60) + "]".repeat(60))).hasMessageContaining("50");
    assertThatThrownBy(() -> json("a: &a [*a]")).hasMessageContaining("50 levels");
    assertThatThrownBy(() -> json("- &a []\n" + "- *a\n".repeat(20_001)))
        .hasMessageContaining("20000");
  }
}
