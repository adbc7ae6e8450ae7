package bindery.deploy.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.feeder.JsonPutLines;
import bindery.deploy.testbed.monitoring.BrowserTab;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the health command, the readiness endpoint and the console of three packaged nodes: when
 * healthy, with a dead node, and without a quorum. The console runs in one Chromium tab.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("main-path")
final class MonitoringIT {
  private static final Path SCREENSHOTS = Path.of("target");

  private static final String MOVED_ADDRESS = "2001:db8:a::abcd";
  private static final String FIRST_HOLDER = "0003000102005e30000a";
  private static final String SECOND_HOLDER = "0003000102005e30000b";
  private static final String MARKUP = "<img src=x onerror=alert(1)><b>" + "w".repeat(120);

  @TempDir private static Path directory = Path.of("");

  private static final HttpClient HTTP = HttpClient.newHttpClient();
  private static PackagedProgram program;
  private static Cluster cluster;
  private static BrowserTab tab;

  @BeforeAll
  static void startAndFeed() throws Exception {
    program = PackagedProgram.unpack(directory);
    cluster = Cluster.startLikeDev(program, directory.resolve("cluster"));
    program
        .inProcess()
        .runSuccessfully(
            "link", "put", "access", "2001:db8:a::/64", "--server", cluster.node(1).apiAddress());
    cluster.feed(1, JsonPutLines.of(1, 50));
    cluster.awaitBindings(2, "2001:db8:a::1", 50);
    tab = BrowserTab.open(directory.resolve("browser"), url(2, "/"));
  }

  @AfterAll
  static void stop() {
    tab.close();
    cluster.close();
  }

  private static String url(int node, String path) {
    return "http://127.0.0.1:" + cluster.node(node).httpPort() + path;
  }

  private static HttpResponse<String> get(int node, String path) throws Exception {
    return HTTP.send(
        HttpRequest.newBuilder(URI.create(url(node, path))).build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private static PackagedProgram.CommandResult health() {
    return cluster.run("health");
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
  void console_allNodesUp_showsTheCluster() throws Exception {
    tab.awaitText("#state", "Cluster healthy", "the cluster tolerates 1 failure", "Ready");

    assertThat(tab.text("h1")).contains("n2 in cluster dev");
    assertThat(tab.text("#members"))
        .contains("3 of 3 voters reachable, 2 required", "n2 (this node)", "leader");
    assertThat(tab.evaluate("[...document.querySelectorAll('#members a')].join(' ')"))
        .isEqualTo(url(1, "/") + " " + url(3, "/"));
    tab.awaitText("#links", "50 bindings, as of revision");
    assertThat(tab.text("#links")).containsPattern("access\\s+2001:db8:a::/64\\s+50");
    assertThat(tab.text("#plots")).contains("Exchanges received per second");
    assertThat(tab.evaluate("document.querySelectorAll('#plots canvas').length")).isEqualTo("6");
    assertThat(tab.text("#events")).contains("event=serving node=n2");
    tab.awaitText("#relays", "0003000102005e1000aa", "50", "counted at");
    tab.awaitText("#queries", "127.0.0.1", "link 2001:db8:a::1", "answered");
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
        return at.tagName + " " + (at.ariaLabel || (at.labels?.[0] ?? at).textContent.trim()) + " " + (seen ? "seen" : "unseen");
      })()\
      """;

  private static final List<String> TAB_STOPS =
      List.of(
          "A Skip to content",
          "A Queries",
          "A Nodes",
          "A Sources",
          "A Relays",
          "A Activity",
          "A Events",
          "SELECT Kind of search",
          "INPUT Value to find",
          "BUTTON Search",
          "INPUT Filter queries",
          "A n1",
          "A n3",
          "INPUT Filter relays",
          "A 0003000102005e1000aa",
          "INPUT Warnings and errors only",
          "OL Log events, newest first",
          "A Health checks",
          "A Metrics",
          "A JSON");

  @Test
  @Order(3)
  void console_keyboardOnly_isNavigableBothWaysWithVisibleFocus() throws Exception {
    List<String> expected = TAB_STOPS.stream().map(stop -> stop + " seen").toList();
    List<String> forward = new ArrayList<>();
    for (int i = 0; i < expected.size(); i++) {
      tab.pressTab(0);
      forward.add(tab.evaluate(FOCUS_SCRIPT));
    }
    assertThat(forward).containsExactlyElementsOf(expected);

    List<String> backward = new ArrayList<>(List.of(tab.evaluate(FOCUS_SCRIPT)));
    for (int i = 1; i < expected.size(); i++) {
      tab.pressTab(BrowserTab.SHIFT);
      backward.add(0, tab.evaluate(FOCUS_SCRIPT));
    }
    assertThat(backward).containsExactlyElementsOf(expected);

    // The skip link bypasses the header, and refreshing a table does not move the focus.
    tab.pressEnter();
    assertThat(tab.evaluate("document.activeElement.id")).isEqualTo("main");
    for (int i = 0; i < 5; i++) {
      tab.pressTab(0);
    }
    assertThat(tab.evaluate(FOCUS_SCRIPT)).isEqualTo("A n1 seen");
    String updated = tab.text("#version");
    await().atMost(Duration.ofSeconds(60)).until(() -> !tab.text("#version").equals(updated));
    assertThat(tab.evaluate(FOCUS_SCRIPT)).isEqualTo("A n1 seen");
  }

  private static void search(String value) throws Exception {
    tab.type("#search-value", value);
    tab.pressEnter();
  }

  // The client sends markup as its host name, and the relay as its interface-id.
  private static String put(String client, long cltt) {
    String interfaceId = HexFormat.of().formatHex(MARKUP.getBytes(StandardCharsets.US_ASCII));
    return """
        {"op":"put","client":"%s","address":"%s","preferred":3600,"valid":7200,"cltt":%d,\
        "hostname":"%s","relays":[{"hop":0,"link":"2001:db8:a::1","peer":"fe80::1",\
        "options":"0012%04x%s"}]}
        """
        .formatted(client, MOVED_ADDRESS, cltt, MARKUP, MARKUP.length(), interfaceId);
  }

  @Test
  @Order(4)
  void search_byMacOrInvalidValue_showsTheLeaseOrTheError() throws Exception {
    search("02-00-5E-20-00-07");
    tab.awaitText("#search", "1 lease for", "2001:db8:a::1007", "History of 2001:db8:a::1007");
    cluster
        .node(2)
        .awaitLog(
            log -> assertThat(log).containsPattern("event=lookup by=http .*02-00-5E-20-00-07"));

    search("   ");
    tab.awaitText("#search-status", "the value to search for is empty");
    search("no such thing");
    tab.awaitText(
        "#search-status", "No current lease for no such thing (as host name", "interface-id");
    assertThat(tab.text("#search")).doesNotContain("2001:db8:a::1007");
    assertThat(tab.evaluate("location.search + localStorage.length + sessionStorage.length"))
        .isEqualTo("00");
  }

  @Test
  @Order(5)
  void timeline_reassignedAddress_showsBothHoldersAndAnswersForATime() throws Exception {
    long first = Instant.now().getEpochSecond();
    cluster.feed(1, put(FIRST_HOLDER, first));
    await().atMost(Cluster.TIMEOUT).until(() -> Instant.now().getEpochSecond() > first + 1);
    cluster.feed(1, put(SECOND_HOLDER, Instant.now().getEpochSecond()));

    search(MOVED_ADDRESS);
    tab.awaitText(
        "#timeline-table", FIRST_HOLDER, "assigned to another client", SECOND_HOLDER, "still held");
    assertThat(tab.evaluate("document.querySelectorAll('.bar.held').length")).isEqualTo("2");

    // The source was only imported, so just the second of the grant is certain.
    assertThat(tab.text("#timeline-table")).contains("Unknown from", "had no running feeder");
    tab.type("#timeline-from", Instant.ofEpochSecond(first + 1).toString());
    tab.pressEnter();
    tab.awaitText("#timeline-status", "The last known holder is " + FIRST_HOLDER);
    tab.type("#timeline-from", Instant.ofEpochSecond(first).toString());
    tab.pressEnter();
    tab.awaitText("#timeline-status", "it was held by " + FIRST_HOLDER);

    assertThat(tab.evaluate("location.hash")).startsWith("#find=" + MOVED_ADDRESS);
    tab.evaluate("window.isOldPage = true; location.reload(); 0");
    tab.awaitTrue("!window.isOldPage && document.readyState == 'complete'");
    tab.awaitText("#timeline-status", "it was held by " + FIRST_HOLDER);

    tab.type("#timeline-from", "2020-02-03 04:05");
    tab.pressEnter();
    tab.awaitText("#timeline-status", "has no zone");
    tab.type("#timeline-from", "2020-02-03 04:05:00 UTC");
    tab.pressEnter();
    tab.awaitText("#timeline-status", "At 2020-02-03 04:05:00 UTC, the holder is unknown");
    assertThat(tab.text("#timeline")).doesNotContain("nobody");
  }

  @Test
  @Order(6)
  void search_markupFromClientAndRelay_staysTextAndFitsEveryScreen() throws Exception {
    search(MARKUP);
    tab.awaitText("#search-results", "Host name " + MARKUP, "Interface-id " + MARKUP);
    tab.awaitText("#timeline-table", MARKUP);
    assertThat(tab.evaluate("document.querySelectorAll('main img, main b').length")).isEqualTo("0");

    for (int width : new int[] {1_280, 980, 360}) {
      tab.setScreen(width, /* isDark= */ width == 360);
      tab.awaitTrue("innerWidth == " + width);
      tab.awaitTrue(
          "[...document.querySelectorAll('html, :has(> table), ol, .plot')]"
              + ".every(box => box.scrollWidth <= box.clientWidth)");
      tab.screenshot(SCREENSHOTS.resolve("console-" + width + ".png"));
    }
    assertThat(tab.errors()).isEmpty();
    assertThat(tab.requests()).isNotEmpty().allMatch(request -> request.startsWith(url(2, "/")));
  }

  private static HttpResponse<String> getThroughProxy(String path) throws Exception {
    return HTTP.send(
        HttpRequest.newBuilder(URI.create(url(1, path)))
            .header("X-Forwarded-For", "192.0.2.1")
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  @Test
  @Order(7)
  void leaseData_throughAProxy_isRefusedOrHidden() throws Exception {
    String unlinked = "2001:db8:ffff::77";
    cluster.feed(
        1,
        """
        {"op":"put","client":"%s","address":"%s","preferred":60,"valid":7200,"cltt":%d}
        """
            .formatted(FIRST_HOLDER, unlinked, Instant.now().getEpochSecond()));

    for (String path : List.of("/status.json", "/readyz")) {
      // These pages show the node's own store, and a follower may not have applied the lease yet.
      await()
          .atMost(Cluster.TIMEOUT)
          .untilAsserted(() -> assertThat(get(1, path).body()).contains(unlinked));
      assertThat(getThroughProxy(path).body()).contains("unknown links").doesNotContain(unlinked);
    }
    tab.awaitText("#state", "Routers may lack routes", "unknown-link", "bindery link put");
    assertThat(get(2, "/metrics").body())
        .contains(
            "bindery_problem{can_cost_routes=\"true\",check=\"feed\",problem=\"unknown-link\"");
    for (String path :
        List.of(
            "leases-spreadsheet?value=" + unlinked, "history-spreadsheet?address=" + unlinked)) {
      assertThat(get(1, "/lookup/" + path).body()).contains("\"file\"");
      assertThat(getThroughProxy("/lookup/" + path).statusCode()).isEqualTo(403);
    }
    for (String path :
        List.of("leases?value=" + unlinked, "history?address=" + unlinked, "relays")) {
      HttpResponse<String> direct = get(1, "/lookup/" + path);
      assertThat(direct.body()).contains("\"summary\"");
      assertThat(direct.headers().firstValue("cache-control")).contains("no-store");
      assertThat(getThroughProxy("/lookup/" + path).statusCode()).isEqualTo(403);
    }
    assertThat(get(1, "/lookup/leases?colour=red").statusCode()).isEqualTo(400);
  }

  @Test
  @Order(8)
  void console_oneNodeDead_showsDegraded() throws Exception {
    cluster.node(1).kill();

    tab.awaitText(
        "#state", "Cluster degraded", "n1 is unreachable", "one more failure stops the cluster");
    assertThat(tab.text("#members")).contains("unreachable", "last seen");
  }

  @Test
  @Order(9)
  void quorumLost_isReportedByHealthReadinessAndConsole() throws Exception {
    cluster.node(3).kill();

    await()
        .atMost(Duration.ofSeconds(60))
        .untilAsserted(() -> assertThat(get(2, "/readyz").statusCode()).isEqualTo(503));
    assertThat(get(2, "/livez").statusCode()).isEqualTo(200);
    PackagedProgram.CommandResult result = health();
    assertThat(result.exitCode()).isEqualTo(3);
    assertThat(result.err())
        .contains("node n2: cannot commit to the Raft log: ")
        .contains("no connection", ", can cost routes]");
    tab.awaitText(
        "#state", "Cluster unavailable", "Not ready", "Unknown", "check the process and the log");
    tab.awaitText("#totals", "Leader\nNone");
    tab.awaitText("#sources", "unknown");
    assertThat(tab.text("#sources")).doesNotContain("ago");
    tab.awaitText("#members", "1 of 3 voters reachable, 2 required");
    tab.awaitText("#events", "event=not_ready");
  }

  @Test
  @Order(10)
  void search_cancelled_saysSoAndHidesTheProgress() throws Exception {
    // One script does both, so that the search cannot finish in between.
    String progress =
        tab.evaluate(
            """
            document.getElementById("search-form").requestSubmit();
            const progress = document.getElementById("search-progress").innerText;
            document.getElementById("search-cancel").click();
            progress
            """);

    assertThat(progress).contains("Searching", "Cancel");
    tab.awaitText("#search-status", "Search cancelled");
    tab.awaitTrue("document.getElementById('search-progress').hidden");
  }

  @Test
  @Order(11)
  void console_ownNodeDead_isMarkedOutOfDate() throws Exception {
    cluster.node(2).kill();

    tab.awaitText("#state", "No status from n2", "out of date");
    assertThat(tab.evaluate("document.title")).startsWith("No status from n2");
  }
}
