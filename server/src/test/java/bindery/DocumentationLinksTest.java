package bindery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Checks that the links in pages, alerts, messages and shipped files lead to existing sections. */
final class DocumentationLinksTest {
  private static final Path ROOT = Checkout.file();
  private static final Path DOCS = ROOT.resolve("docs");

  // In these patterns, group 1 is the file and group 2 is the anchor.
  private static final Pattern MARKDOWN_LINK = Pattern.compile("]\\(([^)#:]*)(?:#([^)]+))?\\)");
  private static final Pattern PAGE_NAME = Pattern.compile("(docs/[\\w/-]+\\.md)(?:#([\\w-]+))?");
  // The package bindery-routes has its pages in one directory, so its messages omit "docs/".
  private static final Pattern SHORT_PAGE_NAME =
      Pattern.compile("(?<=[ \"])([a-z-]+\\.md)(?:#([\\w-]+))?");

  private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)");
  private static final Pattern EXPLICIT_ANCHOR = Pattern.compile("<a id=\"([^\"]+)\">");

  private static final Map<Path, String> TEXTS = new HashMap<>();
  private static final Map<Path, Set<String>> ANCHORS = new HashMap<>();

  @BeforeAll
  static void readCheckout() throws IOException {
    for (Path file : Checkout.sourceFiles()) {
      // A recording of a release names the pages of that release.
      if (isPage(file) || !file.toString().contains("/resources/released/")) {
        String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        if (isPage(file) || text.contains(".md")) {
          TEXTS.put(file, text);
        }
      }
    }
  }

  @Test
  void linksInPages_resolve() {
    List<String> broken = new ArrayList<>();
    for (Path page : pages()) {
      for (MatchResult link : find(MARKDOWN_LINK, page)) {
        Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
        if (!exists(target.normalize(), link)) {
          broken.add(ROOT.relativize(page) + " -> " + link.group());
        }
      }
    }
    assertThat(pages()).contains(ROOT.resolve("README.md"), DOCS.resolve("troubleshoot.md"));
    assertThat(broken).isEmpty();
  }

  @Test
  void pagesNamedInAlertsMessagesAndComments_resolve() {
    List<String> broken = new ArrayList<>();
    for (Path file : TEXTS.keySet()) {
      for (MatchResult link : find(PAGE_NAME, file)) {
        if (!exists(ROOT.resolve(link.group(1)), link)) {
          broken.add(ROOT.relativize(file) + " -> " + link.group());
        }
      }
    }
    assertThat(find(PAGE_NAME, ROOT.resolve("deploy/etc/prometheus/alerts.yaml"))).isNotEmpty();
    assertThat(broken).isEmpty();
  }

  @Test
  void pagesNamedInMessagesOfRoutes_resolve() {
    Path sources = Checkout.file("server", "routes", "src", "main");
    List<MatchResult> links =
        TEXTS.keySet().stream()
            .filter(file -> file.startsWith(sources))
            .flatMap(file -> find(SHORT_PAGE_NAME, file).stream())
            .toList();

    assertThat(links).isNotEmpty();
    assertThat(brokenLinks(DOCS, links)).isEmpty();
  }

  // Operators keep copies of the alert rules, and run older feeders and relays during an upgrade.
  @Test
  void linksInReleasedMessagesAndAlerts_stillResolve() throws IOException {
    String released = Files.readString(Path.of("src/test/resources/released/manual-links"));
    List<MatchResult> links = PAGE_NAME.matcher(released).results().toList();

    assertThat(links)
        .isNotEmpty()
        .map(MatchResult::group)
        .containsExactlyElementsOf(released.lines().toList());
    assertThat(brokenLinks(ROOT, links)).isEmpty();
  }

  @Test
  void index_listsEveryPage() {
    Path index = DOCS.resolve("README.md");

    assertThat(find(MARKDOWN_LINK, index).stream().map(link -> DOCS.resolve(link.group(1))))
        .containsAll(
            pages().stream().filter(page -> page.startsWith(DOCS) && !page.equals(index)).toList());
  }

  private static List<String> brokenLinks(Path directory, List<MatchResult> links) {
    return links.stream()
        .filter(link -> !exists(directory.resolve(link.group(1)), link))
        .map(MatchResult::group)
        .toList();
  }

  private static boolean isPage(Path file) {
    return file.toString().endsWith(".md");
  }

  private static List<Path> pages() {
    return TEXTS.keySet().stream().filter(DocumentationLinksTest::isPage).toList();
  }

  private static List<MatchResult> find(Pattern pattern, Path file) {
    return pattern.matcher(TEXTS.getOrDefault(file, "")).results().toList();
  }

  private static boolean exists(Path target, MatchResult link) {
    String anchor = link.group(2);
    return anchor == null
        ? Files.exists(target)
        : ANCHORS.computeIfAbsent(target, DocumentationLinksTest::anchors).contains(anchor);
  }

  /** Returns a page's explicit anchors, and those that GitHub derives from its headings. */
  private static Set<String> anchors(Path page) {
    Set<String> anchors = new HashSet<>();
    find(EXPLICIT_ANCHOR, page).forEach(anchor -> anchors.add(anchor.group(1)));
    HEADING
        .matcher(CODE_BLOCK.matcher(TEXTS.getOrDefault(page, "")).replaceAll(""))
        .results()
        .map(heading -> heading.group(1).toLowerCase(Locale.ROOT))
        .forEach(heading -> anchors.add(heading.replaceAll("[^a-z0-9 _-]", "").replace(' ', '-')));
    return anchors;
  }
}
