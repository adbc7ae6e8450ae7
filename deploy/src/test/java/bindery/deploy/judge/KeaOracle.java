package bindery.deploy.judge;

import bindery.deploy.testbed.client.RawDhcpOption;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Computes the expected bindings from a Kea configuration and lease file. It follows the RFCs and
 * uses no production code.
 */
public final class KeaOracle {
  public static final long INFINITE = 0xffff_ffffL;

  private static final HexFormat HEX = HexFormat.of();
  private static final ObjectMapper MAPPER =
      JsonMapper.builder()
          .configure(JsonParser.Feature.ALLOW_COMMENTS, true)
          .configure(JsonParser.Feature.ALLOW_YAML_COMMENTS, true)
          .build();

  public record Link(String name, List<String> prefixes) {}

  /** A live lease. Times are in epoch seconds, or {@link #INFINITE}. */
  public record Lease(long preferredUntil, long validUntil) {}

  /** The leases and relay data of one client on one link. */
  public static final class Binding {
    public final String client;
    public final String link;
    public long cltt;
    public String relayData = "";
    public SortedSet<String> relayIds = new TreeSet<>();
    public SortedSet<String> remoteIds = new TreeSet<>();
    public final SortedMap<String, Lease> leases = new TreeMap<>();

    public Binding(String client, String link) {
      this.client = client;
      this.link = link;
    }
  }

  private final Map<Long, String> linkOfSubnet = new HashMap<>();
  private final Map<String, Link> links = new TreeMap<>();
  private final Map<String, Binding> bindings = new TreeMap<>();

  private KeaOracle() {}

  public static KeaOracle read(Path config, Path leases) throws IOException {
    KeaOracle oracle = new KeaOracle();
    JsonNode dhcp6 = MAPPER.readTree(Files.readString(config)).get("Dhcp6");
    dhcp6.path("subnet6").forEach(subnet -> oracle.addSubnet(subnet, null));
    for (JsonNode network : dhcp6.path("shared-networks")) {
      network
          .path("subnet6")
          .forEach(subnet -> oracle.addSubnet(subnet, network.get("name").asText()));
    }
    oracle.applyRows(Files.readAllLines(leases, StandardCharsets.UTF_8));
    return oracle;
  }

  private void addSubnet(JsonNode subnet, @org.jspecify.annotations.Nullable String network) {
    long id = subnet.get("id").asLong();
    String name = network == null ? "kea/" + id : network;
    linkOfSubnet.put(id, name);
    links
        .computeIfAbsent(name, n -> new Link(n, new ArrayList<>()))
        .prefixes()
        .add(subnet.get("subnet").asText());
  }

  private void applyRows(List<String> lines) throws IOException {
    List<String> names = List.of(lines.get(0).split(",", -1));
    // Maps each lease key to the binding that holds the lease.
    Map<String, Binding> holders = new HashMap<>();
    for (String line : lines.subList(1, lines.size())) {
      String[] cells = line.split(",", -1);
      Map<String, String> row = new HashMap<>();
      for (int i = 0; i < names.size() && i < cells.length; i++) {
        row.put(names.get(i), cells[i]);
      }
      applyRow(row, holders);
    }
    bindings.values().removeIf(binding -> binding.leases.isEmpty());
  }

  private void applyRow(Map<String, String> row, Map<String, Binding> holders) throws IOException {
    boolean prefix = Objects.requireNonNull(row.get("lease_type")).equals("2");
    byte[] address = InetAddress.getByName(row.get("address")).getAddress();
    String key =
        prefix
            ? "prefix/" + HEX.formatHex(address) + "/" + row.get("prefix_len")
            : "address/" + HEX.formatHex(address) + "/128";
    long valid = Long.parseLong(row.get("valid_lifetime"));
    long preferred = Long.parseLong(row.get("pref_lifetime"));
    long expire = Long.parseLong(row.get("expire"));
    long cltt = expire - valid;
    int state = Integer.parseInt(row.get("state"));
    Binding holder = holders.remove(key);
    if (holder != null) {
      holder.leases.remove(key);
    }
    String client = Objects.requireNonNull(row.get("duid")).replace(":", "");
    if (state == 1 || client.length() < 6) {
      return; // declined: ends the lease and names no client
    }
    String link = Objects.requireNonNull(linkOfSubnet.get(Long.parseLong(row.get("subnet_id"))));
    Binding binding = bindings.computeIfAbsent(client + "@" + link, k -> new Binding(client, link));
    if (cltt >= binding.cltt) {
      binding.cltt = cltt;
      applyRelays(binding, row.getOrDefault("user_context", ""));
    }
    if (state == 0 && valid > 0) {
      binding.leases.put(
          key,
          new Lease(
              preferred == INFINITE ? INFINITE : cltt + preferred,
              valid == INFINITE ? INFINITE : expire));
      holders.put(key, binding);
    }
  }

  private static void applyRelays(Binding binding, String escaped) throws IOException {
    binding.relayData = "";
    if (escaped.isEmpty()) {
      return;
    }
    JsonNode isc = MAPPER.readTree(unescape(escaped)).path("ISC");
    JsonNode relays = isc.has("relay-info") ? isc.get("relay-info") : isc.path("relays");
    if (relays.isEmpty()) {
      return;
    }
    binding.relayIds = new TreeSet<>();
    binding.remoteIds = new TreeSet<>();
    byte[] message = new byte[0];
    for (int i = relays.size() - 1; i >= 0; i--) {
      message = applyHop(binding, relays.get(i), message);
    }
    byte[] source = InetAddress.getByName(relays.get(0).path("link").asText("::")).getAddress();
    binding.relayData = HEX.formatHex(source) + HEX.formatHex(message);
  }

  private static byte[] applyHop(Binding binding, JsonNode hop, byte[] inner) throws IOException {
    String text = hop.path("options").asText("");
    byte[] options = HEX.parseHex(text.startsWith("0x") ? text.substring(2) : text);
    for (RawDhcpOption option : RawDhcpOption.parse(options, 0, options.length)) {
      if (option.code() == 53) {
        binding.relayIds.add(HEX.formatHex(option.data()));
      } else if (option.code() == 37) {
        binding.remoteIds.add(HEX.formatHex(option.data()));
      }
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(12);
    out.write(hop.get("hop").asInt());
    out.write(InetAddress.getByName(hop.get("link").asText()).getAddress());
    out.write(InetAddress.getByName(hop.get("peer").asText()).getAddress());
    out.write(options);
    if (inner.length > 0) {
      out.write(ByteBuffer.allocate(4).putShort((short) 9).putShort((short) inner.length).array());
      out.write(inner);
    }
    return out.toByteArray();
  }

  /** Decodes Kea's escapes: {@code &#x} and two hex digits, with no semicolon. */
  private static String unescape(String text) {
    StringBuilder plain = new StringBuilder(text.length());
    int position = 0;
    while (position < text.length()) {
      if (text.startsWith("&#x", position)) {
        plain.append((char) Integer.parseInt(text.substring(position + 3, position + 5), 16));
        position += 5;
      } else {
        plain.append(text.charAt(position++));
      }
    }
    return plain.toString();
  }

  /** Returns every binding that has a live lease. */
  public List<Binding> bindings() {
    return List.copyOf(bindings.values());
  }

  public List<Binding> bindingsWhere(Predicate<Binding> condition) {
    return bindings.values().stream().filter(condition).toList();
  }

  public List<Link> links() {
    return List.copyOf(links.values());
  }

  /** Returns the relay-IDs of all bindings, in hexadecimal. */
  public SortedSet<String> relayIds() {
    SortedSet<String> all = new TreeSet<>();
    bindings.values().forEach(binding -> all.addAll(binding.relayIds));
    return all;
  }

  /** Returns the remote-IDs of all bindings, in hexadecimal and including the enterprise number. */
  public SortedSet<String> remoteIds() {
    SortedSet<String> all = new TreeSet<>();
    bindings.values().forEach(binding -> all.addAll(binding.remoteIds));
    return all;
  }
}
