package bindery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Enforces the repository's conventions for class names, package comments, tests, open-work markers
 * and documentation links.
 */
final class SourceConventionsTest {
  private static final Path ROOT = Checkout.file();
  private static final Pattern LINK = Pattern.compile("\\]\\(([^)#:]*)(?:#([^)]+))?\\)");
  // Split, so that this file does not match itself.
  private static final Pattern OPEN_WORK_MARKER =
      Pattern.compile("\\b(TO" + "DO|FIX" + "ME|X" + "XX)\\b");

  private static List<Path> files(String suffix) {
    List<Path> found = new ArrayList<>();
    for (String module : List.of("proto", "store", "server", "deploy", "docs")) {
      try (Stream<Path> walk = Files.walk(ROOT.resolve(module))) {
        walk.filter(path -> path.toString().endsWith(suffix))
            .filter(path -> !path.toString().contains("/target/"))
            .forEach(found::add);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return found;
  }

  private static String read(Path file) {
    try {
      return Files.readString(file, StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void sources_haveNoOpenWorkMarkers() {
    for (String suffix : List.of(".java", ".proto", ".md", ".py", ".sh")) {
      assertThat(files(suffix).stream().filter(f -> OPEN_WORK_MARKER.matcher(read(f)).find()))
          .isEmpty();
    }
  }

  @Test
  void mainSources_mapNoFileIntoMemory() {
    assertThat(
            files(".java").stream()
                .filter(f -> f.toString().contains("/src/main/"))
                .filter(f -> read(f).contains("MapMode")))
        .as("a page fault on a stalled disk stops the whole JVM at its next safepoint")
        .isEmpty();
  }

  @Test
  void classNames_haveNoVagueSuffix() {
    Pattern vague = Pattern.compile(".*(Util|Utils|Helper|Manager|Impl|Common)\\.java");
    assertThat(files(".java").stream().filter(f -> vague.matcher(f.toString()).matches()))
        .isEmpty();
  }

  @Test
  void mainPackages_havePackageInfo() {
    assertThat(
            files(".java").stream()
                .filter(f -> f.toString().contains("/src/main/"))
                .filter(f -> f.toString().contains("/java/bindery/"))
                .map(f -> f.resolveSibling("package-info.java"))
                .distinct()
                .filter(f -> !Files.exists(f)))
        .isEmpty();
  }

  @Test
  void tests_neitherSleepNorAreDisabled() {
    Pattern banned = Pattern.compile("Thread\\.sl" + "eep\\(|@Dis" + "abled");
    assertThat(
            files(".java").stream()
                .filter(f -> f.toString().contains("/src/test/"))
                .filter(f -> banned.matcher(read(f)).find()))
        .isEmpty();
  }

  @Test
  void documentationLinks_resolve() {
    List<Path> pages = new ArrayList<>(files(".md"));
    for (String page : List.of("README.md", "ARCHITECTURE.md", "CHANGELOG.md", "CONTRIBUTING.md")) {
      pages.add(ROOT.resolve(page));
    }
    List<String> dead = new ArrayList<>();
    for (Path page : pages) {
      Matcher matcher = LINK.matcher(read(page));
      while (matcher.find()) {
        Path target = matcher.group(1).isEmpty() ? page : page.resolveSibling(matcher.group(1));
        String anchor = matcher.group(2);
        if (!Files.exists(target) || (anchor != null && !anchors(target).contains(anchor))) {
          dead.add(page + " -> " + matcher.group());
        }
      }
    }
    assertThat(dead).isEmpty();
  }

  /** Returns the anchors that GitHub derives from a page's headings. */
  private static List<String> anchors(Path page) {
    return read(page)
        .lines()
        .filter(line -> line.matches("#+ .*"))
        .map(line -> line.replaceFirst("#+ ", "").toLowerCase(Locale.ROOT))
        .map(heading -> heading.replaceAll("[^a-z0-9 _-]", "").replace(' ', '-'))
        .toList();
  }
}
