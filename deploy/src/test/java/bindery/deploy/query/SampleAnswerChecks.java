package bindery.deploy.query;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.judge.KeaOracle;
import bindery.deploy.judge.KeaOracle.Binding;
import bindery.deploy.judge.TsharkDecoder;
import bindery.deploy.judge.TsharkDecoder.DecodedPacket;
import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.client.RawDhcpOption;
import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.router.ParsedClientData;
import bindery.deploy.testbed.router.SocketRequestor;
import bindery.deploy.testbed.router.SocketRequestor.Answer;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that three nodes loaded with a real Kea lease file answer every query type as {@link
 * KeaOracle} predicts. tshark also checks the wire format of the answers.
 */
abstract class SampleAnswerChecks {
  private static final HexFormat HEX = HexFormat.of();
  private static final byte[] ANY_LINK = new byte[16];

  /**
   * Tolerance for comparing lifetimes and ages with the clock, since a busy machine may be this
   * late.
   */
  private static final long TOLERANCE_SECONDS = 600;

  private final Path directory;

  private final PackagedProgram program;
  private final Cluster cluster;
  private final KeaOracle oracle;
  private final String importOutput;

  /** The frames that the first node sent during this test. */
  private final List<byte[]> receivedFrames = new ArrayList<>();

  SampleAnswerChecks(SampleCluster sample, Path directory) {
    this.directory = directory;
    program = sample.program();
    cluster = sample.nodes();
    oracle = sample.oracle();
    importOutput = sample.importOutput();
  }

  @Test
  void sample_hasEnoughVarietyForTheTests() {
    assertThat(oracle.bindings().size()).isGreaterThan(4_000);
    assertThat(oracle.relayIds().size()).isGreaterThanOrEqualTo(3);
    assertThat(oracle.links()).anySatisfy(link -> assertThat(link.prefixes()).hasSize(2));
  }

  @Test
  void readme_importCommands_showsActualOutput() throws IOException {
    Matcher documented =
        Pattern.compile("The first command reports `([^`]+)`, the second `([^`]+)`")
            .matcher(Files.readString(Path.of("..", "README.md")));
    assertThat(documented.find()).isTrue();
    assertThat(importOutput).contains(documented.group(1), documented.group(2));
  }

  @Test
  void hash_isEqualOnEveryNode() {
    PackagedProgram.CommandResult result =
        program.run(
            "hash",
            "--server",
            cluster.node(1).apiAddress()
                + ","
                + cluster.node(2).apiAddress()
                + ","
                + cluster.node(3).apiAddress(),
            "-o",
            "json");
    assertThat(result.exitCode()).as(result.err()).isZero();
    List<String> nodes = result.out().lines().toList();
    assertThat(nodes).hasSize(3);
    assertThat(nodes.stream().map(line -> line.substring(line.indexOf("\"hash\":"))).distinct())
        .singleElement()
        .asString()
        .matches("\"hash\":\"[0-9a-f]{64}\"}");
    assertThat(nodes)
        .allSatisfy(
            line -> assertThat(line).contains("\"bindings\":" + oracle.bindings().size() + ","));
  }

  @Test
  void byRelay_everyRelayOnEveryNode_matchesLeaseFile() throws Exception {
    for (String relay : oracle.relayIds()) {
      assertEveryNodeReturns(
          SocketRequestor.byRelay(HEX.parseHex(relay), ANY_LINK, true),
          oracle.bindingsWhere(b -> b.relayIds.contains(relay)),
          true);
    }
  }

  @Test
  void byRelay_withLink_returnsOnlyThatLink() throws Exception {
    String relay = oracle.relayIds().first();
    for (KeaOracle.Link link : oracle.links()) {
      assertEveryNodeReturns(
          SocketRequestor.byRelay(HEX.parseHex(relay), addressIn(link.prefixes().get(0)), false),
          oracle.bindingsWhere(b -> b.relayIds.contains(relay) && b.link.equals(link.name())),
          false);
    }
  }

  @Test
  void byLink_everyPrefixOnEveryNode_matchesLeaseFile() throws Exception {
    for (KeaOracle.Link link : oracle.links()) {
      for (String prefix : link.prefixes()) {
        assertEveryNodeReturns(
            SocketRequestor.byLink(addressIn(prefix), false),
            oracle.bindingsWhere(b -> b.link.equals(link.name())),
            false);
      }
    }
  }

  @Test
  void byRemote_sampledOnEveryNode_matchesLeaseFile() throws Exception {
    for (String remote : sampleOf(List.copyOf(oracle.remoteIds()), 40)) {
      assertEveryNodeReturns(
          SocketRequestor.byRemote(HEX.parseHex(remote), ANY_LINK, true),
          oracle.bindingsWhere(b -> b.remoteIds.contains(remote)),
          true);
    }
  }

  @Test
  void byClient_sampledOnEveryNode_matchesLeaseFile() throws Exception {
    for (Binding binding : sampleOf(oracle.bindings(), 60)) {
      assertEveryNodeReturns(
          SocketRequestor.byClient(HEX.parseHex(binding.client), ANY_LINK, true),
          oracle.bindingsWhere(b -> b.client.equals(binding.client)),
          true);
    }
  }

  @Test
  void byAddress_sampledOnEveryNode_returnsHoldersWholeBinding() throws Exception {
    for (Binding binding : sampleOf(oracle.bindings(), 60)) {
      for (String lease : binding.leases.keySet()) {
        byte[] address = HEX.parseHex(lease.split("/", -1)[1]);
        if (lease.startsWith("prefix/")) {
          address[15] = 0x2a; // inside the delegated prefix (S-63)
        }
        assertEveryNodeReturns(
            SocketRequestor.byAddress(address, ANY_LINK, false), List.of(binding), false);
      }
    }
  }

  /**
   * Queries every node, and asserts that each returns exactly the expected bindings in a
   * well-formed answer.
   */
  private void assertEveryNodeReturns(byte[] query, List<Binding> expected, boolean relayData)
      throws Exception {
    for (int node = 1; node <= 3; node++) {
      Answer answer = SocketRequestor.send(cluster.node(node).leasequeryPort(), query);
      assertFraming(answer);
      assertContent(answer.clientData(), expected, relayData);
      // tshark needs only one node's frames, since the content is compared on every node.
      if (node == 1) {
        receivedFrames.addAll(answer.frames());
      }
    }
  }

  /**
   * S-30..S-43: expects REPLY, DATA.., DONE with one transaction id, or only a REPLY if nothing
   * matches.
   */
  private static void assertFraming(Answer answer) {
    List<byte[]> frames = answer.frames();
    for (int i = 0; i < frames.size(); i++) {
      byte[] frame = frames.get(i);
      int last = frames.size() - 1;
      int expected =
          i == 0 ? SocketRequestor.REPLY : i == last ? SocketRequestor.DONE : SocketRequestor.DATA;
      assertThat((int) frame[2]).isEqualTo(expected);
      assertThat(HEX.formatHex(frame, 3, 6)).isEqualTo(HEX.formatHex(answer.query(), 3, 6));
      Set<Integer> codes = new HashSet<>();
      RawDhcpOption.parse(frame, 6, frame.length).forEach(o -> codes.add(o.code()));
      if (i == 0) {
        assertThat(codes).contains(1, 2).doesNotContain(13);
      } else {
        assertThat(codes).isEqualTo(i == last ? Set.of() : Set.of(45));
      }
    }
    assertThat(answer.clientData()).hasSize(Math.max(0, frames.size() - 1));
  }

  private static void assertContent(
      List<ParsedClientData> actual, List<Binding> expected, boolean relayData) {
    assertThat(actual.stream().map(d -> d.client() + d.leases().keySet()).sorted())
        .containsExactlyElementsOf(
            expected.stream().map(b -> b.client + b.leases.keySet()).sorted().toList());
    long now = System.currentTimeMillis() / 1_000;
    Map<String, List<ParsedClientData>> byClient =
        actual.stream().collect(Collectors.groupingBy(ParsedClientData::client));
    for (Binding binding : expected) {
      ParsedClientData data =
          byClient.getOrDefault(binding.client, List.of()).stream()
              .filter(d -> d.leases().keySet().equals(binding.leases.keySet()))
              .findFirst()
              .orElseThrow();
      assertThat(data.cltAge())
          .isBetween(
              now - binding.cltt - TOLERANCE_SECONDS, now - binding.cltt + TOLERANCE_SECONDS);
      assertThat(data.relayData()).isEqualTo(relayData ? binding.relayData : "");
      binding.leases.forEach(
          (key, lease) -> {
            ParsedClientData.Lifetimes lifetimes = Objects.requireNonNull(data.leases().get(key));
            assertLifetime(lifetimes.valid(), lease.validUntil(), now);
            assertLifetime(lifetimes.preferred(), lease.preferredUntil(), now);
          });
    }
  }

  /** S-58: expects the remaining seconds; an infinite lifetime stays infinite. */
  private static void assertLifetime(long actual, long until, long now) {
    if (until == KeaOracle.INFINITE) {
      assertThat(actual).isEqualTo(KeaOracle.INFINITE);
    } else {
      assertThat(actual)
          .isBetween(until - now - TOLERANCE_SECONDS, until - now + TOLERANCE_SECONDS);
    }
  }

  /**
   * Decodes the answers with tshark. Only the empty DONE, which tshark does not know, may be
   * reported as malformed. All answers of a test are decoded in one run, because starting tshark
   * takes longer than decoding.
   */
  @AfterEach
  void assertWireFormat() throws Exception {
    List<DecodedPacket> packets =
        TsharkDecoder.decode(directory, cluster.node(1).leasequeryPort(), receivedFrames);
    assertThat(packets).hasSameSizeAs(receivedFrames);
    for (int i = 0; i < packets.size(); i++) {
      DecodedPacket packet = packets.get(i);
      byte[] frame = receivedFrames.get(i);
      assertThat(packet.messageType()).isEqualTo(frame[2]);
      if (packet.malformed()) {
        assertThat(frame[2]).isEqualTo((byte) SocketRequestor.DONE);
        assertThat(frame).hasSize(6);
      }
    }
  }

  private static byte[] addressIn(String prefix) throws Exception {
    byte[] address = InetAddress.getByName(prefix.substring(0, prefix.indexOf('/'))).getAddress();
    address[15] |= 0x7f;
    return address;
  }

  private static <T> List<T> sampleOf(List<T> all, int count) {
    int step = Math.max(1, all.size() / count);
    List<T> selected = new ArrayList<>();
    for (int i = 0; i < all.size() && selected.size() < count; i += step) {
      selected.add(all.get(i));
    }
    return selected;
  }
}
