package bindery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that the test commands and the areas of {@code deploy/areas} miss no test. */
final class TestSetsTest {
  private static final Pattern TEST_METHOD =
      Pattern.compile(
          "(?m)^ *@(Test|ParameterizedTest|RepeatedTest|TestFactory|Property|Example|ArchTest)\\b");
  private static final Pattern ABSTRACT_CLASS = Pattern.compile("(?m)^(public )?abstract class ");
  private static final Pattern TAG = Pattern.compile("(?m)^ *@Tag\\(\"(.*?)\"\\)");

  @Test
  void testClasses_haveTheNameOfASet() throws IOException {
    for (Path file : Checkout.javaSources("test")) {
      String source = Files.readString(file);
      if (TEST_METHOD.matcher(source).find() && !ABSTRACT_CLASS.matcher(source).find()) {
        assertThat(name(file))
            .as("no command runs a class with another name")
            .matches(isInDeploy(file) ? ".*(Test|IT|Long)" : ".*(Test|Long)");
      }
    }
  }

  @Test
  void tags_selectASet() throws IOException {
    for (Path file : Checkout.javaSources("test")) {
      assertThat(TAG.matcher(Files.readString(file)).results().map(tag -> tag.group(1)))
          .as("the tags of %s", name(file))
          .isSubsetOf(
              name(file).endsWith("IT") ? List.of("main-path") : List.of("slow", "root", "fuzz"));
    }
  }

  @Test
  void tests_areEachInAnArea() throws IOException {
    List<Pattern> patterns = readAreaPatterns();

    assertThat(testNames())
        .filteredOn(name -> patterns.stream().noneMatch(each -> each.matcher(name).matches()))
        .as("the tests that deploy/areas lacks")
        .isEmpty();
  }

  @Test
  void areaPatterns_eachMatchATest() throws IOException {
    List<String> names = testNames();

    assertThat(readAreaPatterns())
        .isNotEmpty()
        .filteredOn(pattern -> names.stream().noneMatch(pattern.asMatchPredicate()))
        .isEmpty();
  }

  private static List<Pattern> readAreaPatterns() throws IOException {
    List<Pattern> patterns = new ArrayList<>();
    for (String line : Files.readAllLines(Checkout.file("deploy/areas"))) {
      if (!line.isEmpty() && !line.startsWith("#")) {
        String glob = line.replaceFirst("\\S+ +", "") + "*";
        patterns.add(Pattern.compile(glob.replace("**/", "(.+/)?").replace("*", "[^/]*")));
      }
    }
    return patterns;
  }

  private static List<String> testNames() throws IOException {
    return Checkout.javaSources("test").stream()
        .map(TestSetsTest::name)
        .filter(name -> name.endsWith("Test") || name.endsWith("IT"))
        .toList();
  }

  private static String name(Path file) {
    return file.toString().replaceFirst(".*/src/test/java/bindery/(.*)\\.java", "$1");
  }

  private static boolean isInDeploy(Path file) {
    return file.startsWith(Checkout.file("deploy"));
  }
}
