package bindery.deploy.lookup;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.PackagedProgram.CommandResult;
import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.cluster.MutualTlsCluster;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Asks a packaged cluster with mutual TLS each question of docs/lookup.md. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("main-path")
final class LookupIT {
  private static final String ALICE = "0003000102005e20000b";
  private static final String BOB = "00020000abcd02";
  private static final String RELAY = "0003000102005e1000aa";

  @TempDir private static Path directory = Path.of("");

  private static PackagedProgram program;
  private static MutualTlsCluster cluster;
  private static long grantTime;

  @BeforeAll
  static void startAndFeed() throws Exception {
    program = PackagedProgram.unpack(directory);
    cluster = new MutualTlsCluster(program, Files.createDirectories(directory.resolve("cluster")));
    cluster.startAll();
    String pki = cluster.caDirectory().toString();
    program.inProcess().runSuccessfully("cert", "client", "desk", "--role", "viewer", "--dir", pki);
    program
        .inProcess()
        .runSuccessfully(
            "cert", "client", "kea-1", "--role", "feeder", "--source", "kea1", "--dir", pki);
    cluster.awaitAllReady();
    grantTime = Instant.now().getEpochSecond();
    String line =
        option(18, ascii("ge-0/0/7"))
            + option(37, "00007ed9" + ascii("line-7"))
            + option(38, ascii("customer 4711"))
            + option(53, RELAY);
    feed(
        put(ALICE, "\"address\":\"2001:db8:a::17\",\"hostname\":\"PC7.example.net.\"", "a", line)
            + put(ALICE, "\"prefix\":\"3fff:0:0:100::/56\"", "a", line)
            + put(BOB, "\"address\":\"2001:db8:b::2\"", "b", option(79, "000102005e30000c")));
  }

  @AfterAll
  static void stopCluster() {
    cluster.close();
  }

  private static String ascii(String text) {
    return HexFormat.of().formatHex(text.getBytes(StandardCharsets.US_ASCII));
  }

  private static String option(int code, String data) {
    return String.format(Locale.ROOT, "%04x%04x%s", code, data.length() / 2, data);
  }

  private static String put(String client, String lease, String link, String options) {
    return String.format(
        Locale.ROOT,
        "{\"op\":\"put\",\"client\":\"%s\",%s,\"preferred\":3600,\"valid\":7200,\"cltt\":%d,"
            + "\"relays\":[{\"hop\":0,\"link\":\"2001:db8:%s::1\",\"peer\":\"fe80::1\","
            + "\"options\":\"%s\"}]}\n",
        client,
        lease,
        grantTime,
        link,
        options);
  }

  private static void feed(String lines) {
    CommandResult fed = cluster.feed(1, "kea1", lines);
    assertThat(fed.exitCode()).as(fed.err()).isZero();
  }

  private static CommandResult ask(int node, String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("--server", cluster.node(node).apiAddress()));
    return cluster.run("", "desk", all.toArray(String[]::new));
  }

  private static CommandResult query(String input, String... arguments) {
    List<String> all = new ArrayList<>(List.of("query"));
    all.addAll(List.of(arguments));
    all.addAll(List.of("--tls", "--server", "127.0.0.1:" + cluster.leasequeryTlsPort(1)));
    return cluster.run(input, "desk", all.toArray(String[]::new));
  }

  /** Returns a client with the named certificate, or with none if the name is empty. */
  private static HttpApiClient api(String client) throws IOException {
    List<String> options = new ArrayList<>(cluster.tlsOptions(client));
    options.set(0, "--cacert");
    return new HttpApiClient(
        program,
        "https://" + cluster.node(1).httpAddress(),
        client.isEmpty() ? options.subList(0, 2) : options);
  }

  @Test
  @Order(1)
  void find_byEachIdentifier_namesTheCustomer() throws IOException {
    CommandResult byMac = ask(2, "lease", "find", "0200.5E20.000B");
    assertThat(byMac.exitCode()).isZero();
    assertThat(byMac.out())
        .contains(ALICE, "2001:db8:a::17", "remote-ID 32473:line-7", "subscriber-id customer 4711");
    assertThat(byMac.err()).contains("2 leases found for MAC address 02:00:5e:20:00:0b");
    cluster
        .node(2)
        .awaitLog(
            log ->
                assertThat(log)
                    .containsPattern(
                        "event=lookup by=grpc from=127.0.0.1:\\d+ who=\"viewer desk\" call=find"
                            + " search=\"any 0200.5E20.000B\" results=2 "));

    Stream.of(
            List.of("--remote-id", "line-7"),
            List.of("--interface-id", "ge-0/0/7"),
            List.of("--subscriber-id", "customer 4711"),
            List.of("--hostname", "pc7.example.net"))
        .forEach(
            flag -> {
              CommandResult found = ask(3, "lease", "find", flag.get(0), flag.get(1));
              assertThat(found.out()).as(found.err()).contains(ALICE).doesNotContain(BOB);
            });
  }

  @Test
  @Order(1)
  void find_byAPartOrARelay_listsTheLeases() {
    CommandResult exact = ask(1, "lease", "find", "0/0/7");
    assertThat(exact.exitCode()).isEqualTo(4);
    assertThat(exact.err()).contains("use --match").doesNotContain("Warning");

    assertThat(ask(1, "lease", "find", "--match", "GE-0/0").out())
        .contains(ALICE, "next hop fe80::1 (from the relay data)")
        .doesNotContain(BOB);
    assertThat(ask(1, "lease", "find", "--relay", "2001:db8:b::1").out())
        .contains(BOB)
        .doesNotContain(ALICE);

    CommandResult cut = ask(1, "lease", "find", "--relay", RELAY, "--limit=1");
    assertThat(cut.exitCode()).isEqualTo(6);
    assertThat(cut.out()).contains(ALICE);
    assertThat(cut.err()).contains("more leases match");
    assertThat(ask(2, "lease", "export", "--relay", "2001:db8:b::1").out())
        .contains(BOB)
        .doesNotContain(ALICE);
    assertThat(ask(2, "lease", "export", "--relay", RELAY).out()).contains(ALICE);
    assertThat(ask(2, "lease", "export", "--relay", "edge-7").exitCode()).isEqualTo(2);
  }

  @Test
  @Order(1)
  void queryRemote_takesTheRemoteIdThatFindPrints() {
    CommandResult refused = query("", "remote", "32473:line-7");
    assertThat(refused.exitCode()).isEqualTo(2);
    assertThat(refused.err()).contains("add --text");

    assertThat(query("", "remote", "--text", "32473:line-7").out()).contains(ALICE);
    CommandResult misread = query("", "remote", "32473:4711");
    assertThat(misread.exitCode()).isEqualTo(4);
    assertThat(misread.err()).contains("add --text");
  }

  @Test
  @Order(2)
  void export_writesEveryLease_butNotForAFeeder() throws IOException {
    Path file = directory.resolve("leases.csv");
    assertThat(ask(3, "lease", "export", file.toString()).exitCode()).isZero();
    assertThat(Files.readAllLines(file))
        .hasSize(4)
        .anyMatch(
            row ->
                row.startsWith("2001:db8:b::2,address," + BOB + ",02:00:5e:30:00:0c,")
                    && row.contains(Instant.ofEpochSecond(grantTime + 7_200).toString()));

    CommandResult refused =
        cluster.run("", "kea-1", "lease", "export", "--server", cluster.node(1).apiAddress());
    assertThat(refused.exitCode()).isEqualTo(5);
    assertThat(refused.err()).contains("not allowed to call ExportLeases");
  }

  @Test
  @Order(3)
  void history_afterARelease_namesTheHolder_andNeverGuesses() {
    feed(
        String.format(
            Locale.ROOT,
            "{\"op\":\"end\",\"client\":\"%s\",\"prefix\":\"3fff:0:0:100::/56\",\"cltt\":%d}\n",
            ALICE,
            Math.max(grantTime + 1, Instant.now().getEpochSecond())));
    String address = "3fff:0:0:1ab::5";
    assertThat(ask(2, "lease", "find", address).exitCode()).isEqualTo(4);

    CommandResult held =
        ask(3, "lease", "history", address, "--at", Instant.ofEpochSecond(grantTime).toString());
    assertThat(held.exitCode()).isZero();
    assertThat(held.out())
        .contains(ALICE, "3fff:0:0:100::/56", "released", "interface-id ge-0/0/7");
    assertThat(ask(2, "lease", "history", address, "-o", "json").out())
        .contains("\"end\":\"released\"");

    CommandResult early = ask(1, "lease", "history", address, "--at", "2020-03-17 14:00 +01:00");
    assertThat(early.exitCode()).isEqualTo(6);
    assertThat(early.out() + early.err()).contains("2020-03-17T13:00:00Z").doesNotContain("nobody");
  }

  @Test
  @Order(4)
  void httpApi_namesAPastHolder_onlyToAViewer() throws IOException {
    String[] question = {"q=3fff:0:0:1ab::5", "at=" + Instant.ofEpochSecond(grantTime)};
    HttpApiClient desk = api("desk");

    JsonNode held = desk.get(200, "history", question);
    assertThat(held.get("result").asText()).isEqualTo("held");
    assertThat(held.findValuesAsText("client")).containsExactly(ALICE);
    assertThat(held.findValuesAsText("end")).containsExactly("released");

    HttpApiClient plain =
        new HttpApiClient(program, "http://" + cluster.node(1).httpAddress(), List.of());
    for (HttpApiClient stranger : List.of(api(""), api("kea-1"), plain)) {
      assertThat(stranger.get(403, "history", question).toString()).doesNotContain(ALICE);
      assertThat(stranger.get(403, "leases", "match=pc").get("error").asText())
          .isEqualTo("forbidden");
    }
    cluster
        .node(1)
        .awaitLog(
            log ->
                assertThat(log)
                    .containsPattern(
                        "event=lookup by=http-api \\S+ who=\"viewer desk\" call=history"
                            + " search=\"3fff:0:0:1ab::5 at ")
                    .containsPattern("event=lookup_refused by=http-api .*/api/v1/history"));

    assertThat(desk.violations(200, "history", held.<ObjectNode>deepCopy().put("result", "none")))
        .isNotEmpty();
    assertThat(desk.violations(200, "history", held.<ObjectNode>deepCopy().put("extra", 1)))
        .isNotEmpty();
  }

  @Test
  @Order(4)
  void httpApi_tellsNobodyFromUnknownAndFromAnError() throws IOException {
    HttpApiClient desk = api("desk");

    JsonNode found = desk.get(200, "leases", "match=5e:", "limit=1");
    assertThat(found.get("result").asText()).isEqualTo("found");
    assertThat(found.get("truncated").asBoolean()).isTrue();
    assertThat(desk.get(200, "leases", "q=3fff:0:0:1ab::5").get("result").asText())
        .isEqualTo("nobody");
    JsonNode early = desk.get(200, "history", "q=3fff:0:0:1ab::5", "at=2020-03-17 14:00 +01:00");
    assertThat(early.get("result").asText()).isEqualTo("unknown");
    assertThat(early.toString()).doesNotContain("nobody");
    assertThat(desk.get(400, "history", "q=3fff::5", "at=2020-03-17 14:00").toString())
        .contains("has no zone");
    // This is what the node receives if a script does not encode the plus sign.
    assertThat(desk.get(400, "history", "q=3fff::5", "at=2020-03-17T14:00:05 01:00").has("result"))
        .isFalse();
    assertThat(desk.get(400, "leases", "q=pc7", "limit=10001").toString()).contains("too high");
  }

  private static String lease(int client, String lease, int valid, String relays) {
    return String.format(
        Locale.ROOT,
        "{\"op\":\"put\",\"client\":\"00020000abce0%d\",\"%s\":\"%s\",\"preferred\":60,"
            + "\"valid\":%d,\"cltt\":%d%s}\n",
        client,
        lease.contains("/") ? "prefix" : "address",
        lease,
        valid,
        grantTime,
        relays.isEmpty() ? "" : ",\"relays\":[" + relays.replace('\'', '"') + "]");
  }

  @Test
  @Order(5)
  void nextHop_isTheOneThatARelayInstalls() throws IOException {
    String upstream = "{'hop':1,'link':'::','peer':'2001:db8:ff::2'},";
    feed(
        lease(
                1,
                "3fff:c:1::/48",
                7_200,
                upstream + "{'hop':0,'link':'2001:db8:c::1','peer':'fe80::c1'}")
            + lease(2, "3fff:c:2::/48", 7_200, "")
            + lease(2, "2001:db8:c::21", 9_000, "")
            + lease(2, "2001:db8:c::22", 7_200, "")
            + lease(3, "3fff:c:3::/48", 7_200, "")
            + lease(3, "2001:db8:c::31", 8_000, "")
            + lease(3, "2001:db8:c::32", 9_000, "")
            + lease(4, "3fff:c:4::/48", 7_200, "")
            + lease(
                5, "3fff:c:5::/48", 7_200, "{'hop':0,'link':'2001:db8:c::1','peer':'ff02::1'}"));
    String clients =
        IntStream.rangeClosed(1, 5).mapToObj(n -> "00020000abce0" + n + "\n").collect(joining());
    CommandResult routes = query(clients, "client", "-", "-o", "routes", "--interface", "port9");

    List<String> shown = new ArrayList<>();
    List<String> reasons = new ArrayList<>();
    for (JsonNode lease : api("desk").get(200, "leases", "q=3fff:c::/32").get("leases")) {
      JsonNode hop = lease.get("next_hop");
      reasons.add(hop.get("reason").asText());
      if (hop.get("address").isNull()) {
        assertThat(routes.err()).contains(hop.get("description").asText());
      } else {
        shown.add(lease.get("lease").asText() + " via " + hop.get("address").asText());
      }
    }
    assertThat(reasons)
        .containsExactly(
            "relay_data", "leased_address", "uncertain_address", "no_relay_data", "invalid_peer");
    assertThat(
            Pattern.compile("\\S+ via \\S+")
                .matcher(routes.out())
                .results()
                .map(MatchResult::group))
        .containsExactlyInAnyOrderElementsOf(shown);
    assertThat(ask(1, "lease", "find", "3fff:c:4::/48").out())
        .contains("no next hop: the server has neither relay data nor a leased address");
  }

  @Test
  @Order(6)
  void searchByLine_whileLeasesLackRelayData_warnsAndKeepsItsExitCode() throws IOException {
    CommandResult found = ask(1, "lease", "find", "--subscriber-id", "customer 4712");

    assertThat(found.exitCode()).isEqualTo(4);
    // Seven were fed without it. Answers also omit it for an eighth, after its client's direct
    // release, but a search by line finds that one.
    assertThat(found.err()).contains("Warning: 7 live leases lack relay data");
    assertThat(api("desk").get(200, "leases", "subscriber_id=customer 4712").get("result").asText())
        .isEqualTo("unknown");
  }

  @Test
  @Order(7)
  void relayList_showsAQueryAtAnotherNode_andNamesAStoppedNode() throws InterruptedException {
    CommandResult query =
        cluster.run(
            "",
            "desk",
            "query",
            "relay",
            RELAY,
            "--tls",
            "--server",
            "127.0.0.1:" + cluster.leasequeryTlsPort(2));
    assertThat(query.exitCode()).as(query.err()).isZero();

    // It exits with 6 if a stalled node does not report its queries in time.
    CommandResult listed =
        await()
            .atMost(Cluster.TIMEOUT)
            .until(() -> ask(1, "relay", "list"), result -> result.exitCode() != 6);
    assertThat(listed.exitCode()).isZero();
    assertThat(listed.out())
        .containsPattern(RELAY + " +relay-ID +1\n")
        .containsPattern("2001:db8:b::1 +link-address +1\n")
        .containsPattern("127.0.0.1 +\\S+Z +n2 +1 +answered +relay " + RELAY);

    cluster.node(2).stop();
    await()
        .atMost(Duration.ofSeconds(60))
        .untilAsserted(
            () -> {
              CommandResult partial = ask(1, "relay", "list", "-o", "json");
              assertThat(partial.exitCode()).isEqualTo(6);
              assertThat(partial.out()).contains("{\"type\":\"unreachable_node\",\"node\":\"n2\"");
            });
  }
}
