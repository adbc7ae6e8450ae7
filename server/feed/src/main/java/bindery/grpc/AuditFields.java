package bindery.grpc;

import bindery.base.VisibleText;
import bindery.model.Ipv6Address;
import io.grpc.Grpc;
import io.grpc.ServerCall;
import java.net.InetSocketAddress;
import java.net.SocketAddress;

/** Formats the fields that the audit lines of API calls have in common. */
public final class AuditFields {
  private AuditFields() {}

  /** Returns the caller's address and port, such as {@code [2001:db8::9]:49152}. */
  public static String clientAddress(ServerCall<?, ?> call) {
    SocketAddress address = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
    if (!(address instanceof InetSocketAddress from)) {
      return String.valueOf(address);
    }
    byte[] octets = from.getAddress().getAddress();
    return octets.length == Ipv6Address.SIZE
        ? "[" + Ipv6Address.of(octets) + "]:" + from.getPort()
        : from.getAddress().getHostAddress() + ":" + from.getPort();
  }

  /** Quotes a caller's text, so that it cannot forge fields or lines. */
  public static String quote(String text) {
    return '"' + VisibleText.of(text.replace("\\", "\\\\").replace("\"", "\\\"")) + '"';
  }
}
