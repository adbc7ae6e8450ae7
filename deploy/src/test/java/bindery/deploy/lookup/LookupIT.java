package bindery.deploy.lookup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.PackagedProgram.CommandResult;
import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.cluster.MutualTlsCluster;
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
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Asks a packaged cluster with mutual TLS each question of docs/lookup.md. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class LookupIT {
  private static final String ALICE = "0003000102005e20000b";
  private static final String BOB = "00020000abcd02";
  private static final String RELAY = "0003000102005e1000aa";

  @TempDir private static Path directory = Path.of("");

  private static MutualTlsCluster cluster;
  private static long grantTime;

  @BeforeAll
  static void startAndFeed() throws Exception {
    PackagedProgram program = PackagedProgram.unpack(directory);
    cluster = new MutualTlsCluster(program, Files.createDirectories(directory.resolve("cluster")));
    cluster.startAll();
    String pki = cluster.caDirectory().toString();
    program.runSuccessfully("cert", "client", "desk", "--role", "viewer", "--dir", pki);
    program.runSuccessfully(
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
            flag ->
                assertThat(ask(3, "lease", "find", flag.get(0), flag.get(1)).out())
                    .contains(ALICE)
                    .doesNotContain(BOB));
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
