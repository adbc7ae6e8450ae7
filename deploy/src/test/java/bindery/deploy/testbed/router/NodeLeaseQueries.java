package bindery.deploy.testbed.router;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.client.SimulatedRelayHop;
import bindery.deploy.testbed.cluster.Node;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Queries one node for bindings and leases, either over a raw socket or with {@code bindery query}.
 */
public final class NodeLeaseQueries {
  private static final int CONNECT_TIMEOUT_MILLIS = 5_000;
  private static final int READ_TIMEOUT_MILLIS = 10_000;
  private static final byte[] ANY_LINK = new byte[16];
  private static final ObjectMapper MAPPER = new ObjectMapper();
  private static final HexFormat HEX = HexFormat.of();

  private NodeLeaseQueries() {}

  /** Returns the bindings of a link, using a raw query. */
  public static List<ParsedClientData> byLink(Node node, String link) throws IOException {
    return send(node, SocketRequestor.byLink(SimulatedRelayHop.parseAddress(link), false));
  }

  /** Returns the bindings of a link, using {@code bindery query link}. */
  public static List<ParsedClientData> byLink(PackagedProgram program, Node node, String link)
      throws IOException {
    PackagedProgram.CommandResult result =
        program.run("query", "link", link, "-o", "json", "--server", node.leasequeryAddress());
    if (result.exitCode() != 0 && result.exitCode() != 4) {
      throw new IOException(
          node.leasequeryAddress() + ": " + result.exitCode() + ", " + result.err());
    }
    List<ParsedClientData> bindings = new ArrayList<>();
    for (String line : result.out().lines().toList()) {
      JsonNode binding = MAPPER.readTree(line);
      SortedMap<String, ParsedClientData.Lifetimes> leases = new TreeMap<>();
      for (JsonNode lease : binding.get("leases")) {
        leases.put(
            key(lease),
            new ParsedClientData.Lifetimes(
                lease.get("preferred").asLong(), lease.get("valid").asLong()));
      }
      bindings.add(
          new ParsedClientData(
              binding.get("client").asText(), binding.get("clt_age").asLong(), leases, ""));
    }
    return bindings;
  }

  private static String key(JsonNode lease) {
    if (lease.has("address")) {
      return "address/"
          + HEX.formatHex(SimulatedRelayHop.parseAddress(lease.get("address").asText()))
          + "/128";
    }
    String[] parts = lease.get("prefix").asText().split("/", -1);
    return "prefix/" + HEX.formatHex(SimulatedRelayHop.parseAddress(parts[0])) + "/" + parts[1];
  }

  /** Returns the lease keys of the bindings with this relay-ID, on any link. */
  public static Set<String> byRelayId(Node node, String relay) throws IOException {
    return keys(send(node, SocketRequestor.byRelay(HEX.parseHex(relay), ANY_LINK, false)));
  }

  /** Returns the lease keys of the bindings with this remote-ID, on any link. */
  public static Set<String> byRemoteId(Node node, String remote) throws IOException {
    return keys(send(node, SocketRequestor.byRemote(HEX.parseHex(remote), ANY_LINK, false)));
  }

  /** Returns the lease keys of a client, on any link. */
  public static Set<String> byClient(Node node, byte[] client) throws IOException {
    return keys(send(node, SocketRequestor.byClient(client, ANY_LINK, false)));
  }

  private static Set<String> keys(List<ParsedClientData> bindings) {
    Set<String> keys = new TreeSet<>();
    bindings.forEach(data -> keys.addAll(data.leases().keySet()));
    return keys;
  }

  private static List<ParsedClientData> send(Node node, byte[] query) throws IOException {
    SocketRequestor.Answer answer =
        SocketRequestor.send(
            node.leasequerySocketAddress(), query, CONNECT_TIMEOUT_MILLIS, READ_TIMEOUT_MILLIS);
    if (answer.status() != 0 || answer.finalStatus() != 0) {
      throw new IOException(
          node.leasequeryAddress()
              + ": status "
              + answer.status()
              + ", final status "
              + answer.finalStatus());
    }
    return answer.clientData();
  }
}
