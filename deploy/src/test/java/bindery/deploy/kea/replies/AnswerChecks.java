package bindery.deploy.kea.replies;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.kea.SubscriberLine;
import bindery.deploy.kea.SubscriberNetwork;
import bindery.deploy.kea.SubscriberNetwork.Port;
import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.client.DhcpLease;
import bindery.deploy.testbed.client.SimulatedRelayHop;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.router.ParsedClientData;
import bindery.deploy.testbed.router.SocketRequestor;
import bindery.simulator.world.Fault;
import bindery.simulator.world.Judge;
import bindery.simulator.world.Ledger;
import bindery.simulator.world.Sighting;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Compares the cluster's answers, lookups and routes with the {@link KeaRecords}, once.
 *
 * <p>Each lease must be as its client was given it. It may instead be as Kea's own leasequery has
 * it, because the cluster cannot know more than Kea. If Kea has dropped the relay data, the line
 * must still be right, provided that the cluster knew it. Leases that expire meanwhile are not
 * judged.
 */
final class AnswerChecks {
  private static final HexFormat HEX = HexFormat.of();
  private static final ObjectMapper MAPPER = new ObjectMapper();
  private static final byte[] ANY_LINK = new byte[16];
  private static final int TIMEOUT_MILLIS = 30_000;
  private static final int NOT_CONFIGURED = 9;
  private static final long MARGIN_MILLIS = 2_000;

  private final Testbed testbed;
  private final KeaRecords records;
  private final List<SubscriberLine> lines;
  private final long start = System.currentTimeMillis();
  private final Map<String, Holder> kea = new TreeMap<>();
  private final Map<String, Holder> ours = new TreeMap<>();
  private final Map<String, Map<String, Holder>> keaAnswers = new HashMap<>();
  private final Map<String, Optional<SubscriberLine>> linesByRelayData = new HashMap<>();
  private int withoutKeaLine;

  private record Holder(String client, @Nullable SubscriberLine line) {}

  AnswerChecks(Testbed testbed, KeaRecords records, List<SubscriberLine> lines) {
    this.testbed = testbed;
    this.records = records;
    this.lines = lines;
  }

  /** Returns the number of leases whose line was right although Kea had dropped it. */
  int withoutKeaLine() {
    return withoutKeaLine;
  }

  int leases() {
    return ours.size();
  }

  /** Judges the queries by link at the first node. The other checks build on their result. */
  void judgeLinks() throws IOException {
    for (String subnet : SubscriberNetwork.SUBNETS) {
      kea.putAll(queryKea(byLink(subnet)));
    }
    List<String> wrong = new ArrayList<>();
    for (String link : links()) {
      Map<String, Holder> found =
          query(testbed.nodes().get(0).leasequerySocketAddress(), byLink(link));
      ours.putAll(found);
      found.keySet().stream()
          .filter(lease -> !isOnLink(lease, link))
          .forEach(lease -> wrong.add(lease + " is on the link of " + link));
    }
    List<LineGrant> live =
        records.replies.latest().stream()
            .filter(it -> it.validUntil() > start && !it.isRegistered())
            .toList();
    List<Sighting> seen = new ArrayList<>();
    ours.forEach(
        (lease, it) ->
            seen.add(
                new Sighting(
                    lease,
                    it.client(),
                    it.line() == null ? "no line" : LineGrant.nameOf(it.line()))));
    Judge judge = new Judge(seen);
    for (Fault fault : judge.judgeRoutes(live, live)) {
      if (isStable(fault.subject()) && !isAsInKea(fault.subject())) {
        wrong.add(fault + "; Kea has " + kea.get(fault.subject()));
      }
    }
    for (LineGrant grant : live) {
      if (isStable(grant.lease()) && judge.judgeRoute(grant).isEmpty()) {
        Holder keas = kea.get(grant.lease());
        withoutKeaLine += keas != null && keas.line() == null ? 1 : 0;
        grant.isConfirmed = true;
      }
    }
    assertThat(wrong).isEmpty();
  }

  private static List<String> links() {
    return List.of(Port.FIBRE.link, Port.DSL.link, Port.VLAN.link, Port.CABLE.link);
  }

  private boolean isOnLink(String lease, String link) {
    return records.latest(lease).map(grant -> grant.line.port().link.equals(link)).orElse(true);
  }

  // Kea and the cluster count lifetimes in whole seconds.
  private boolean isStable(String lease) {
    long now = System.currentTimeMillis();
    return records
        .latest(lease)
        .filter(grant -> grant.line.port() == Port.DSL)
        .filter(
            grant ->
                grant.from() + SubscriberNetwork.DSL_LIFETIME_SECONDS * 1_000 + MARGIN_MILLIS
                    > start)
        .filter(grant -> grant.validUntil() - MARGIN_MILLIS < now)
        .isEmpty();
  }

  private boolean isAsInKea(String lease) {
    Holder our = ours.get(lease);
    Holder keas = kea.get(lease);
    if (our == null || keas == null || keas.line() != null) {
      return Objects.equals(our, keas);
    }
    return our.client().equals(keas.client())
        && records
            .latest(lease)
            .filter(it -> it.validUntil() > start && !it.isRegistered() && it.isConfirmed)
            .isEmpty();
  }

  /** Judges every query type at every node, for these clients and their lines. */
  void judgeQueries(List<String> clients) throws IOException {
    for (Node node : testbed.nodes()) {
      InetSocketAddress address = node.leasequerySocketAddress();
      for (String link : links()) {
        expect(address, byLink(link), lease -> isOnLink(lease, link));
      }
      for (Port port : List.of(Port.FIBRE, Port.REMOTE)) {
        expectByLine(
            address,
            SocketRequestor.byRelay(port.relayId(), ANY_LINK, true),
            line -> (line.port() == Port.REMOTE) == (port == Port.REMOTE));
      }
      for (String client : clients) {
        expect(
            address,
            SocketRequestor.byClient(HEX.parseHex(client), ANY_LINK, true),
            lease -> Objects.requireNonNull(ours.get(lease)).client().equals(client));
      }
      List<LineGrant> grants =
          records.replies.latest().stream().filter(it -> clients.contains(it.client())).toList();
      for (SubscriberLine line : grants.stream().map(it -> it.line).distinct().toList()) {
        expectByLine(
            address, SocketRequestor.byRemote(line.remoteId(), ANY_LINK, true), line::equals);
      }
      for (LineGrant grant : grants) {
        judgeAddress(address, grant);
      }
    }
  }

  private void judgeAddress(InetSocketAddress node, LineGrant grant) throws IOException {
    byte[] address = HEX.parseHex(Ledger.addressOf(grant.lease()));
    Holder found =
        query(node, SocketRequestor.byAddress(address, ANY_LINK, true), NOT_CONFIGURED)
            .get(grant.lease());
    if (isStable(grant.lease())) {
      assertThat(found).as("by address: %s", grant).isEqualTo(ours.get(grant.lease()));
    }
  }

  // Kea's own answer to the same query must not have a right lease that ours lacks.
  private void expectByLine(InetSocketAddress node, byte[] query, Predicate<SubscriberLine> matches)
      throws IOException {
    Map<String, Holder> found =
        expect(
            node,
            query,
            lease ->
                Optional.ofNullable(Objects.requireNonNull(ours.get(lease)).line())
                    .filter(matches)
                    .isPresent());
    Set<String> right = new TreeSet<>(queryKea(query).keySet());
    right.removeIf(
        lease ->
            !isStable(lease)
                || records
                    .latest(lease)
                    .filter(it -> it.validUntil() > start && matches.test(it.line))
                    .isEmpty());
    assertThat(found.keySet()).containsAll(right);
  }

  @CanIgnoreReturnValue
  private Map<String, Holder> expect(
      InetSocketAddress node, byte[] query, Predicate<String> matches) throws IOException {
    Map<String, Holder> found = query(node, query);
    Map<String, Holder> expected = new TreeMap<>(ours);
    expected.keySet().removeIf(matches.negate());
    assertSameStable(found, expected, "query " + HEX.formatHex(query) + " at " + node);
    return found;
  }

  private <T> void assertSameStable(Map<String, T> found, Map<String, T> expected, String what) {
    Set<String> leases = new TreeSet<>(found.keySet());
    leases.addAll(expected.keySet());
    assertThat(
            leases.stream()
                .filter(it -> isStable(it) && !Objects.equals(found.get(it), expected.get(it)))
                .map(it -> it + ": " + found.get(it) + " (expected " + expected.get(it) + ")"))
        .as(what)
        .isEmpty();
  }

  /** Judges {@code bindery lease find}, which must also have the registered addresses. */
  void judgeLookup() throws IOException {
    Map<String, String> found = new TreeMap<>();
    String out =
        testbed.bindery("lease", "find", "2000::/3", "--limit", "10000", "-o", "json").out();
    for (String row : out.lines().toList()) {
      JsonNode lease = MAPPER.readTree(row);
      found.put(
          DhcpLease.keyOf(lease.get("lease").asText()),
          String.join(
              " ",
              lease.get("client").asText(),
              lease.get("remote_ids").path(0).asText(),
              lease.path("modem_address").asText(),
              lease.path("registered").asText()));
    }
    Map<String, String> expected = new TreeMap<>();
    ours.forEach((lease, holder) -> expected.put(lease, describe(holder, false)));
    records.replies.latest().stream()
        .filter(LineGrant::isRegistered)
        .forEach(it -> expected.put(it.lease(), describe(new Holder(it.client(), null), true)));
    assertSameStable(found, expected, "lease find");
  }

  private static String describe(Holder holder, boolean isRegistered) {
    SubscriberLine line = holder.line();
    return String.join(
        " ",
        holder.client(),
        line == null ? "" : LineGrant.nameOf(line),
        line == null ? "" : line.modem(),
        String.valueOf(isRegistered));
  }

  /** Judges {@code bindery routes}: each prefix and host route of a line goes to its own port. */
  void judgeRoutes() {
    PackagedProgram.CommandResult result =
        testbed
            .program()
            .run("routes", "--dry-run", "--server", testbed.nodes().get(1).leasequeryAddress());
    Map<String, String> found = new TreeMap<>();
    for (String row : result.out().lines().filter(it -> it.startsWith("route add")).toList()) {
      String[] words = row.split(" ", -1);
      String destination = row.contains(" proto 164 ") ? words[2].replace("/128", "") : words[2];
      found.put(DhcpLease.keyOf(destination), words[4] + " " + words[6]);
    }
    Map<String, String> expected = new TreeMap<>();
    ours.forEach(
        (lease, holder) -> {
          SubscriberLine line = holder.line();
          if (line == null) {
            found.remove(lease); // it may go to a leased address
          } else if ((lease.startsWith("prefix/") || found.containsKey(lease))
              && line.port() != Port.REMOTE) {
            expected.put(lease, line.peer() + " " + line.port().device());
          }
        });
    assertSameStable(found, expected, "routes: " + result.err());
  }

  // Sends each query only once, because many short connections can crash Kea 3.0.4.
  private Map<String, Holder> queryKea(byte[] query) throws IOException {
    Map<String, Holder> answer = keaAnswers.get(HEX.formatHex(query));
    if (answer == null) {
      answer = query(SubscriberNetwork.KEA_LEASEQUERY, query);
      keaAnswers.put(HEX.formatHex(query), answer);
    }
    return answer;
  }

  private static byte[] byLink(String address) {
    return SocketRequestor.byLink(SimulatedRelayHop.parseAddress(address), true);
  }

  private Map<String, Holder> query(InetSocketAddress server, byte[] query) throws IOException {
    return query(server, query, 0);
  }

  private Map<String, Holder> query(InetSocketAddress server, byte[] query, int allowedStatus)
      throws IOException {
    SocketRequestor.Answer answer =
        SocketRequestor.send(server, query, TIMEOUT_MILLIS, TIMEOUT_MILLIS);
    assertThat(answer.finalStatus()).as("status from %s", server).isIn(0, allowedStatus);
    Map<String, Holder> leases = new TreeMap<>();
    for (ParsedClientData data : answer.clientData()) {
      SubscriberLine line =
          linesByRelayData
              .computeIfAbsent(
                  data.relayData(),
                  relayData -> lines.stream().filter(it -> it.isIn(relayData)).findFirst())
              .orElse(null);
      data.leases()
          .forEach(
              (lease, lifetimes) -> {
                if (lifetimes.valid() > 0) {
                  leases.put(lease, new Holder(data.client(), line));
                }
              });
    }
    return leases;
  }
}
