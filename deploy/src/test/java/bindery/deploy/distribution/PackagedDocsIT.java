package bindery.deploy.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.PackagedProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the packaged documentation has no broken links and mentions nothing that exists only
 * in the source tree.
 */
@Tag("main-path")
final class PackagedDocsIT {
  private static final Pattern LINK = Pattern.compile("]\\((?!https?:)([^)#\\s]+)(?:#[^)]*)?\\)");

  /** Matches directories, tools and tests of the source tree. The package has one Maven project. */
  private static final Pattern SOURCE_TREE_REFERENCE =
      Pattern.compile(
          "\\bdeploy/|\\bsrc/|\\bmvn (?!-q -f examples/java )|<!-- /?sources|\\b[A-Z]\\w*[a-z](?:Test|IT)\\b");

  @TempDir private static Path directory = Path.of("");

  private static Path home;

  @BeforeAll
  static void unpack() throws Exception {
    home = PackagedProgram.unpack(directory).home();
  }

  private static List<Path> markdownFiles() throws IOException {
    try (Stream<Path> files = Files.walk(home)) {
      return files.filter(file -> file.toString().endsWith(".md")).toList();
    }
  }

  @Test
  void links_pointToPackagedFiles() throws IOException {
    List<String> broken = new ArrayList<>();
    int links = 0;
    for (Path document : markdownFiles()) {
      for (MatchResult link : LINK.matcher(Files.readString(document)).results().toList()) {
        links++;
        if (!Files.exists(document.resolveSibling(link.group(1)))) {
          broken.add(home.relativize(document) + " -> " + link.group(1));
        }
      }
    }
    assertThat(links).isGreaterThan(50);
    assertThat(broken).isEmpty();
  }

  @Test
  void text_doesNotMentionSourceTree() throws IOException {
    List<String> references = new ArrayList<>();
    for (Path document : markdownFiles()) {
      for (String line : Files.readAllLines(document)) {
        if (SOURCE_TREE_REFERENCE.matcher(line).find()) {
          references.add(home.relativize(document) + ": " + line);
        }
      }
    }
    assertThat(references).isEmpty();
  }
}
