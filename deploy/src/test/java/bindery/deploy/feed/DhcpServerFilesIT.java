package bindery.deploy.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.PackagedProgram.CommandResult;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.cluster.Ports;
import bindery.deploy.testbed.process.RestartableProcess;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Feeds one packaged node with the unusual leases that real DHCP servers write, and with files that
 * operators pass by mistake. It also runs the documentation's examples for dhcpd and for the client
 * library.
 *
 * <p>Each test has its own source and addresses. Every source's first resync must be complete,
 * because an incomplete one turns the empty answers of all tests into QueryTerminated.
 */
final class DhcpServerFilesIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Path DHCPD =
      Path.of(
          System.getenv().getOrDefault("DHCPD_ROOT", "/var/cache/bindery/dhcpd"), "usr/sbin/dhcpd");
  private static final int EXIT_NOTHING_FOUND = 4;
  private static final String DHCPD_HEADER =
      "# The format of this file is documented in the dhcpd.leases(5) manual page.\nauthoring-byte-order little-endian;\n\n";
  private static final String KEA_HEADER =
      "address,duid,valid_lifetime,expire,subnet_id,pref_lifetime,lease_type,iaid,prefix_len,fqdn_fwd,fqdn_rev,hostname,hwaddr,state,user_context,hwtype,hwaddr_source\n";
  private static final String DHCPD_CONF =
      """
      option dhcp6.rapid-commit;
      subnet6 2001:db8:d::/64 {
        range6 2001:db8:d::100 2001:db8:d::1ff;
        prefix6 3fff:d:0:100:: 3fff:d:0:f00:: /56;
      }
      host bakery {
        host-identifier option dhcp6.client-id 00:03:00:01:02:00:5e:20:00:42;
        fixed-address6 2001:db8:d::42;
        fixed-prefix6 3fff:d:0:4200::/56;
      }
      """;

  @TempDir private static Path directory = Path.of("");

  private static PackagedProgram program;
  private static Node node;
  private static String api;
  private static String leasequery;

  @BeforeAll
  static void startNode() throws Exception {
    program = PackagedProgram.unpack(directory);
    node =
        Node.onLoopback(program, directory.resolve("n1"))
            .set("insecure", true)
            .set("leasequery.requestors", List.of("127.0.0.1"));
    node.start().awaitReady();
    api = node.apiAddress();
    leasequery = node.leasequeryAddress();
  }

  @AfterAll
  static void stopNode() {
    node.close();
  }

  /**
   * Runs a command against the node. The arguments are separated by single spaces. Only the feeders
   * need the package; the other commands prepare links and read the results.
   */
  private static CommandResult run(String arguments) {
    PackagedProgram runner = arguments.startsWith("feed") ? program : program.inProcess();
    return runner.run(
        (arguments + " --server " + (arguments.startsWith("query") ? leasequery : api)).split(" "));
  }

  private static CommandResult run(int expectedExitCode, String arguments) {
    CommandResult result = run(arguments);
    assertThat(result.exitCode()).as("%s: %s", arguments, result.err()).isEqualTo(expectedExitCode);
    return result;
  }

  private static List<String> leases(String query) {
    return Pattern.compile("\"(?:address|prefix)\":\"([^\"]+)\"")
        .matcher(run(0, "query " + query + " -o json").out())
        .results()
        .map(found -> found.group(1))
        .toList();
  }

  private static CommandResult execute(String... command) throws IOException, InterruptedException {
    Path out = Files.createTempFile(directory, "out", "");
    Path err = Files.createTempFile(directory, "err", "");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectOutput(out.toFile())
            .redirectError(err.toFile());
    builder
        .environment()
        .merge("PATH", program.binDirectory().toString(), (old, bin) -> bin + ":" + old);
    builder.environment().putAll(Map.of("BINDERY_SERVER", api, "BINDERY_QUERY_SERVER", leasequery));
    Process process = builder.start();
    try {
      assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
    return new CommandResult(process.exitValue(), Files.readString(out), Files.readString(err));
  }

  private static Path write(String name, String text) throws IOException {
    return Files.writeString(directory.resolve(name), text);
  }

  private static List<String> codeBlocks(String document, String language) throws IOException {
    return Pattern.compile("(?ms)^```" + language + "\\n(.*?)^```$")
        .matcher(Files.readString(program.home().resolve("docs").resolve(document)))
        .results()
        .map(found -> found.group(1))
        .toList();
  }

  private static String ia(int client, String address) {
    return """
        ia-na 01:00:00:00:00:03:00:01:02:00:5e:30:00:%02x {
          cltt 4 2026/01/01 00:00:00;
          iaaddr %s {
            binding state active;
            preferred-life 4294967295;
            max-life 4294967295;
            ends never;
          }
        }

        """
        .formatted(client, address);
  }

  private static String keaRow(int number, String duid, String hostname, int hops, String options) {
    String relays =
        IntStream.range(0, hops)
            .mapToObj(
                hop ->
                    "{ \"hop\": %d, \"link\": \"2001:db8:4::1\", \"options\": \"0x%s\", \"peer\": \"fe80::4\" }"
                        .formatted(hops - 1 - hop, options))
            .collect(Collectors.joining(", "));
    return "3fff:4:%d::,%s,4294967295,6062192895,4,4294967295,2,1,48,0,0,%s,,0,{ \"ISC\": { \"relays\": [ %s ] } },,\n"
        .formatted(number, duid, hostname, relays.replace(",", "&#x2c"));
  }

  @Test
  void unreadableKeaRow_warnsAlsoAfterARestart_untilTheFileIsRewritten() throws Exception {
    String good = KEA_HEADER + keaRow(70, "00:03:00:01:02:00:5e:40:00:70", "", 1, "");
    checkUnreadableEntry("kea-csv", good, "3fff:4:71::,00:03\n", 3);
  }

  @Test
  void unreadableDhcpdLease_warnsAlsoAfterARestart_untilTheFileIsRewritten() throws Exception {
    String good = DHCPD_HEADER + ia(0x70, "2001:db8:70::1");
    checkUnreadableEntry("dhcpd", good, ia(0x71, "no-address"), good.lines().count() + 1);
  }

  private static void checkUnreadableEntry(String kind, String good, String bad, long line)
      throws Exception {
    String source = "unreadable-" + kind;
    Path file = write(source + ".leases", good);
    List<String> command =
        List.of(
            program.binDirectory().resolve("bindery").toString(),
            "feed",
            kind,
            file.toString(),
            "--follow",
            "--source=" + source,
            "--position=" + directory.resolve(source + ".position"),
            "--server=" + api);
    try (var feeder =
        new RestartableProcess(source, command, Map.of(), directory.resolve(source + ".log"))) {
      feeder.start();
      feeder.awaitLog("resynced");
      assertThat(rowWarnings(source)).isEmpty();

      Files.writeString(file, bad, StandardOpenOption.APPEND);
      await().atMost(TIMEOUT).until(() -> !rowWarnings(source).isEmpty());
      assertThat(rowWarnings(source).get(0))
          .contains(file + ":" + line, "history is unknown", "reload the feeder");

      feeder.stop();
      feeder.start();
      feeder.awaitLog("event=resync_incomplete");
      await().atMost(TIMEOUT).until(() -> !rowWarnings(source).isEmpty());

      feeder.kill();
      write(source + ".leases", good);
      feeder.start();
      await().atMost(TIMEOUT).until(() -> rowWarnings(source).isEmpty());
    }
    run(0, "source remove " + source); // its stopped feeder would add warnings to other tests
  }

  private static List<String> rowWarnings(String source) throws IOException {
    List<String> warnings = new ArrayList<>();
    new ObjectMapper()
        .readTree(run("status -o json").out())
        .findValues("warnings")
        .forEach(list -> list.forEach(warning -> warnings.add(warning.asText())));
    warnings.removeIf(text -> !text.contains(source + " fails the check unreadable-row"));
    return warnings;
  }

  // Kea 2.2 grants and writes each of these leases.
  @Test
  void keaLeasesWithOddOptions_areAllKept() throws Exception {
    String duid = "00:03:00:01:02:00:5e:40:00:0";
    String relayId = "0035000A0003000102005E4000AA";
    String manyIds =
        IntStream.range(0, 40).mapToObj("00350003%06X"::formatted).collect(Collectors.joining());
    Path file =
        write(
            "odd.csv",
            KEA_HEADER
                + keaRow(1, duid + 1, "", 1, "0025000400000DE9" + relayId)
                + keaRow(2, duid + 2, "", 1, "003500020003")
                + keaRow(3, duid + 3, "", 1, manyIds)
                + keaRow(4, duid + 4, "", 33, "0012000161")
                + keaRow(5, duid + 5, "\\255".repeat(240), 1, "0012000161")
                + keaRow(6, "00:00:00", "", 1, "0012000161"));
    run(0, "link put four 2001:db8:4::/64");

    CommandResult fed = run(0, "feed kea-csv " + file + " --source kea-odd");

    assertThat(fed.err())
        .contains(
            "odd.csv:2: relay 0 options: the remote-ID is 4 octets long",
            "accepted 6",
            "with warnings 5");
    assertThat(leases("link 2001:db8:4::1 --relay-data")).hasSize(6);
    assertThat(leases("relay 0003000102005e4000aa")).containsExactly("3fff:4:1::/48");
    run(EXIT_NOTHING_FOUND, "query address 2001:db8:4::ffff");
    node.process().awaitLog("event=feed_part_ignored source=kea-odd client=0003000102005e400001");
  }

  /** Runs a real dhcpd until it has served these clients. The output has the prefix of each. */
  private static CommandResult runDhcpd(Path config, Path leaseFile, String... clients)
      throws IOException, InterruptedException {
    assertThat(DHCPD).as("ISC dhcpd, which deploy/verify unpacks").exists();
    String script = Path.of("src/test/resources/dhcpd/serve.py").toAbsolutePath().toString();
    Stream<String> command =
        Stream.of(
            "unshare",
            "--net",
            "python3",
            script,
            DHCPD.toString(),
            config.toString(),
            leaseFile.toString());
    return execute(Stream.concat(command, Stream.of(clients)).toArray(String[]::new));
  }

  private static void awaitLease(String client, String lease) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(leases("client " + client)).containsExactly(lease));
  }

  @Test
  void realDhcpd_onACopiedHost_addsLeasesAsAGuest_andTakesNone() throws Exception {
    String pool =
        "option dhcp6.rapid-commit; subnet6 2001:db8:d::/64 { prefix6 3fff:e:0:100:: 3fff:e:0:100:: /56;";
    Path onePrefix = write("one-prefix.conf", pool + " }\n");
    Path twoPrefixes =
        write("two-prefixes.conf", pool + " prefix6 3fff:e:0:200:: 3fff:e:0:200:: /56; }\n");
    String customer = "0003000102005e600001";
    String tester = "0003000102005e600002";
    String newcomer = "0003000102005e600003";
    Path original = write("original.leases", "");
    Path copy = write("copy.leases", DHCPD_HEADER);
    run(0, "link put copied 2001:db8:e::/64 --pool 3fff:e::/48");
    assertThat(runDhcpd(onePrefix, original, customer).lines())
        .containsExactly("3fff:e:0:100::/56");

    try (var owner =
        node.startFeeder("original", "dhcpd", original.toString(), "--follow", "--source=copied")) {
      owner.awaitLog("resynced");
      try (var guest =
          node.startFeeder("copy", "dhcpd", copy.toString(), "--follow", "--source=copied")) {
        guest.awaitLog("resynced");
        assertThat(guest.log()).contains("as the guest dhcpd.guest-");

        assertThat(runDhcpd(onePrefix, copy, tester).lines()).containsExactly("3fff:e:0:100::/56");
        assertThat(runDhcpd(twoPrefixes, copy, newcomer).lines())
            .containsExactly("3fff:e:0:200::/56");

        awaitLease(newcomer, "3fff:e:0:200::/56");
        assertThat(leases("client " + customer)).containsExactly("3fff:e:0:100::/56");
        run(EXIT_NOTHING_FOUND, "query client " + tester);
      }
    }
  }

  @Test
  void realDhcpd_restartedWithOtherHostsAndRanges_isFollowed() throws Exception {
    String subnet =
        "option dhcp6.rapid-commit; subnet6 2001:db8:d::/64 { prefix6 3fff:f:0:%1$s:: 3fff:f:0:%1$s:: /56; }";
    String host =
        "host shop { host-identifier option dhcp6.client-id 0:3:0:1:2:0:5e:70:0:%s; fixed-prefix6 3fff:f:0:%s::/56; }";
    String byMac =
        "host mac { hardware ethernet 2:0:5e:70:0:9; fixed-prefix6 3fff:f:0:9000::/56; }";
    String dynamic = "0003000102005e700001";
    String former = "0003000102005e700002";
    String successor = "0003000102005e700003";
    Path config = write("restarted.conf", subnet.formatted(100) + host.formatted(2, 2000) + byMac);
    Path leaseFile = write("restarted.leases", "");
    run(0, "link put restarted 2001:db8:f::/64 --pool 3fff:f::/48");
    assertThat(runDhcpd(config, leaseFile, dynamic, former).lines())
        .containsExactly("3fff:f:0:100::/56", "3fff:f:0:2000::/56");

    try (var feeder =
        node.startFeeder(
            "restarted",
            "dhcpd",
            leaseFile.toString(),
            "--follow",
            "--source=restarted",
            "--dhcpd-config=" + config)) {
      awaitLease(former, "3fff:f:0:2000::/56");
      feeder.awaitLog("event=fixed_hosts cannot feed 1 host, such as mac");

      Files.writeString(config, subnet.formatted(100) + host.formatted(3, 3000));
      assertThat(runDhcpd(config, leaseFile, successor).lines())
          .containsExactly("3fff:f:0:3000::/56");
      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () ->
                  assertThat(leases("link 2001:db8:f::1"))
                      .containsExactlyInAnyOrder("3fff:f:0:100::/56", "3fff:f:0:3000::/56"));
      assertThat(feeder.log()).doesNotContain("server_went_back", "lease_file_gap");

      Files.writeString(config, subnet.formatted(200) + host.formatted(3, 3000));
      assertThat(runDhcpd(config, leaseFile, dynamic).lines()).containsExactly("3fff:f:0:200::/56");
      await()
          .atMost(TIMEOUT)
          .until(() -> run("source list").out().contains("sweep held back: 1 of 3"));
      assertThat(leases("client " + dynamic)).contains("3fff:f:0:100::/56");
    }
    run(0, "source remove restarted --yes");
  }

  @Test
  @Tag("main-path")
  void realDhcpd_fedAsDocumented_yieldsAllClients() throws Exception {
    Path leaseFile = write("dhcpd6.leases", "");
    CommandResult served =
        runDhcpd(
            write("dhcpd6.conf", DHCPD_CONF),
            leaseFile,
            "0003000102005e200041",
            "0003000102005e200042",
            "0003",
            "",
            "05".repeat(131));
    assertThat(served.lines()).as(served.err()).hasSize(5);
    String dynamic = served.lines().get(0);
    assertThat(served.lines().get(1)).isEqualTo("3fff:d:0:4200::/56");

    // Without a pool, the link lacks the prefix, and the warning says what to do.
    run(0, "link put access-d 2001:db8:d::/64");
    CommandResult fed = run(0, "feed dhcpd " + leaseFile + " --source dhcp1");
    assertThat(fed.err())
        .contains(
            "invalid DUID length of 0 octets",
            "invalid DUID length of 2 octets",
            "invalid DUID length of 131 octets (expected 3..130); skipped");
    assertThat(leases("link 2001:db8:d::1")).hasSize(1).doesNotContain(dynamic);
    assertThat(run("status").err())
        .contains("source dhcp1 sends leases on unknown links", "--pool");
    assertThat(program.runSuccessfully("feed", "dhcpd", "--help").out())
        .contains("--pool", "fixed-prefix6");
    // The skipped clients did not block the first resync, and dhcpd wrote no lease for the host.
    run(EXIT_NOTHING_FOUND, "query client 0003000102005e200042");

    String script =
        String.join("", codeBlocks("reference/servers.md", "sh"))
            .replace("/var/lib/dhcp/dhcpd6.leases", leaseFile.toString());
    CommandResult followed = execute("sh", "-ec", script);

    assertThat(followed.exitCode()).as(followed.err()).isZero();
    assertThat(leases("link 2001:db8:d::1"))
        .hasSize(4)
        .contains(dynamic, "3fff:d:0:4200::/56", "2001:db8:d::42");
  }

  @Test
  void wrongFiles_areRefusedAndRemoveNothing() throws Exception {
    String first = ia(1, "2001:db8:8::1");
    String text = DHCPD_HEADER + first + ia(2, "2001:db8:8::2");
    String feed = "feed dhcpd --source eight ";
    run(0, "link put eight 2001:db8:8::/64");
    CommandResult piped =
        execute(
            "sh", "-c", "cat " + write("good.leases", text) + " | bindery " + feed + "/dev/stdin");
    assertThat(piped.exitCode()).as(piped.err()).isZero();
    Path gzip = directory.resolve("leases.gz");
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(gzip))) {
      out.write(text.getBytes(StandardCharsets.UTF_8));
    }
    Path conf = write("wrong.conf", DHCPD_CONF);
    Map<Path, String> causes =
        Map.of(
            conf,
            "unexpected 'option'",
            write("dhclient6.leases", "default-duid \"abc\";\nlease6 {\n}\n"),
            "'default-duid'",
            write("kea.csv", KEA_HEADER),
            "unexpected 'address,duid",
            write("cr.leases", text.replace('\n', '\r')),
            "CR line endings",
            Files.writeString(directory.resolve("utf16.leases"), text, StandardCharsets.UTF_16),
            "UTF-16",
            gzip,
            "gzip");

    causes.forEach(
        (file, cause) ->
            assertThat(run(1, feed + file).err()).contains("not a dhcpd lease file", cause));
    assertThat(run(1, feed + conf + " --follow").err()).contains("not a dhcpd lease file");
    assertThat(run(1, "feed kea-csv --source eight " + gzip).err()).contains("gzip");
    assertThat(run(1, "feed json --sync --source eight " + conf).err())
        .contains("not a file of JSON lines");
    assertThat(run(1, "link import-kea " + gzip).err()).contains("gzip");
    assertThat(run(8, feed + write("brace.leases", text.replaceFirst("  }\n", ""))).err())
        .contains("expected a closing brace");
    assertThat(run(0, feed + write("empty.leases", "")).err())
        .contains("empty.leases: the file is empty");
    assertThat(leases("link 2001:db8:8::1")).hasSize(2);

    Path fresh = write("fresh.leases", DHCPD_HEADER);
    assertThat(run(0, feed + fresh).err()).contains("on hold");
    assertThat(leases("link 2001:db8:8::1")).hasSize(2);

    run(0, "source accept-sweep eight");
    await()
        .atMost(TIMEOUT)
        .until(() -> run("query link 2001:db8:8::1").exitCode() == EXIT_NOTHING_FOUND);
  }

  @Test
  void followedFileThatIsTruncated_removesNothingUntilItIsComplete() throws Exception {
    String first = ia(3, "2001:db8:9::1");
    String second = ia(4, "2001:db8:9::2");
    run(0, "link put nine 2001:db8:9::/64");
    Path file = write("nine.leases", DHCPD_HEADER + first + second + ia(5, "2001:db8:9::3"));
    run(0, "feed dhcpd --source nine " + file);
    write("nine.leases", DHCPD_HEADER + first + second.substring(0, 80));
    try (var tailer =
        node.startFeeder("nine", "dhcpd", file.toString(), "--follow", "--source=nine")) {
      await().atMost(TIMEOUT).until(() -> tailer.log().contains("ends in the middle of an entry"));
      assertThat(leases("link 2001:db8:9::1")).hasSize(3);

      Files.writeString(file, second.substring(80), StandardOpenOption.APPEND);
      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () ->
                  assertThat(leases("link 2001:db8:9::1"))
                      .containsExactlyInAnyOrder("2001:db8:9::1", "2001:db8:9::2"));
    }
  }

  private static String put(int client, String address, long cltt) {
    return "{\"op\":\"put\",\"client\":\"0003000102005e5000%02x\",\"address\":\"%s\",\"preferred\":4294967295,\"valid\":4294967295,\"cltt\":%d}\n"
        .formatted(client, address, cltt);
  }

  @Test
  void clientWithTooManyLeases_keepsItsStoredOnes_andDoesNotBlockTheResync() throws Exception {
    long cltt = 1_767_225_600;
    List<String> maxLeases = new ArrayList<>();
    for (int i = 1; i <= 4_096; i++) {
      maxLeases.add(put(1, "2001:db8:5::" + Integer.toHexString(i), cltt));
    }
    String feed = "feed json --sync --source five ";
    run(0, "link put five 2001:db8:5::/64");
    run(
        0,
        feed + write("most.jsonl", String.join("", maxLeases) + put(2, "2001:db8:5::1:0", cltt)));
    // One exchange renews a stored lease and adds one too many. Client 2 is gone.
    maxLeases.remove(0);
    maxLeases.add(put(1, "2001:db8:5::1", cltt + 1) + put(1, "2001:db8:5::ffff", cltt + 1));

    CommandResult fed = run(8, feed + write("more.jsonl", String.join("", maxLeases)));

    assertThat(fed.err()).contains("[TOO_MANY_LEASES]; skipped", "skipped 2");
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> assertThat(leases("link 2001:db8:5::1")).doesNotContain("2001:db8:5::1:0"));
    assertThat(leases("link 2001:db8:5::1")).hasSize(4_096).contains("2001:db8:5::1");
  }

  @Test
  void tabInConfiguration_isReportedWithLineNumber() throws Exception {
    Path file = write("tab.yaml", "cluster: lab\nhttp:\n\tlisten: 127.0.0.1:5474\n");

    CommandResult checked = program.run("node", "--config", file.toString(), "--check");

    assertThat(checked.exitCode()).isEqualTo(2);
    assertThat(checked.err()).contains("line 3 column 1: tab character found");
  }

  @Test
  @Tag("main-path")
  void libraryExample_printsTheLeases_andFailsWithoutAServer() throws Exception {
    write("LinkLeases.java", codeBlocks("api/java.md", "java").get(0));
    String command =
        codeBlocks("api/java.md", "sh").stream()
            .filter(block -> block.contains("LinkLeases.java"))
            .findFirst()
            .orElseThrow()
            .replace("lib/", program.lib() + "/");
    run(0, "link put seven 2001:db8:a::/64");
    run(
        0,
        "feed json --source seven " + write("seven.jsonl", put(7, "2001:db8:a::7", 1_767_225_600)));

    CommandResult found = execute("sh", "-c", command.replace("n1:547", leasequery));
    CommandResult failed =
        execute("sh", "-c", command.replace("n1:547", "127.0.0.1:" + (Ports.freeBase() + 1)));

    assertThat(found.out()).as(found.err()).isEqualTo("0003000102005e500007 2001:db8:a::7\n");
    assertThat(found.exitCode()).isZero();
    assertThat(failed.err()).contains("QueryFailedException");
    assertThat(failed.exitCode()).isEqualTo(1);
    assertThat(execute("sh", "-c", command.substring(0, command.indexOf("n1:547"))).err())
        .startsWith("Usage: LinkLeases");

    CommandResult withMaven = runExampleWithMaven();
    assertThat(withMaven.out()).as(withMaven.err()).contains(found.out());
    assertThat(withMaven.exitCode()).isZero();
  }

  // Runs the documented command outside the checkout. The local repository has Maven's plugins,
  // because the test has no network, but none of Bindery's artifacts.
  private static CommandResult runExampleWithMaven() throws IOException, InterruptedException {
    execute("cp", "-r", program.home().resolve("examples").toString(), "examples");
    Files.createSymbolicLink(directory.resolve("lib"), program.lib().toAbsolutePath());
    assertThat(directory.resolve("examples/java/src/main/java/LinkLeases.java"))
        .hasContent(codeBlocks("api/java.md", "java").get(0));
    Path repository = Files.createDirectory(directory.resolve("repository"));
    try (Stream<Path> groups = Files.list(Path.of(System.getProperty("localRepository")))) {
      for (Path group : groups.filter(path -> !path.endsWith("bindery")).toList()) {
        Files.createSymbolicLink(repository.resolve(group.getFileName()), group);
      }
    }
    String command =
        codeBlocks("api/java.md", "sh").stream()
            .filter(block -> block.startsWith("mvn "))
            .findFirst()
            .orElseThrow()
            .strip()
            .replace("n1:547", leasequery);
    return execute("sh", "-c", command + " --offline -Dmaven.repo.local=" + repository);
  }
}
