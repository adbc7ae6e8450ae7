package bindery.store.row;

import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.OptionCode;
import bindery.model.RemoteId;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Declares the fields of the search index, each with the values that a client has for it. The index
 * and a scan both take the values from here, so they find the same rows.
 *
 * <p>The codes and values decide what is stored, so a change needs a new level.
 */
@SuppressWarnings("ImmutableEnumChecker") // the functions have no state
public enum IndexedField {
  /** The addresses of the client and of its cable modem. */
  HARDWARE_ADDRESS(1, IndexedField::hardwareAddresses) {
    // Most routers of customers have such a DUID, and the rows by client already find them.
    @Override
    List<Bytes> valuesOfRecord(ClientIdentifiers client) {
      List<Bytes> addresses = valuesOf(client);
      addresses.removeIf(address -> isEthernetDuid(client.client(), address));
      return addresses;
    }
  },

  INTERFACE_ID(2, client -> client.relayOptions(OptionCode.INTERFACE_ID)),
  SUBSCRIBER_ID(3, client -> client.relayOptions(OptionCode.SUBSCRIBER_ID)),

  /** The host names in their {@linkplain #normalizeHostname normal form}. */
  HOSTNAME(4, IndexedField::hostnames) {
    @Override
    public SearchTerm term(Bytes name) {
      int dot = 0;
      while (dot < name.size() && name.at(dot) != '.') {
        dot++;
      }
      return SearchTerm.of(code(), name, 0, dot);
    }
  },

  /** The remote-ID options that are too short to have an enterprise number. */
  SHORT_REMOTE_ID(5, IndexedField::shortRemoteIds),

  REMOTE_ID(6, client -> client.remoteIds().stream().map(RemoteId::octets).toList()) {
    @Override
    public SearchTerm term(Bytes id) {
      return SearchTerm.of(code(), id, Integer.BYTES, id.size());
    }

    // The column family "remote" finds the others.
    @Override
    List<Bytes> valuesOfBinding(ClientIdentifiers client) {
      List<Bytes> ids = new ArrayList<>(0);
      for (RemoteId id : client.remoteIds()) {
        if (id.enterprise() > ASSIGNED_ENTERPRISE_MAX) {
          ids.add(id.octets());
        }
      }
      return ids;
    }
  },

  CLIENT(7, client -> List.of(client.client().octets())) {
    // The column family "client" finds the bindings.
    @Override
    List<Bytes> valuesOfBinding(ClientIdentifiers client) {
      return List.of();
    }
  },

  /** The client of an update that came too late. Only its history record has this field. */
  LATE_CLIENT(8, client -> List.of()),

  /** An empty value for each binding that a search by line cannot find. */
  NO_RELAY_DATA(9, client -> List.of()) {
    @Override
    List<Bytes> valuesOfBinding(ClientIdentifiers client) {
      return client.hasRelayData() ? List.of() : List.of(Bytes.EMPTY);
    }
  };

  /**
   * Far above the numbers that IANA has assigned. A remote-ID with a higher one has none, as a user
   * name from pppd, so a store can have millions of different ones.
   */
  public static final long ASSIGNED_ENTERPRISE_MAX = 0xf_ffff;

  // The type DUID-LL, and the hardware type Ethernet.
  private static final Bytes ETHERNET_DUID_START = Bytes.parseHex("00030001");

  private final int code;
  private final Function<ClientIdentifiers, List<Bytes>> values;

  IndexedField(int code, Function<ClientIdentifiers, List<Bytes>> values) {
    this.code = code;
    this.values = values;
  }

  int code() {
    return code;
  }

  /** Returns the client's values, which may repeat. */
  public List<Bytes> valuesOf(ClientIdentifiers client) {
    return values.apply(client);
  }

  /** Returns the values for which a history record has a row. */
  List<Bytes> valuesOfRecord(ClientIdentifiers client) {
    return valuesOf(client);
  }

  /** Returns the values for which a binding has a row. */
  List<Bytes> valuesOfBinding(ClientIdentifiers client) {
    return valuesOfRecord(client);
  }

  /** Returns the term that finds a whole value. */
  public SearchTerm term(Bytes value) {
    return SearchTerm.of(code, value, 0, value.size());
  }

  /**
   * Returns the term that finds all values with this main part: the first label of a host name, or
   * a remote-ID without its enterprise number.
   */
  public SearchTerm termOfMainPart(Bytes part) {
    return SearchTerm.ofMainPart(code, part);
  }

  /** Returns the one client that has this hardware address, but no row for it. */
  public static Duid ethernetDuid(Bytes address) {
    byte[] octets = new byte[ETHERNET_DUID_START.size() + address.size()];
    address.copyTo(octets, ETHERNET_DUID_START.copyTo(octets, 0));
    return new Duid(Bytes.wrap(octets));
  }

  private static boolean isEthernetDuid(Duid client, Bytes address) {
    return client.octets().size() == ETHERNET_DUID_START.size() + address.size()
        && client.equals(ethernetDuid(address));
  }

  /** Removes a trailing dot, and the case of ASCII letters, as only they have case (RFC 4343). */
  public static String normalizeHostname(String name) {
    char[] chars = (name.endsWith(".") ? name.substring(0, name.length() - 1) : name).toCharArray();
    for (int i = 0; i < chars.length; i++) {
      chars[i] = chars[i] <= 'Z' ? Character.toLowerCase(chars[i]) : chars[i];
    }
    return new String(chars);
  }

  private static List<Bytes> hardwareAddresses(ClientIdentifiers client) {
    List<Bytes> addresses = new ArrayList<>(client.hardwareAddresses());
    client.modemAddress().ifPresent(addresses::add);
    return addresses;
  }

  private static List<Bytes> hostnames(ClientIdentifiers client) {
    List<Bytes> names = new ArrayList<>(0);
    for (String name : client.hostnames()) {
      if (!name.isEmpty()) {
        names.add(Bytes.wrap(normalizeHostname(name).getBytes(StandardCharsets.UTF_8)));
      }
    }
    return names;
  }

  private static List<Bytes> shortRemoteIds(ClientIdentifiers client) {
    List<Bytes> ids = client.relayOptions(OptionCode.REMOTE_ID);
    ids.removeIf(id -> id.size() >= RemoteId.SIZE_MIN);
    return ids;
  }
}
