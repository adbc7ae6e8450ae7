package bindery.deploy.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.PackagedProgram.CommandResult;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.cluster.Ports;
import bindery.deploy.testbed.process.RestartableProcess;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests the packaged program on irregular lease files, Kea configurations, JSON lines and host
 * names that occur in practice.
 *
 * <p>One node receives all inputs, so the addresses in each input are rewritten to be unique. The
 * node runs as on a host without IPv6.
 */
final class RealWorldInputsIT {
  private static final Path INPUTS = Path.of("src/test/resources/inputs");
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /**
   * A lease file and its expected result.
   *
   * @param present the leases that must be returned, written as in the file
   * @param absent leases in the file that no client holds, which must not be returned
   */
  private record LeaseFileCase(
      int number, String file, List<String> present, List<String> absent) {}

  /**
   * A Kea configuration and its expected result.
   *
   * @param links the expected links, each with its prefixes and subnet ids
   */
  private record KeaConfigCase(int number, String file, Map<String, String> links) {}

  private static final List<LeaseFileCase> LEASE_FILE_CASES =
      List.of(
          leases(
              "upgraded-kea/kea-leases6.csv",
              "2001:db8:1::1 2001:db8:1::2 2001:db8:1::3 3fff:1:0:400::/56",
              ""),
          leases(
              "downgraded-kea/kea-leases6.csv",
              "2001:db8:1::2 2001:db8:1::3 2001:db8:1::6 2001:db8:1::7 3fff:1:0:500::/56",
              "2001:db8:1::1"),
          leases(
              "mixed-schema.csv",
              "2001:db8:1::1 2001:db8:1::2 3fff:1:0:300::/56 3fff:1:0:400::/56",
              ""),
          leases("pd-host-bits.csv", "3fff:1:0:100::/56", ""),
          leases(
              "pd-pool-host-bits.kea-2.2.csv",
              "3fff:1:0:100::/56 3fff:1:0:200::/56 3fff:1:0:300::/56 3fff:1:0:400::/56",
              ""),
          leases("blank-lines.csv", "2001:db8:1::1 2001:db8:1::2", ""),
          leases("bad-hwaddr.csv", "2001:db8:1::1 2001:db8:1::2", ""),
          leases("crlf-context-last.csv", "3fff:1:0:400::/56", ""),
          leases("crlf-state-last.csv", "2001:db8:1::1", "2001:db8:1::2"),
          leases("na-prefix-len-0.csv", "2001:db8:1::1 2001:db8:1::2", ""));

  private static final List<KeaConfigCase> CONFIG_CASES =
      List.of(
          config("host-bits.json", Map.of("/1", "2001:db8:1::/64 1")),
          config("half.json", Map.of("/1", "2001:db8:1::/64 1")),
          config("leading-zero.json", Map.of("/1", "2001:db8:1::/64 1")),
          config("blanks-in-subnet.json", Map.of("/1", "2001:db8:1::/64 1")),
          config("include.json", Map.of("/1", "2001:db8:1::/64 1")),
          config(
              "config-get.json",
              Map.of(
                  "/2", "2001:db8:1::/64 2",
                  "/3", "2001:db8:3::/64 3",
                  "/7", "2001:db8:2::/64 7",
                  "net", "2001:db8:5::/64 2001:db8:6::/64 1 10")),
          config(
              "no-id-numbering.json",
              Map.of(
                  "/2", "2001:db8:1::/64 2",
                  "/7", "2001:db8:2::/64 7",
                  "/3", "2001:db8:3::/64 3",
                  "/net", "2001:db8:5::/64 2001:db8:6::/64 1 10")),
          config(
              "shared-name-last.json",
              Map.of(
                  "pon/1/2", "2001:db8:2::/64 2",
                  "Geb\u00e4ude-7", "2001:db8:1::/64 1",
                  "campus", "2001:db8:3::/64 3")));

  @TempDir private static Path directory = Path.of("");

  private static final Map<String, CommandResult> results = new TreeMap<>();
  private static PackagedProgram program;
  private static Node node;
  private static String api;
  private static String leasequery;
  private static Set<String> returnedLeases;
  private static Map<String, String> links;

  private static int caseCount;

  private static LeaseFileCase leases(String file, String present, String absent) {
    return new LeaseFileCase(++caseCount, file, words(present), words(absent));
  }

  private static KeaConfigCase config(String file, Map<String, String> links) {
    return new KeaConfigCase(++caseCount, file, links);
  }

  private static List<String> words(String text) {
    return Stream.of(text.split(" ")).filter(word -> !word.isEmpty()).toList();
  }

  private static List<LeaseFileCase> leases() {
    return LEASE_FILE_CASES;
  }

  private static List<KeaConfigCase> configs() {
    return CONFIG_CASES;
  }

  /** Rewrites the addresses and clients in the text so that no other input uses them. */
  private static String makeUnique(int number, String text) {
    String hex = String.format(Locale.ROOT, "%02x", number);
    return text.replace("3fff:1:", "3fff:b" + hex + ":")
        .replace("2001:db8:", "3fff:a" + hex + ":")
        .replace("02:00:5e:10:00:", "02:00:5e:10:" + hex + ":")
        // Moves the recorded expiry times forward so that the leases are still valid.
        .replaceAll(",17975630\\d\\d,", ",2000000000,");
  }

  private static Path copyInput(int number, String file) throws IOException {
    Path from = INPUTS.resolve(file);
    Path target = Files.createDirectories(directory.resolve("input-" + number));
    try (Stream<Path> siblings = Files.list(from.getParent())) {
      for (Path sibling : siblings.filter(Files::isRegularFile).toList()) {
        Files.writeString(
            target.resolve(sibling.getFileName()),
            makeUnique(number, Files.readString(sibling, StandardCharsets.ISO_8859_1)),
            StandardCharsets.ISO_8859_1);
      }
    }
    return target.resolve(from.getFileName());
  }

  @BeforeAll
  static void startNodeAndFeedInputs() throws Exception {
    program = PackagedProgram.unpack(directory);
    node =
        new Node(program, directory, "n1", "[::]", Ports.of(Ports.freeBase(), 1))
            .setHost("127.0.0.1")
            .set("insecure", true)
            .set("leasequery.requestors", List.of("127.0.0.1"));
    node.process()
        .setEnvironment(RestartableProcess.javaOptions("-Djava.net.preferIPv4Stack=true"));
    node.start().awaitReady();
    api = node.apiAddress();
    leasequery = node.leasequeryAddress();
    StringBuilder keys = new StringBuilder();
    for (LeaseFileCase input : LEASE_FILE_CASES) {
      Path file = copyInput(input.number, "leases/" + input.file);
      results.put(
          input.file, command("feed", "kea-csv", file.toString(), "--source", "s" + input.number));
      Stream.concat(input.present.stream(), input.absent.stream())
          .forEach(
              lease ->
                  keys.append(makeUnique(input.number, lease).replace("/56", "")).append('\n'));
    }
    for (KeaConfigCase input : CONFIG_CASES) {
      Path file = copyInput(input.number, "kea-conf/" + input.file);
      results.put(
          input.file,
          command("link", "import-kea", file.toString(), "--source", "s" + input.number));
    }
    links = new TreeMap<>();
    for (JsonNode link : parseJsonLines(command("link", "list", "-o", "json").out())) {
      List<String> parts = new ArrayList<>();
      link.get("prefixes").forEach(prefix -> parts.add(prefix.asText()));
      link.get("subnets").forEach(subnet -> parts.add(subnet.get("subnet_id").asText()));
      links.put(link.get("name").asText(), String.join(" ", parts));
    }
    returnedLeases = query("address", keys.toString());
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static CommandResult command(String... words) {
    return program.run(
        Stream.concat(Stream.of(words), Stream.of("--server", api)).toArray(String[]::new));
  }

  private static List<JsonNode> parseJsonLines(String lines) throws IOException {
    List<JsonNode> objects = new ArrayList<>();
    for (String line : lines.lines().toList()) {
      objects.add(new ObjectMapper().readTree(line));
    }
    return objects;
  }

  /** Queries the keys, given one per line, and returns all leases found. */
  private static Set<String> query(String kind, String keys) throws IOException {
    CommandResult result =
        program
            .inProcess()
            .runWithInput(keys, "query", kind, "-", "-o", "json", "--server", leasequery);
    Set<String> leases = new TreeSet<>();
    for (JsonNode binding : parseJsonLines(result.out())) {
      for (JsonNode lease : binding.get("leases")) {
        leases.add(
            lease.has("prefix") ? lease.get("prefix").asText() : lease.get("address").asText());
      }
    }
    return leases;
  }

  @ParameterizedTest
  @MethodSource("leases")
  void leaseFile_irregular_yieldsSameLeasesAsKea(LeaseFileCase input) {
    CommandResult feed = Objects.requireNonNull(results.get(input.file));
    assertThat(feed.exitCode()).as(feed.err()).isZero();
    assertThat(returnedLeases)
        .as(feed.err())
        .containsAll(input.present.stream().map(lease -> makeUnique(input.number, lease)).toList())
        .doesNotContainAnyElementsOf(
            input.absent.isEmpty()
                ? List.of("none")
                : input.absent.stream().map(lease -> makeUnique(input.number, lease)).toList());
  }

  @ParameterizedTest
  @MethodSource("configs")
  void keaConfig_irregular_yieldsSameLinksAsKea(KeaConfigCase input) {
    CommandResult imported = Objects.requireNonNull(results.get(input.file));
    assertThat(imported.exitCode()).as(imported.err()).isZero();
    input.links.forEach(
        (name, parts) ->
            assertThat(links)
                .containsEntry(
                    name.startsWith("/") ? "s" + input.number + name : name,
                    makeUnique(input.number, parts)));
  }

  @Test
  void relayData_writtenByAnotherKeaVersion_isFoundByRelayId() throws Exception {
    assertThat(query("relay", "0003000102005e100001\n"))
        .containsExactlyInAnyOrder(
            LEASE_FILE_CASES.stream()
                .filter(
                    input ->
                        Set.of("mixed-schema.csv", "crlf-context-last.csv").contains(input.file))
                .map(input -> makeUnique(input.number, "3fff:1:0:400::/56"))
                .toArray(String[]::new));
  }

  @Test
  void keaConfig_duplicateKey_isReportedWithoutParserInternals() {
    CommandResult result =
        command("link", "import-kea", INPUTS.resolve("kea-conf/twice-key.json").toString());
    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.err())
        .contains("duplicate key valid-lifetime")
        .doesNotContain("ObjectNode", "Feature");
  }

  @Test
  void subnets_renumbered_keepLeasesOnCorrectLinks() throws Exception {
    for (String state : List.of("before", "after")) {
      for (String words :
          List.of("link import-kea " + state + ".json", "feed kea-csv " + state + ".csv --yes")) {
        String[] word = words.split(" ");
        word[2] = INPUTS.resolve("renumbered").resolve(word[2]).toString();
        CommandResult result = command(word);
        assertThat(result.exitCode()).as(result.err()).isZero();
      }
    }
    // Re-homing and lease removal continue after the command has exited.
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> {
              assertThat(query("link", "2001:db8:d::1\n"))
                  .containsExactly("3fff:d:0:400::/56", "3fff:d:0:700::/56");
              assertThat(query("link", "2001:db8:c::1\n"))
                  .containsExactly("3fff:c:0:300::/56", "3fff:c:0:600::/56");
              assertThat(query("link", "2001:db8:b::1\n")).isEmpty();
            });
  }

  @Test
  void jsonLines_handwritten_areAcceptedOrReportedByLine() {
    CommandResult result =
        command("feed", "json", INPUTS.resolve("json/typed.jsonl").toString(), "--source", "hand");
    assertThat(result.exitCode()).isEqualTo(8);
    assertThat(result.err().lines().filter(line -> line.contains("typed.jsonl:"))).hasSize(18);
    assertThat(result.err()).contains("read 22 lines, accepted 4");
  }

  @Test
  void hostWithUnderscore_isRejectedByCheckStartupAndCli() {
    String file = INPUTS.resolve("underscore-host.yaml").toString();
    for (CommandResult result :
        List.of(
            program.run("node", "--check", "--config", file),
            program.run("node", "--config", file),
            program.run("status", "--server", "my_node"))) {
      assertThat(result.exitCode()).isEqualTo(2);
      assertThat(result.err())
          .contains("\"my_node\" is not a valid host", "underscores are not allowed in host names");
    }
  }
}
