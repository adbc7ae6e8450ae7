package bindery.deploy.lookup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.PackagedProgram.CommandResult;
import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.cluster.Ports;
import bindery.deploy.testbed.feeder.JsonPutLines;
import bindery.deploy.testbed.monitoring.BrowserTab;
import bindery.deploy.testbed.process.RestartableProcess;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the jobs of a help desk and an abuse desk, in Chromium and on the command line. Anna has
 * released her prefix, and Kea has given it to Ben with her hardware address.
 *
 * <p>With {@code -Dpages.write=true}, it also writes the manual's picture of the console.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("main-path")
final class HelpDeskIT {
  private static final String PREFIX = "3fff:0:0:100::/56";
  private static final Router ANNA = new Router("02:00:5e:00:53:07", "fritz-7", "ge-0/0/7");
  private static final Router BEN = new Router("02:00:5e:00:53:09", "gateway-9", "ge-0/0/9");
  private static final Router CARL = new Router("02:00:5e:00:53:0a", "router-10", "ge-0/0/10");
  private static final String ADDRESS = "3fff:0:0:1ab::5";
  private static final String HEADER =
      "address,duid,valid_lifetime,expire,subnet_id,pref_lifetime,lease_type,iaid,prefix_len,"
          + "fqdn_fwd,fqdn_rev,hostname,hwaddr,state,user_context\n";

  @TempDir private static Path directory = Path.of("");
  private static PackagedProgram program;
  private static Cluster cluster;
  private static RestartableProcess feeder;
  private static BrowserTab tab;
  private static Instant abuse;
  private static Instant handover;
  private static Instant benOnline;

  private record Router(String mac, String hostname, String line) {
    String duid() {
      return "00030001" + mac.replace(":", "");
    }

    String row(long cltt, int valid) {
      String relay =
"""
{"ISC":{"relay-info":[{"hop":0,"link":"2001:db8:a::1","peer":"fe80::1","options":"0x0012%04x%s"}]}}\
"""
              .formatted(
                  line.length(),
                  HexFormat.of().formatHex(line.getBytes(StandardCharsets.US_ASCII)));
      return "3fff:0:0:100::,00:03:00:01:%s,%d,%d,1,%d,2,1,56,0,0,%s.example.net.,%s,%d,%s\n"
          .formatted(
              mac,
              valid,
              cltt + valid,
              valid,
              hostname,
              ANNA.mac,
              valid == 0 ? 3 : 0,
              relay.replace(",", "&#x2c"));
    }
  }

  @BeforeAll
  static void start() throws Exception {
    program = PackagedProgram.unpack(directory);
    cluster =
        Cluster.onLoopback(program, directory.resolve("cluster"), 1, Ports.freeBase()).start();
    assertThat(
            cluster
                .runInProcess(
                    "link", "put", "access", "2001:db8:a::/64", "--pool=3fff:0:0:200::/56")
                .exitCode())
        .isZero();
    Path file = Files.writeString(directory.resolve("leases.csv"), HEADER);
    feeder =
        cluster
            .node(1)
            .startFeeder("kea1", "kea-csv", file.toString(), "--follow", "--source=kea1");
    awaitExitCode(4, "lease", "history", "2001:db8:a::77", "--at=now");
    tab =
        BrowserTab.open(
            directory.resolve("browser"), "http://127.0.0.1:" + cluster.node(1).httpPort() + "/");
    tab.saveDownloadsIn(directory);
    tab.awaitText("#totals", "None yet", "1 of 1 source connected"); // heartbeats are no leases
    abuse = Instant.now();
    Files.writeString(file, ANNA.row(abuse.getEpochSecond(), 7_200), StandardOpenOption.APPEND);
    awaitExitCode(0, "lease", "history", PREFIX, "--at=2s ago");
    // The release and the next grant must fall into one minute.
    handover =
        await()
            .atMost(Cluster.TIMEOUT)
            .until(
                Instant::now,
                now -> now.getEpochSecond() % 60 > 1 && now.getEpochSecond() % 60 < 55);
    Files.writeString(file, ANNA.row(abuse.getEpochSecond(), 0), StandardOpenOption.APPEND);
    awaitExitCode(4, "lease", "find", PREFIX);
    Instant granted = Instant.now().plusSeconds(3);
    await().atMost(Cluster.TIMEOUT).until(() -> Instant.now().isAfter(granted));
    Files.writeString(file, BEN.row(granted.getEpochSecond(), 7_200), StandardOpenOption.APPEND);
    awaitExitCode(0, "lease", "find", BEN.hostname());
    benOnline = Instant.now();
    tab.awaitText("#state", "Cluster healthy");
  }

  @AfterAll
  static void stop() {
    tab.close();
    feeder.close();
    cluster.close();
  }

  private static CommandResult run(String... arguments) {
    return cluster.run(arguments);
  }

  private static void awaitExitCode(int code, String... arguments) {
    await().atMost(Cluster.TIMEOUT).until(() -> cluster.runInProcess(arguments).exitCode() == code);
  }

  private static void search(String value) throws Exception {
    search("", value);
  }

  private static void search(String kind, String value) throws Exception {
    tab.evaluate("document.getElementById('search-key').value = '" + kind + "'");
    tab.evaluate("document.getElementById('search-key').dispatchEvent(new Event('change'))");
    tab.type("#search-value", value);
    tab.pressEnter();
  }

  private static void showTimes(String from, String to) throws Exception {
    tab.type("#timeline-to", to);
    tab.type("#timeline-from", from);
    tab.pressEnter();
  }

  private static void click(String selector) throws Exception {
    tab.evaluate("document.querySelector('" + selector + "').click()");
  }

  private static String utc(Instant time, String format) {
    return DateTimeFormatter.ofPattern(format, Locale.US).format(time.atOffset(ZoneOffset.UTC));
  }

  private static String second(Instant time) {
    return utc(time, "yyyy-MM-dd HH:mm:ss 'UTC'");
  }

  // Returns the DUIDs and addresses that continue on the next line inside a group of digits.
  private static final String BROKEN_IDS_SCRIPT =
      """
      [...document.querySelectorAll("#search td .id")].filter((id) => {
        const rows = [...id.childNodes].flatMap((node) => [...node.textContent].map((_, at) => {
          const range = new Range();
          range.setStart(node, at);
          range.setEnd(node, at + 1);
          return [...range.getClientRects()].at(-1).top;
        }));
        const text = id.textContent;
        return /^[\\da-f:/]+$/.test(text)
          && rows.some((top, at) => top > rows[at - 1] && text[at - 1] !== ":");
      }).map((id) => id.textContent).join()\
      """;

  private static void checkScreens(String job) throws Exception {
    for (int width : new int[] {360, 980, 1_280}) {
      tab.setScreen(width, /* isDark= */ false);
      tab.awaitTrue("innerWidth == " + width);
      tab.awaitTrue(
          "[...document.querySelectorAll('html, :has(> table)')].every(box => box.scrollWidth <= box.clientWidth)");
      assertThat(tab.evaluate(BROKEN_IDS_SCRIPT)).as("width %d", width).isEmpty();
      tab.screenshot(Path.of("target", "console-" + job + "-" + width + ".png"), "#search");
    }
    assertThat(tab.errors()).isEmpty();
  }

  /** Saves the result of an area of the page, and returns the XML of its sheet. */
  private static String save(String area, String name) throws Exception {
    click(area + " .actions button:last-child");
    Path file = directory.resolve(name);
    await().atMost(Cluster.TIMEOUT).until(() -> Files.exists(file) && Files.size(file) > 0);
    try (ZipFile zip = new ZipFile(file.toFile())) {
      return new String(
          zip.getInputStream(zip.getEntry("xl/worksheets/sheet1.xml")).readAllBytes(),
          StandardCharsets.UTF_8);
    } finally {
      Files.delete(file);
    }
  }

  @Test
  void onlineSubscriber_isShownWithTheOwnMacAddress() throws Exception {
    search(BEN.hostname());

    tab.awaitText("#search-status", "1 lease for host name gateway-9.");
    assertThat(tab.text("#search-results"))
        .contains(PREFIX, BEN.mac(), BEN.line(), "fe80::1")
        .doesNotContain(ANNA.mac());
    tab.awaitText("#timeline-table", "still held", "released");
    assertThat(tab.text("#sources .badge")).isEqualTo("fed");
    checkScreens("online");
    if (Boolean.getBoolean("pages.write")) {
      tab.screenshot(Path.of("../docs/console.png"), "#search");
    }
    assertThat(save("#search-status", "bindery-leases.xlsx"))
        .contains(PREFIX, BEN.mac())
        .doesNotContain(ANNA.mac());
    cluster
        .node(1)
        .awaitLog(
            log -> assertThat(log).containsPattern("event=lookup by=http-spreadsheet .*gateway-9"));
    assertThat(run("lease", "find", BEN.mac()).err())
        .isEqualTo("1 lease found for MAC address " + BEN.mac() + "\n");
  }

  @Test
  void partOfAValueOrARelay_findsTheCurrentLeases() throws Exception {
    search("GATEW");
    tab.awaitText("#search-status", "for GATEW (as", "in lines, host names and MACs");
    click("#search-status button");

    tab.awaitText("#search-status", "1 lease for a line, host name or MAC address that contains");
    assertThat(tab.text("#search-results")).contains(PREFIX, BEN.line());
    tab.awaitText("#timeline-table", "still held");
    assertThat(tab.evaluate("location.hash")).contains("find=GATEW&by=match");
    checkScreens("match");

    search("relay", "2001:db8:a::1");
    tab.awaitText("#search-status", "1 lease for link-address 2001:db8:a::1.");
    assertThat(save("#search-status", "bindery-leases.xlsx")).contains(PREFIX, BEN.mac());
  }

  @Test
  void subscriberWithoutRelayData_hasNoNextHop_andASearchByLineWarns() throws Exception {
    long now = Instant.now().getEpochSecond();
    Files.writeString(
        directory.resolve("leases.csv"),
        "3fff:0:0:200::,00:03:00:01:02:00:5e:00:53:0c,7200,%d,1,7200,2,1,56,0,0,pilot.example.net.,,0,\n"
            .formatted(now + 7_200),
        StandardOpenOption.APPEND);
    awaitExitCode(0, "lease", "find", "pilot");

    search("pilot");
    tab.awaitText(
        "#search-results", "3fff:0:0:200::/56", "neither relay data nor a leased address");
    checkScreens("no-next-hop");
    search("ge-0/0/12");
    tab.awaitText("#search-status", "No lease found", "1 live lease lacks relay data");
    checkScreens("no-relay-data");

    CommandResult history = run("lease", "history", "--interface-id=ge-0/0/12", "--at=@" + now);
    assertThat(history.exitCode()).isEqualTo(4);
    assertThat(history.out()).contains("no lease");
    assertThat(history.err()).contains("Warning: 1 live lease lacks relay data");
    JsonNode reply = api().get(200, "history", "interface_id=ge-0/0/12", "at=@" + now);
    assertThat(reply.get("result").asText()).isEqualTo("unknown");
    assertThat(reply.findValuesAsText("reason")).containsExactly("no_relay_data");
    tab.awaitText("#relay-data", "1 live lease without relay data");
    tab.screenshot(Path.of("target", "console-relays.png"), "#bindings");
  }

  private static HttpApiClient api() throws IOException {
    return new HttpApiClient(program, "http://" + cluster.node(1).httpAddress(), List.of());
  }

  private static JsonNode holdersAt(Instant time) throws IOException {
    return api().get(200, "history", "q=3fff:0:0:1ab::5", "at=@" + time.getEpochSecond());
  }

  @Test
  void abuseScript_getsTheSoleHolderOrNobody() throws IOException {
    assertThat(holdersAt(abuse).get("sole_holder").asText()).isEqualTo(ANNA.duid());

    JsonNode unused =
        api().get(200, "history", "q=2001:db8:a::77", "at=@" + abuse.getEpochSecond());
    assertThat(unused.get("result").asText()).isEqualTo("nobody");
    JsonNode both = api().get(200, "history", "q=3fff:0:0:1ab::5");
    assertThat(both.findValuesAsText("client")).containsExactly(ANNA.duid(), BEN.duid());
    assertThat(both.get("sole_holder").isNull()).isTrue();
  }

  @Test
  void offlineSubscriber_isShownWithTheLastLease() throws Exception {
    search(ANNA.mac());

    tab.awaitText("#search-status", "No current lease for MAC address " + ANNA.mac() + ".");
    assertThat(tab.text("#search-results")).contains(PREFIX, ANNA.line(), "released");
    click("#search-status button");
    tab.awaitText("#timeline-table", PREFIX, "no lease");
    assertThat(tab.text("#search")).doesNotContain(BEN.duid());
    checkScreens("offline");
    assertThat(save("#search-status", "bindery-leases.xlsx")).contains(ANNA.line(), "released");

    CommandResult found = run("lease", "find", ANNA.hostname());
    assertThat(found.exitCode()).isEqualTo(4);
    assertThat(found.out()).contains("LAST LEASE", PREFIX, ANNA.line(), "released");
    assertThat(run("lease", "history", ANNA.mac()).out())
        .contains(PREFIX, "released")
        .doesNotContain(BEN.duid());
  }

  @Test
  void abuseReport_withoutSeconds_namesBothHoldersOfThatMinute() throws Exception {
    String minute = utc(handover, "yyyy-MM-dd HH:mm");
    search("3fff:0:0:1ab::5 " + minute + " UTC");

    tab.awaitText(
        "#timeline-status",
        "held by " + ANNA.duid() + " from ",
        "by " + BEN.duid() + " from ",
        "exact second");
    checkScreens("minute");
    assertThat(save("#timeline-status", "bindery-history.xlsx"))
        .contains(
            ANNA.duid(),
            BEN.duid(),
            "Holders of 3fff:0:0:1ab::5",
            minute.replace(' ', 'T') + ":00Z to ",
            "Certainty",
            "Asked at",
            "exact second");
    CommandResult history = run("lease", "history", "3fff:0:0:1ab::5", "--at=" + minute + " UTC");
    assertThat(history.out()).contains(ANNA.duid(), BEN.duid());
    assertThat(history.err()).contains("the holder changed at");

    tab.type("#timeline-from", minute);
    tab.pressEnter();
    tab.awaitText("#timeline-status", "has no zone");
  }

  @Test
  void abuseReport_namesOnlyTheHolderOfThatTime() throws Exception {
    search("3fff:0:0:1ab::5 at 2026-03-17 14:00");
    tab.awaitText("#timeline-status", "has no zone", "2026-03-17 14:00 UTC");
    String logged =
        DateTimeFormatter.ofPattern("dd/MMM/yyyy:HH:mm:ss Z", Locale.US)
            .format(abuse.atOffset(ZoneOffset.ofHours(-5)));

    search("3fff:0:0:1ab::5 - - [" + logged + "] \"POST /login HTTP/1.1\" 401 17");

    tab.awaitText(
        "#timeline-status", "it was held by " + ANNA.duid(), "within a minute of this time");
    assertThat(tab.text("#search")).contains(ANNA.line()).doesNotContain(BEN.duid());
    checkScreens("abuse");
    assertThat(save("#timeline-status", "bindery-history.xlsx"))
        .contains(ANNA.duid())
        .doesNotContain(BEN.duid());
  }

  private static String withTimes(String form) {
    return form.replace("LOGGED", utc(abuse, "dd/MMM/yyyy:HH:mm:ss Z"))
        .replace("TYPED", second(abuse))
        .replace("LATER", second(benOnline));
  }

  // PastedTextTest has many more forms.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          www.example.com:443 3fff:0:0:1ab::5 - - [LOGGED] "GET / HTTP/1.1" 200 1 | true
          TYPED sshd[7]: Failed password for root from 3fff:0:0:1ab::5 port 22    | true
          3fff:0:0:1ab::5, TYPED                                                  | true
          02:00:5e:00:53:09 LATER                                                 | false
          ge-0/0/9 at LATER                                                       | false
          """)
  void valueWithATime_namesTheHolderOfThatTime_inEveryInterface(String form, boolean isAnna)
      throws Exception {
    String text = withTimes(form);
    String holder = (isAnna ? ANNA : BEN).duid();
    String other = (isAnna ? BEN : ANNA).duid();

    search(text);
    tab.awaitText("#timeline-table", holder);
    assertThat(tab.text("#search")).doesNotContain(other);
    assertThat(cluster.runInProcess("lease", "history", text).out())
        .contains(holder)
        .doesNotContain(other);
    assertThat(api().get(200, "history", "q=" + text).get("sole_holder").asText())
        .isEqualTo(holder);

    CommandResult current = cluster.runInProcess("lease", "find", text);
    assertThat(current.exitCode()).isEqualTo(2);
    assertThat(current.err()).contains("bindery lease history");
    assertThat(api().get(400, "leases", "q=" + text).get("message").asText())
        .contains("/api/v1/history");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          192.0.2.7 TYPED                                      | 192.0.2.7 is an IPv4 address
          192.0.2.7 - - [LOGGED] "GET / HTTP/1.1" 200 1        | 192.0.2.7 is an IPv4 address
          ::ffff:192.0.2.7 - - [LOGGED] "GET / HTTP/1.1" 200 1 | 192.0.2.7 is an IPv4 address
          TYPED SRC=3fff:0:0:1ab::5 DST=2001:db8::80           | one IPv6 address and one time
          3fff:0:0:1ab::5 TYPED, LATER                         | one IPv6 address and one time
          Jan 5 20:15:18 mx sshd[7]: from 3fff:0:0:1ab::5      | has no year
          ''                                                   | (expected an address
          """)
  void unclearValue_isRefused_inEveryInterface(String form, String message) throws Exception {
    String text = withTimes(form);

    search(text);
    tab.awaitText("#search", message);
    assertThat(tab.text("#search")).doesNotContain(BEN.duid(), "did you mean");
    for (String command : List.of("find", "history")) {
      CommandResult result = cluster.runInProcess("lease", command, text);
      assertThat(result.exitCode()).isEqualTo(2);
      assertThat(result.err()).contains(message);
    }
    assertThat(api().get(400, "history", "q=" + text).get("message").asText()).contains(message);
  }

  @Test
  void longText_isReadToItsEnd_orRefused() throws Exception {
    search("word ".repeat(100) + ADDRESS + " " + second(abuse));
    tab.awaitText("#timeline-status", "it was held by " + ANNA.duid());

    search("word ".repeat(1_000));
    tab.awaitText("#search-status", "enter only the address and the time");
  }

  @Test
  void timeWithAVacantPart_showsEachHoldersOwnTimes() throws Exception {
    Instant start = handover.minusSeconds(1);
    JsonNode timeline =
        api()
            .get(200, "history", "q=" + ADDRESS, "from=" + second(start), "to=" + second(benOnline))
            .get("timeline");
    assertThat(timeline.findValuesAsText("type")).containsExactly("held", "nobody", "held");
    Instant released = Instant.parse(timeline.get(0).get("until").asText());

    search(ADDRESS);
    tab.awaitText("#timeline-table", "still held");
    showTimes(second(start), second(benOnline));

    tab.awaitText(
        "#timeline-status",
        "held by %s from %s to %s"
            .formatted(ANNA.duid(), utc(start, "HH:mm:ss"), utc(released, "HH:mm:ss")),
        "Otherwise nobody held it");
  }

  @Test
  void backAndHeaderLinks_keepTheUrlAndTheScreenTogether() throws Exception {
    tab.evaluate("location.hash = ''");
    search(BEN.hostname());
    tab.awaitText("#timeline-table", "still held");
    search(ANNA.hostname());
    tab.awaitText("#search-status", "No current lease for host name fritz-7.");

    click("nav a[href=\"#events\"]");
    assertThat(tab.evaluate("location.hash")).startsWith("#find=fritz-7");
    assertThat(tab.evaluate("document.activeElement.id")).isEqualTo("events");

    tab.evaluate("history.back()");
    tab.awaitText("#search-status", "1 lease for host name gateway-9.");
    tab.evaluate("history.back()");
    tab.awaitTrue("location.hash == '' && document.getElementById('search-value').value == ''");
    assertThat(tab.text("#search")).doesNotContain(PREFIX);
  }

  /** Reloads the page, and returns the times in its form. */
  private static String timesAfterReload() throws Exception {
    tab.evaluate("window.isOldPage = true; location.reload(); 0");
    tab.awaitTrue("!window.isOldPage && !!document.querySelector('#timeline-table table')");
    return tab.evaluate(
        "[...document.querySelectorAll('#timeline-form input')].map(it => it.value).join('|')");
  }

  @Test
  void sharedUrl_hasTheTimesOfTheForm() throws Exception {
    String minute = "2020-02-03 04:05 UTC";
    search(ADDRESS + " " + minute);
    tab.awaitText("#timeline-status", "From 2020-02-03 04:05:00 to");
    assertThat(timesAfterReload()).isEqualTo(minute + "|");

    showTimes("", "");
    assertThat(timesAfterReload()).isEqualTo("|");
    showTimes("", second(abuse));
    assertThat(timesAfterReload()).isEqualTo("|" + second(abuse));
    showTimes("2 hours ago", "");
    tab.awaitText("#timeline-status", "the holder is unknown");
    assertThat(timesAfterReload()).endsWith(" UTC|");
  }

  @Test
  void failedSaves_showOneError_untilASaveSucceeds() throws Exception {
    search(BEN.mac());
    tab.awaitText("#timeline-table", "still held");
    tab.evaluate("window.realFetch = fetch; window.fetch = () => Promise.reject(new Error())");
    try {
      for (int i = 0; i < 2; i++) {
        click("#search-status .actions button:last-child");
        tab.awaitTrue("!document.querySelector('#search-status button:disabled')");
      }
    } finally {
      tab.evaluate("window.fetch = window.realFetch");
    }
    assertThat(tab.text("#search-status")).containsOnlyOnce("Error: cannot connect");

    assertThat(save("#search-status", "bindery-leases.xlsx")).contains(BEN.duid());
    assertThat(tab.text("#search-status")).doesNotContain("Error", "has changed");
  }

  @Test
  @Order(Order.DEFAULT + 1) // takes the prefix from Ben
  void save_afterThePrefixWentToAnotherClient_showsTheRowsOfTheFile() throws Exception {
    search(PREFIX);
    tab.awaitText("#search-results", BEN.duid());
    await().until(() -> Instant.now().getEpochSecond() > benOnline.getEpochSecond());
    Files.writeString(
        directory.resolve("leases.csv"),
        CARL.row(Instant.now().getEpochSecond(), 7_200),
        StandardOpenOption.APPEND);
    awaitExitCode(0, "lease", "find", CARL.hostname());

    String sheet = save("#search-status", "bindery-leases.xlsx");

    assertThat(sheet).contains(CARL.duid()).doesNotContain(BEN.duid());
    assertThat(tab.text("#search-results")).contains(CARL.duid()).doesNotContain(BEN.duid());
    assertThat(tab.text("#search-status")).contains("has changed");
    assertThat(sheet).contains(tab.text("#search-status time").replace(' ', 'T') + "Z");
    tab.awaitText("#timeline-table", CARL.duid());
  }

  @Test
  @Order(Order.DEFAULT + 2) // an import makes every vacant time unknown
  void secondSource_isCountedInTheBanner_andLeavesAPastHolderCertain() throws Exception {
    tab.awaitText("#totals", "Arriving", "1 of 1 source connected");

    cluster.feed(1, JsonPutLines.of(1, 1));

    search(ADDRESS + ", " + second(abuse));
    tab.awaitText("#timeline-status", "it was held by " + ANNA.duid());
    tab.awaitText("#totals", "Arriving", "1 of 2 sources connected");
  }
}
