package bindery.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the error messages for invalid node configurations. */
final class ConfigErrorsTest {
  @TempDir private Path directory = Path.of("");

  private Path file(String text) throws IOException {
    return Files.writeString(directory.resolve("bindery.yaml"), text);
  }

  private List<String> problems(String text) throws IOException {
    Path file = file(text);
    return catchThrowableOfType(
            ConfigException.class, () -> NodeConfig.load(Map.of(), Map.of(), file))
        .problems();
  }

  @Test
  void load_severalErrors_reportsAll() throws Exception {
    List<String> problems =
        problems(
            """
            node: n9
            members: { n1: "127.0.0.1:5471", n2: "127.0.0.1:5481" }
            leasequery: { data-timeout: soon, max-conections: 3 }
            api: { listen: "192.0.2.1:5470" }
            """);

    assertThat(problems)
        .anySatisfy(p -> assertThat(p).contains("n9").contains("[n1, n2]"))
        .anySatisfy(p -> assertThat(p).contains("data-timeout").contains("soon").contains("30s"))
        .anySatisfy(
            p -> assertThat(p).contains("max-conections").contains("leasequery.max-connections"))
        .anySatisfy(p -> assertThat(p).contains("192.0.2.1:5470").contains("insecure: true"))
        .hasSize(4);
  }

  @Test
  void load_utf16WithByteOrderMark_isRead() throws Exception {
    Path file = directory.resolve("bindery.yaml");
    Files.write(file, "cluster: edge\r\n".getBytes(StandardCharsets.UTF_16));

    assertThat(NodeConfig.load(Map.of(), Map.of(), file).identity().cluster()).isEqualTo("edge");
  }

  @Test
  void load_invalidHosts_areRejected() throws Exception {
    List<String> problems =
        problems(
            """
            node: n1
            members: { n1: "my_node:16201", n2: "node_2.example.org:16211", n3: "::1:5471" }
            api: { listen: "my_node:5470" }
            http: { listen: "::1:5472" }
            """);

    assertThat(problems)
        .anySatisfy(p -> assertThat(p).contains("n1=my_node:16201", "underscores are not allowed"))
        .anySatisfy(p -> assertThat(p).contains("n2=node_2", "underscores are not allowed"))
        .anySatisfy(p -> assertThat(p).contains("n3=::1:5471", "write [::1]:5471"))
        .anySatisfy(p -> assertThat(p).contains("api.listen", "underscores are not allowed"))
        .anySatisfy(p -> assertThat(p).contains("http.listen", "write [::1]:5472"))
        .hasSize(5);
  }

  @Test
  void load_severalErrorsInOneList_reportsEachWithItsPosition() throws Exception {
    List<String> problems =
        problems(
            """
            members: { n1: "127.0.0.1:5471", n2: "127.0.0.1", "n 3": "127.0.0.1:5473" }
            leasequery:
              udp-listen: "[::]:547"
              output-memory: 300KiB
              sensitive-options: [ 39, 0, x ]
              requestors:
                - "::1"
                - relay1
                - { from: "2001:db8::1", query-type: [ 3 ], query-types: [ 9 ], data-timeout: soon }
                - { links: [ edge ] }
            """);

    assertThat(problems)
        .allSatisfy(p -> assertThat(p).contains("bindery.yaml: "))
        .anySatisfy(
            p ->
                assertThat(p).contains("members: n2=127.0.0.1: \"127.0.0.1\", the port is missing"))
        .anySatisfy(p -> assertThat(p).contains("members: n 3=127.0.0.1:5473: not a valid name"))
        .anySatisfy(p -> assertThat(p).contains("udp-listen: \"[::]:547\""))
        .anySatisfy(
            p -> assertThat(p).contains("output-memory: too small: 307200 bytes for 4 queries"))
        .anySatisfy(p -> assertThat(p).contains("sensitive-options: 0: too small"))
        .anySatisfy(p -> assertThat(p).contains("sensitive-options: x: not a whole number"))
        .anySatisfy(p -> assertThat(p).contains("requestors: entry 2 (relay1): not a prefix"))
        .anySatisfy(p -> assertThat(p).contains("entry 3 (2001:db8::1): query-type: unknown key"))
        .anySatisfy(p -> assertThat(p).contains("entry 3 (2001:db8::1): query-types: 9"))
        .anySatisfy(p -> assertThat(p).contains("entry 3 (2001:db8::1): data-timeout: \"soon\""))
        .anySatisfy(p -> assertThat(p).contains("entry 4: from: missing or not a string"))
        .hasSize(11);
  }

  @Test
  void load_notYaml_namesFileAndLine() throws Exception {
    assertThat(problems("cluster: [")).singleElement().asString().contains("line", "YAML");
  }

  @Test
  void load_tab_isNamedWithItsLine() throws Exception {
    assertThat(problems("node: n1\nhttp:\n\n\tlisten: x\n"))
        .singleElement()
        .asString()
        .contains("line 4 column 1: tab character found");
  }

  @Test
  void load_quoteMissing_namesTheProblemAndWhereItBegan() throws Exception {
    assertThat(problems("cluster: a\nnode: \"n1\n"))
        .singleElement()
        .asString()
        .contains("unexpected end", "quoted scalar from line 2 column 7");
  }

  @Test
  void load_keyTwice_isAProblem() throws Exception {
    assertThat(problems("node: n1\nnode: n2\n")).singleElement().asString().contains("node");
  }

  @Test
  void load_missingFile_isAProblem() {
    Path missing = directory.resolve("missing.yaml");

    assertThat(
            catchThrowableOfType(
                    ConfigException.class, () -> NodeConfig.load(Map.of(), Map.of(), missing))
                .problems())
        .singleElement()
        .asString()
        .contains("missing.yaml", "cannot read the file");
  }

  @Test
  void load_twoListenersOnOnePort_isAProblem() throws Exception {
    assertThat(problems("http: { listen: \"127.0.0.1:5470\" }"))
        .singleElement()
        .asString()
        .contains("5470", "api.listen", "http.listen");
  }

  @Test
  void load_raftPortUsedByAnotherListener_isAProblem() throws Exception {
    assertThat(problems("members: { n1: \"127.0.0.1:5470\", n2: \"127.0.0.1:5481\" }\nnode: n1\n"))
        .singleElement()
        .asString()
        .contains("api.listen: port 5470 is already used by members");
    assertThat(problems("api: { listen: \"127.0.0.1:5471\" }"))
        .singleElement()
        .asString()
        .contains("api.listen: port 5471 is already used by raft.listen");
  }

  @Test
  void load_secondDocument_isAProblem() throws Exception {
    assertThat(problems("node: n1\n---\nnode: n2\n"))
        .singleElement()
        .asString()
        .contains("line 3", "a second YAML document");
    assertThat(NodeConfig.load(Map.of(), Map.of(), file("---\nnode: n2\n...\n")).identity().node())
        .isEqualTo("n2");
  }

  @Test
  void load_nameStartsWithHyphen_reportsAllowedFirstCharacters() throws Exception {
    assertThat(problems("node: \"-n1\"\n"))
        .anySatisfy(
            problem -> assertThat(problem).contains("-n1", "starting with a letter or digit"));
  }

  @Test
  void load_blankValue_usesDefaultButEmptyStringIsRejected() throws Exception {
    assertThat(
            NodeConfig.load(
                    Map.of(), Map.of(), file("node:\nraft:\nleasequery: { requestors: [] }\n"))
                .identity()
                .node())
        .isEqualTo("n1");
    assertThat(problems("leasequery: { listen: \"\" }\nnode: \"\"\ndata: ''\nmembers: ''\n"))
        .anySatisfy(p -> assertThat(p).contains("leasequery.listen: \"\"", "ADDRESS:PORT"))
        .anySatisfy(p -> assertThat(p).contains("node: \"\""))
        .anySatisfy(p -> assertThat(p).contains("data: \"\", empty"))
        .anySatisfy(p -> assertThat(p).contains("members: \"\""))
        .hasSize(4);
  }

  @Test
  void load_wrongYamlShape_isRejected() throws Exception {
    assertThat(
            problems(
                """
                node: [ a ]
                cluster: { a: b }
                members: [ n1 ]
                leasequery: { requestors: { a: b } }
                raft: 7
                feed: ""
                """))
        .anySatisfy(p -> assertThat(p).contains("node: [\"a\"] (expected 1..64"))
        .anySatisfy(p -> assertThat(p).contains("cluster: {\"a\":\"b\"} (expected 1..64"))
        .anySatisfy(
            p ->
                assertThat(p)
                    .contains("members: [\"n1\"] (expected comma-separated NAME=HOST:PORT"))
        .anySatisfy(p -> assertThat(p).contains("leasequery.requestors: {").contains("2001:db8::"))
        .anySatisfy(
            p -> assertThat(p).contains("raft: 7 (expected a section", "such as raft.listen"))
        .anySatisfy(p -> assertThat(p).contains("feed: \"\" (expected a section"))
        .hasSize(6);
  }

  @Test
  void load_invalidValues_haveReadableMessages() throws Exception {
    assertThat(
            problems(
                """
                leasequery: { max-connections: many, max-queries-per-connection: 99999999999,
                              sensitive-options: [ x ], idle-timeout: 99999999d }
                store: { cache: 99999999999GiB }
                data: "/a\\0b"
                """))
        .anySatisfy(p -> assertThat(p).contains("\"many\", not a whole number (expected a number"))
        .anySatisfy(p -> assertThat(p).contains("\"99999999999\", out of range"))
        .anySatisfy(p -> assertThat(p).contains("x: not a whole number (expected an option code"))
        .anySatisfy(p -> assertThat(p).contains("\"99999999d\", longer than 36500d"))
        .anySatisfy(p -> assertThat(p).contains("\"99999999999GiB\", too large"))
        .anySatisfy(p -> assertThat(p).contains("not a valid path"))
        .hasSize(6);
  }

  @Test
  void load_unreadableFile_reportsTheCause() throws Exception {
    Path latin = Files.write(directory.resolve("latin.yaml"), new byte[] {'a', (byte) 0xfc});

    assertThat(problemsOf(latin))
        .contains("latin.yaml: cannot read the file: it is not valid UTF-8");
    assertThat(problemsOf(directory)).contains("cannot read the file: it is a directory");
    assertThat(problemsOf(directory.resolve("none.yaml")))
        .contains("none.yaml: cannot read the file: no such file");
  }

  private static String problemsOf(Path file) {
    ConfigException problem =
        catchThrowableOfType(
            ConfigException.class, () -> NodeConfig.load(Map.of(), Map.of(), file));
    return String.join("\n", problem.problems());
  }

  // S-53: such an option would still be sent inside the relay data.
  @Test
  void load_relayOptionHidden_isRejectedAndSuggestsRelayData() throws Exception {
    List<String> problems =
        problems(
            """
            leasequery:
              sensitive-options: [ 39, 37, 47, 18 ]
              requestors:
                - "::1"
                - { from: "2001:db8::1", hidden-options: [ 53 ] }
                - { from: "2001:db8::2", hidden-options: [ 47 ] }
            """);

    for (String code : List.of("18", "37", "53")) {
      assertThat(problems)
          .anySatisfy(
              p ->
                  assertThat(p)
                      .contains(
                          code
                              + " cannot be hidden separately, because it is returned only inside relay data")
                      .contains("47"));
    }
    assertThat(problems).noneSatisfy(p -> assertThat(p).contains("2001:db8::2"));
  }
}
