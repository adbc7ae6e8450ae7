package bindery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Enforces the repository's conventions for class names, package comments, tests and open-work
 * markers.
 */
final class SourceConventionsTest {
  // Split, so that this file does not match itself.
  private static final Pattern OPEN_WORK_MARKER =
      Pattern.compile("\\b(TO" + "DO|FIX" + "ME|X" + "XX)\\b");

  private static List<Path> files(String suffix) {
    try {
      return Checkout.sourceFiles().stream().filter(f -> f.toString().endsWith(suffix)).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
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
  void nodeOptions_areEachRead() throws IOException {
    Pattern declaration = Pattern.compile("static final Setting<.*> ([A-Z_]+) =");
    Pattern reading = Pattern.compile("\\.(?:get|find|list)\\(\\s*(\\w+Settings\\.[A-Z_]+)\\)");
    List<String> declared = new ArrayList<>();
    List<String> used = new ArrayList<>();
    for (Path file : Checkout.javaSources("main")) {
      String source = read(file);
      String prefix = file.getFileName().toString().replace("java", "");
      declaration.matcher(source).results().forEach(each -> declared.add(prefix + each.group(1)));
      reading.matcher(source).results().forEach(each -> used.add(each.group(1)));
    }
    declared.removeAll(used);

    assertThat(declared).as("the options without an effect").isEmpty();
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
  void tests_nameTheExecutorOfEachTask() {
    assertThat(
            files(".java").stream()
                .filter(f -> f.toString().contains("/src/test/"))
                .filter(f -> usesDefaultExecutor(read(f))))
        .as("the common pool may have only one thread; use TestThreads.NEW_THREAD")
        .isEmpty();
  }

  private static boolean usesDefaultExecutor(String source) {
    return Pattern.compile("\\b(run|supply)Async\\(")
        .matcher(source)
        .results()
        .anyMatch(call -> hasOneArgument(source, call.end()));
  }

  private static boolean hasOneArgument(String source, int start) {
    int depth = 0;
    for (int i = start; i < source.length() && depth >= 0; i++) {
      char c = source.charAt(i);
      if (c == ',' && depth == 0) {
        return false;
      } else if (c == '(' || c == '{') {
        depth++;
      } else if (c == ')' || c == '}') {
        depth--;
      }
    }
    return true;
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
}
