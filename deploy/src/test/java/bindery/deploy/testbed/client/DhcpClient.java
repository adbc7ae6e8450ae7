package bindery.deploy.testbed.client;

import bindery.deploy.testbed.client.DhcpLease.Ia;
import bindery.deploy.testbed.kea.KeaConfig;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Simulates one DHCPv6 client: builds its messages, and tracks the leases that it holds. It uses no
 * production code, and is not thread-safe.
 *
 * <p>{@link #send} runs a whole exchange. A test that chooses the server or the retransmissions
 * uses {@link #message}, a {@link DhcpTransport} and {@link #accept} instead.
 */
public final class DhcpClient {
  private static final HexFormat HEX = HexFormat.of();
  private static final int IA_HEADER_OCTETS = 12;

  private final String duid;
  private final List<Ia> ias;
  private final Map<Integer, byte[]> options = new TreeMap<>();
  private final List<DhcpLease> leases = new ArrayList<>();
  // The client starts with the local server's DUID, so that it can send a Request without a
  // Solicit.
  private byte[] serverDuid = HEX.parseHex(KeaConfig.LOCAL_DUID);

  /** Creates a client without leases. The DUID is in hexadecimal. */
  public DhcpClient(String duid, List<Ia> ias) {
    this.duid = duid;
    this.ias = List.copyOf(ias);
  }

  /** Returns a DUID-LL that ends with this number. */
  public static String numberedDuid(int number) {
    return "000300010200%08x".formatted(number);
  }

  public String duid() {
    return duid;
  }

  /** Returns the held leases, those of the last reply first. They do not expire by themselves. */
  public List<DhcpLease> leases() {
    return List.copyOf(leases);
  }

  /** Adds an option to all later messages, or replaces its data. */
  public void setOption(int code, byte[] data) {
    options.put(code, data);
  }

  /** Forgets these leases without notifying the server. */
  public void forget(List<DhcpLease> ended) {
    leases.removeAll(ended);
  }

  /** Forgets all leases without notifying the server. */
  public void reboot() {
    leases.clear();
  }

  /**
   * Sends a message about all IAs to the local server, and waits for the reply.
   *
   * @param hops the relays, the one nearest to the client first
   * @return the result of {@link #accept}
   */
  @CanIgnoreReturnValue
  public List<DhcpLease> send(int type, List<SimulatedRelayHop> hops) throws IOException {
    return accept(DhcpTransport.relay(message(type).via(hops), KeaConfig.LOCAL_ADDRESS));
  }

  /**
   * Starts a transaction about all IAs and their leases. A Solicit names no lease, and asks for
   * rapid commit.
   */
  public RawDhcpMessage message(int type) {
    return message(type, ias, type == RawDhcpMessage.SOLICIT ? List.of() : leases);
  }

  /** Starts a transaction about only these leases or hints. */
  public RawDhcpMessage message(int type, List<DhcpLease> named) {
    return message(type, named.stream().map(DhcpLease::ia).distinct().toList(), named);
  }

  private RawDhcpMessage message(int type, List<Ia> namedIas, List<DhcpLease> named) {
    RawDhcpMessage message =
        RawDhcpMessage.of(type)
            .addOption(RawDhcpMessage.CLIENTID, HEX.parseHex(duid))
            .addOption(RawDhcpMessage.ELAPSED_TIME, new byte[2]);
    if (type == RawDhcpMessage.SOLICIT) {
      message.addOption(RawDhcpMessage.RAPID_COMMIT, new byte[0]);
    } else if (type != RawDhcpMessage.REBIND) {
      message.addOption(RawDhcpMessage.SERVERID, serverDuid);
    }
    namedIas.forEach(ia -> message.addOption(ia.type(), encode(ia, named)));
    options.forEach(message::addOption);
    return message;
  }

  private static byte[] encode(Ia ia, List<DhcpLease> named) {
    ByteArrayOutputStream data = new ByteArrayOutputStream();
    data.writeBytes(ByteBuffer.allocate(IA_HEADER_OCTETS).putInt(ia.id()).array());
    for (DhcpLease lease : named) {
      if (lease.ia().equals(ia)) {
        data.writeBytes(RawDhcpMessage.option(ia.leaseOption(), lease.octets()));
      }
    }
    return data.toByteArray();
  }

  /**
   * Replaces the leases of each IA in a reply, and keeps those of the other IAs.
   *
   * @return the leases in the reply, including those that it withdraws with a lifetime of 0
   */
  @CanIgnoreReturnValue
  public List<DhcpLease> accept(List<RawDhcpOption> reply) {
    List<DhcpLease> replied = new ArrayList<>();
    for (RawDhcpOption option : reply) {
      byte[] data = option.data();
      if (option.code() == RawDhcpMessage.SERVERID) {
        serverDuid = data;
      } else if (option.code() == RawDhcpMessage.IA_NA || option.code() == RawDhcpMessage.IA_PD) {
        Ia ia = new Ia(option.code(), ByteBuffer.wrap(data).getInt());
        leases.removeIf(lease -> lease.ia().equals(ia));
        RawDhcpOption.parse(data, IA_HEADER_OCTETS, data.length).stream()
            .filter(inner -> inner.code() == ia.leaseOption())
            .forEach(inner -> replied.add(new DhcpLease(ia, HEX.formatHex(inner.data()))));
      }
    }
    leases.addAll(0, replied.stream().filter(lease -> lease.validSeconds() > 0).toList());
    return replied;
  }
}
