package bindery.routes.kernel;

import bindery.model.Ipv6Address;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Reads network interfaces from {@code ip}. Java's own API knows neither VRFs nor PPP. */
public final class IpInterfaceReader {

  private IpInterfaceReader() {}

  public static InterfaceListing read(IpCommand ip) throws IOException {
    List<Link> links = new ArrayList<>();
    ip.list("interfaces", in -> parse(in, links), "-j", "-d", "address", "show");
    Map<String, Long> vrfs = new HashMap<>();
    links.stream()
        .filter(link -> link.kind.equals("vrf"))
        .forEach(link -> vrfs.put(link.name, link.table));
    return new InterfaceListing(
        links.stream().map(link -> link.device(vrfs)).toList(),
        links.stream()
            .filter(link -> link.lacksCarrier)
            .map(link -> link.name)
            .collect(Collectors.toSet()));
  }

  private static void parse(InputStream in, List<Link> links) throws IOException {
    try (JsonParser json = IpCommand.jsonParser(in)) {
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

  private static final class Link {
    private final List<HostInterface.Address> addresses = new ArrayList<>();
    private String name = "";
    private String master = "";
    private String type = "";
    private String kind = "";
    private String masterKind = "";
    private String lower = "";
    private int index;
    private long table;
    private boolean isUp;
    private boolean lacksCarrier;
    private boolean isNoArp;
    private Ipv6Address peer = Ipv6Address.UNSPECIFIED;

    void read(JsonParser json) throws IOException {
      while (json.nextToken() == JsonToken.FIELD_NAME) {
        String field = json.currentName();
        json.nextToken();
        switch (field) {
          case "ifindex" -> index = json.getValueAsInt();
          case "ifname" -> name = json.getText();
          case "master" -> master = json.getText();
          case "link_type" -> type = json.getText();
          case "link" -> lower = json.getText();
          case "linkinfo" -> readDetails(json);
          case "flags" -> {
            while (json.nextToken() == JsonToken.VALUE_STRING) {
              isUp |= json.getText().equals("UP");
              lacksCarrier |= json.getText().equals("NO-CARRIER");
              isNoArp |= json.getText().equals("NOARP");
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

    private void readDetails(JsonParser json) throws IOException {
      while (json.nextToken() == JsonToken.FIELD_NAME) {
        String field = json.currentName();
        json.nextToken();
        switch (field) {
          case "info_kind" -> kind = json.getText();
          case "info_slave_kind" -> masterKind = json.getText();
          case "table" -> table = json.getValueAsLong();
          case "info_data" -> readDetails(json);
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
        if (!address.isLinkLocal()) {
          addresses.add(
              new HostInterface.Address(
                  address, Integer.parseInt(fields.getOrDefault("prefixlen", ""))));
        } else if (fields.containsKey("address")) {
          peer = Ipv6Address.parse(fields.get("address"));
        }
      } catch (IllegalArgumentException e) {
        throw new IOException(
            "cannot parse an address of interface " + name + ": " + e.getMessage(), e);
      }
    }

    HostInterface device(Map<String, Long> vrfs) {
      return new HostInterface(
          name,
          index,
          hostKind(),
          isUp,
          vrfs.getOrDefault(kind.equals("vrf") ? name : master, Route.MAIN_TABLE),
          addresses,
          kind.equals("macvlan") || kind.equals("ipvlan") ? lower : "",
          type.equals("ppp") ? peer : Ipv6Address.UNSPECIFIED);
    }

    private HostInterface.Kind hostKind() {
      if (kind.equals("vrf") || type.equals("loopback")) {
        return HostInterface.Kind.LOOPBACK;
      }
      if (kind.equals("dummy")) {
        return HostInterface.Kind.DUMMY;
      }
      if (addresses.isEmpty() && (masterKind.equals("bridge") || masterKind.equals("bond"))) {
        return HostInterface.Kind.MEMBER;
      }
      if (type.equals("ppp")) {
        return HostInterface.Kind.PPP;
      }
      return isNoArp ? HostInterface.Kind.TUNNEL : HostInterface.Kind.PORT;
    }
  }
}
