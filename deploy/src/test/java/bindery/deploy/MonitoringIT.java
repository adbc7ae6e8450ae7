package bindery.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the health command, the readiness endpoint and the status page of three packaged nodes,
 * both when healthy and without a quorum.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class MonitoringIT {
  private static final Path SCREENSHOTS = Path.of("target");

  @TempDir private static Path directory;

  private static final HttpClient HTTP = HttpClient.newHttpClient();
  private static PackagedProgram program;
  private static DevClusterProcess cluster;

  @BeforeAll
  static void startAndFeed() throws Exception {
    program = PackagedProgram.unpack(directory);
    cluster = DevClusterProcess.start(program, directory.resolve("cluster"));
    program.runSuccessfully(
        "link", "put", "access", "2001:db8:a::/64", "--server", cluster.apiAddress(1));
    cluster.feed(1, JsonPutLines.of(1, 50));
    cluster.awaitBindings(2, "2001:db8:a::1", 50);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static String url(int node, String path) {
    return "http://127.0.0.1:" + cluster.httpPort(node) + path;
  }

  private static HttpResponse<String> get(int node, String path) throws Exception {
    return HTTP.send(
        HttpRequest.newBuilder(URI.create(url(node, path))).build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private static PackagedProgram.CommandResult health() {
    return program.run(
        "health",
        "--server",
        cluster.apiAddress(1),
        "--server",
        cluster.apiAddress(2),
        "--server",
        cluster.apiAddress(3));
  }

  @Test
  @Order(1)
  void health_allNodesUp_passesOnEveryNode() throws Exception {
    PackagedProgram.CommandResult result = health();

    assertThat(result.exitCode()).as(result.err()).isZero();
    assertThat(result.lines()).hasSize(4);
    assertThat(result.err()).isEmpty();
    assertThat(get(2, "/readyz?verbose").body())
        .contains("[+]quorum ok: ")
        .contains("3 of 3 voters seen in the last")
        .contains("[+]read-barrier ok")
        .contains("[+]feed ok: 1 source\n")
        .endsWith("ready\n");
  }

  @Test
  @Order(2)
  void statusPage_inBrowser_showsClusterAndLoadsNoExternalResources() throws Exception {
    HeadlessChromium chromium = new HeadlessChromium(directory);
    String document = chromium.dumpDom(url(2, "/"));

    assertThat(document)
        .contains("Ready</p>")
        .contains("n2 in cluster dev")
        .contains("3 of 3 voters reachable, 2 required: quorum, tolerates 1 more failure")
        .contains(">n2 (this node)</td>")
        .contains("leader</td>")
        .contains("50 bindings, as of revision")
        .containsPattern("access <span class=\"sum\">2001:db8:a::/64</span>.*>50</td>")
        .contains("href=\"" + url(1, "/") + "\"", "href=\"" + url(3, "/") + "\"")
        .contains("Exchanges received per second")
        .contains("event=serving node=n2")
        .doesNotContain("Cannot load the node's status")
        .doesNotContain("https://");
    chromium.screenshot(url(2, "/"), SCREENSHOTS.resolve("page.png"), 1_100, 1_700, false);
    chromium.screenshot(url(2, "/"), SCREENSHOTS.resolve("page-phone-dark.png"), 500, 1_900, true);
  }

  // Returns the tag and label of the focused element, and whether its focus outline is visible.
  private static final String FOCUS_SCRIPT =
      """
      (() => {
        const at = document.activeElement;
        const style = getComputedStyle(at);
        const box = at.getBoundingClientRect();
        const seen = style.outlineStyle !== "none" && parseFloat(style.outlineWidth) >= 2
          && box.width > 0 && box.height > 0 && box.right > 0 && box.left < innerWidth
          && box.bottom > 0 && box.top < innerHeight;
        return at.tagName + " " + (at.getAttribute("aria-label") || at.textContent.trim()) + " " + (seen ? "seen" : "unseen");
      })()\
      """;

  private static List<String> tabStops() {
    return List.of(
        "A Skip to content",
        "A Nodes",
        "A Sources",
        "A Answers",
        "A Bindings",
        "A Last hour",
        "A Events",
        "DIV Nodes",
        "A 127.0.0.1:" + cluster.httpPort(1),
        "A 127.0.0.1:" + cluster.httpPort(3),
        "DIV Sources",
        "DIV Answers in progress",
        "DIV Bindings by link",
        "DIV Bindings by relay",
        "A Health checks",
        "A Metrics",
        "A JSON");
  }

  @Test
  @Order(3)
  void statusPage_keyboardOnly_isNavigableBothWaysWithVisibleFocus() throws Exception {
    List<String> tabStops = tabStops();
    List<String> expected = tabStops.stream().map(stop -> stop + " seen").toList();
    try (BrowserTab tab = BrowserTab.open(directory.resolve("keys"), url(2, "/"))) {
      tab.awaitTrue("document.querySelectorAll('#members td').length > 0");
      List<String> forward = new ArrayList<>();
      for (int i = 0; i < tabStops.size(); i++) {
        tab.pressTab(0);
        forward.add(tab.evaluate(FOCUS_SCRIPT));
      }
      assertThat(forward).containsExactlyElementsOf(expected);

      List<String> backward = new ArrayList<>(List.of(tab.evaluate(FOCUS_SCRIPT)));
      for (int i = 1; i < tabStops.size(); i++) {
        tab.pressTab(BrowserTab.SHIFT);
        backward.add(0, tab.evaluate(FOCUS_SCRIPT));
      }
      assertThat(backward).containsExactlyElementsOf(expected);

      // The skip link bypasses the header, and refreshing the data does not move the focus.
      tab.pressEnter();
      assertThat(tab.evaluate("document.activeElement.id")).isEqualTo("main");
      tab.pressTab(0);
      assertThat(tab.evaluate(FOCUS_SCRIPT)).isEqualTo("DIV Nodes seen");
      String pollCountScript =
          "performance.getEntriesByType('resource').filter(one =>"
              + " one.name.endsWith('status.json')).length";
      int before = Integer.parseInt(tab.evaluate(pollCountScript));
      tab.awaitTrue(pollCountScript + " > " + (before + 1));
      assertThat(tab.evaluate(FOCUS_SCRIPT)).isEqualTo("DIV Nodes seen");
    }
  }

  @Test
  @Order(4)
  void quorumLost_isReportedByHealthReadinessAndStatusPage() throws Exception {
    cluster.kill9(1);
    cluster.kill9(3);

    await()
        .atMost(Duration.ofSeconds(60))
        .untilAsserted(() -> assertThat(get(2, "/readyz").statusCode()).isEqualTo(503));
    assertThat(get(2, "/livez").statusCode()).isEqualTo(200);
    PackagedProgram.CommandResult result = health();
    assertThat(result.exitCode()).isEqualTo(3);
    assertThat(result.err())
        .contains("node n2: cannot commit to the Raft log: ")
        .contains("no connection");
    await()
        .atMost(Duration.ofSeconds(60))
        .untilAsserted(
            () ->
                assertThat(new HeadlessChromium(directory).dumpDom(url(2, "/")))
                    .contains("Not ready, ")
                    .contains("1 of 3 voters reachable, 2 required: no quorum")
                    .contains("event=not_ready"));
  }
}
