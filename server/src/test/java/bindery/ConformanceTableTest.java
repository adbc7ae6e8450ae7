package bindery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Checks that the conformance, guarantee and trap pages list every requirement once and cite only
 * tests that exist.
 */
final class ConformanceTableTest {
  private static final Pattern ROW =
      Pattern.compile("\\| ([A-Z]-\\d{2,3}(?:, [A-Z]-\\d{2,3})*) \\| (.+) \\|(.+)\\| (.+) \\|");
  private static final Pattern GUARANTEE =
      Pattern.compile("\\| (P-\\d\\d) \\| [^|]+ \\| ([^|]+) \\|");
  private static final Pattern TEST_REFERENCE = Pattern.compile("`(\\w+)(?:\\.(\\w+))?`");

  private static final Pattern TEST = Pattern.compile("`(\\w+(?:Test|IT))\\b");

  private static final Map<String, String> ROWS = new LinkedHashMap<>();
  private static final Map<String, String> TESTS = new HashMap<>();

  @BeforeAll
  static void read() throws IOException {
    for (String page : List.of("conformance.md", "traps.md")) {
      for (String line : Files.readAllLines(Checkout.file("docs", "internals", page))) {
        Matcher row = ROW.matcher(line);
        if (row.matches()) {
          for (String id : row.group(1).split(", ", -1)) {
            assertThat(ROWS.put(id, row.group(4))).as("%s twice", id).isNull();
          }
        }
        Matcher guarantee = GUARANTEE.matcher(line);
        if (guarantee.matches()) {
          assertThat(ROWS.put(guarantee.group(1), guarantee.group(2)))
              .as("%s twice", guarantee.group(1))
              .isNull();
        }
      }
    }
    for (Path file : Checkout.javaSources("test")) {
      String name = file.getFileName().toString();
      TESTS.put(name.substring(0, name.length() - 5), Files.readString(file));
    }
  }

  private static Stream<String> ids(String kind, int first, int last) {
    return IntStream.rangeClosed(first, last).mapToObj(n -> String.format("%s-%02d", kind, n));
  }

  @Test
  void everyRequirement_isListedOnce() {
    List<String> all =
        Stream.of(
                ids("S", 1, 17),
                ids("S", 20, 74),
                ids("S", 80, 83),
                ids("V", 1, 29),
                ids("R", 1, 25),
                ids("T", 1, 25),
                ids("D", 1, 16),
                ids("U", 1, 17),
                ids("A", 1, 39),
                ids("P", 1, 32),
                ids("E", 1, 114))
            .flatMap(stream -> stream)
            .toList();

    assertThat(new TreeSet<>(ROWS.keySet())).containsExactlyElementsOf(new TreeSet<>(all));
  }

  @Test
  void everyRequirementOfAnRfc_namesItsSection() throws IOException {
    assertThat(Files.readAllLines(Checkout.file("docs", "internals", "conformance.md")))
        .filteredOn(line -> line.matches("\\| [SVRDUA]-.*"))
        .isNotEmpty()
        .allMatch(line -> line.matches("\\|[^|]+\\| (\\d{4}:[\\d.]+|-) \\|.*"));
  }

  @Test
  void everyGuarantee_isListedOnceOnItsPage() throws IOException {
    List<String> listed =
        Files.readAllLines(Checkout.file("docs", "reference", "guarantees.md")).stream()
            .filter(line -> line.startsWith("| P-"))
            .map(line -> line.substring(2, 6))
            .toList();

    assertThat(listed).containsExactlyInAnyOrderElementsOf(ids("P", 1, 32).toList());
  }

  @Test
  void everyTestCitedInATable_exists() {
    ROWS.forEach(
        (id, references) -> {
          Matcher test = TEST_REFERENCE.matcher(references);
          int count = 0;
          while (test.find()) {
            count++;
            assertThat(TESTS).as(id).containsKey(test.group(1));
            if (test.group(2) != null) {
              assertThat(TESTS.get(test.group(1))).as(id).contains("void " + test.group(2) + "(");
            }
          }
          assertThat(count > 0 || references.equals("-")).as("%s: %s", id, references).isTrue();
        });
  }

  @Test
  void everyTestCitedOnAnyPage_exists() throws IOException {
    try (Stream<Path> pages = Files.walk(Checkout.file("docs"))) {
      for (Path page : pages.filter(file -> file.toString().endsWith(".md")).toList()) {
        TEST.matcher(Files.readString(page))
            .results()
            .forEach(test -> assertThat(TESTS).as(page.toString()).containsKey(test.group(1)));
      }
    }
  }
}
