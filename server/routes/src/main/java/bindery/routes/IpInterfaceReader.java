package bindery.routes;

import bindery.model.Ipv6Address;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Reads this host's network interfaces from {@code ip}. Java's own API knows neither VRFs nor PPP.
 */
final class IpInterfaceReader {
  private static final JsonFactory JSON = new JsonFactory();

  // Printable ASCII, without the characters that ip -batch takes for comments and quoting.
  private static final Pattern USABLE_NAME = Pattern.compile("[!-~&&[^#\"'\\\\]]+");

  private IpInterfaceReader() {}

  static List<HostInterface> read(IpCommand ip) throws IOException {
    List<Link> links = new ArrayList<>();
    ip.list("interfaces", in -> parse(in, links), "-j", "address", "show");
    Map<String, Long> vrfs = new HashMap<>();
    if (links.stream().anyMatch(link -> !link.master.isEmpty())) {
      List<Link> details = new ArrayList<>();
      ip.list("VRFs", in -> parse(in, details), "-j", "-d", "link", "show", "type", "vrf");
      details.stream()
          .filter(link -> link.table > 0)
          .forEach(link -> vrfs.put(link.name, link.table));
    }
    return links.stream()
        .filter(link -> USABLE_NAME.matcher(link.name).matches())
        .map(link -> link.device(vrfs))
        .toList();
  }

  private static void parse(InputStream in, List<Link> links) throws IOException {
    try (JsonParser json = JSON.createParser(in)) {
      if (json.nextToken() != JsonToken.START_ARRAY) {
        throw new IOException("the output is not JSON (expected " + IpCommand.VERSION + ")");
      }
      while (json.nextToken() == JsonToken.START_OBJECT) {
        Link link = new Link();
        link.read(json);
        links.add(link);
      }
    }
  }

  /** Collects the fields of one interface. */
  private static final class Link {
    private final List<HostInterface.Address> addresses = new ArrayList<>();
    private String name = "";
    private String master = "";
    private String type = "";
    private int index;
    private long table;
    private boolean isUp;

    void read(JsonParser json) throws IOException {
      while (json.nextToken() == JsonToken.FIELD_NAME) {
        String field = json.currentName();
        json.nextToken();
        switch (field) {
          case "ifindex" -> index = json.getValueAsInt();
          case "ifname" -> name = json.getText();
          case "master" -> master = json.getText();
          case "link_type" -> type = json.getText();
          case "table" -> table = json.getValueAsLong();
          case "linkinfo", "info_data" -> read(json);
          case "flags" -> {
            while (json.nextToken() == JsonToken.VALUE_STRING) {
              isUp |= json.getText().equals("UP");
            }
          }
          case "addr_info" -> {
            while (json.nextToken() == JsonToken.START_OBJECT) {
              readAddress(json);
            }
          }
          default -> json.skipChildren();
        }
      }
    }

    private void readAddress(JsonParser json) throws IOException {
      Map<String, String> fields = new HashMap<>();
      while (json.nextToken() == JsonToken.FIELD_NAME) {
        String field = json.currentName();
        json.nextToken();
        fields.put(field, json.getText());
        json.skipChildren();
      }
      if (!"inet6".equals(fields.get("family"))) {
        return;
      }
      try {
        Ipv6Address address = Ipv6Address.parse(fields.getOrDefault("local", ""));
        if (!RouteRules.isLinkLocal(address)) {
          addresses.add(
              new HostInterface.Address(
                  address, Integer.parseInt(fields.getOrDefault("prefixlen", ""))));
        }
      } catch (IllegalArgumentException e) {
        throw new IOException(
            "cannot parse an address of interface " + name + ": " + e.getMessage(), e);
      }
    }

    HostInterface device(Map<String, Long> vrfs) {
      boolean isVrf = vrfs.containsKey(name);
      HostInterface.Kind kind =
          type.equals("ppp") ? HostInterface.Kind.PPP : HostInterface.Kind.PORT;
      return new HostInterface(
          name,
          index,
          isVrf || type.equals("loopback") ? HostInterface.Kind.LOOPBACK : kind,
          isUp,
          vrfs.getOrDefault(isVrf ? name : master, Route.MAIN_TABLE),
          addresses);
    }
  }
}
