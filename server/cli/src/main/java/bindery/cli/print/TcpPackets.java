package bindery.cli.print;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Synthesizes the IP packets of one TCP connection from the bytes sent and received, for a packet
 * capture (RFC 9293 3.1, RFC 8200 3, RFC 791 3.1).
 *
 * <p>Checksums are valid. Both ends start at sequence number 0 and acknowledge immediately. Not
 * thread-safe.
 */
final class TcpPackets {
  private static final int FIN = 1;
  private static final int SYN = 2;
  private static final int PUSH = 8;
  private static final int ACK = 16;

  private static final int TCP = 6;
  private static final int TCP_HEADER_SIZE = 20;
  private static final int HOP_LIMIT = 64;
  // Fits into a 65,535-byte IPv4 packet with its headers; larger messages are split.
  private static final int PAYLOAD_SIZE_MAX = 65_000;

  private final Endpoint local;
  private final Endpoint remote;

  /** An endpoint and the number of bytes it has sent; SYN and FIN count as one each. */
  private static final class Endpoint {
    private final InetSocketAddress address;
    private int sent;

    private Endpoint(InetSocketAddress address) {
      this.address = address;
    }
  }

  TcpPackets(InetSocketAddress local, InetSocketAddress remote) {
    this.local = new Endpoint(local);
    this.remote = new Endpoint(remote);
  }

  List<byte[]> handshake() {
    return List.of(
        packet(local, remote, SYN, new byte[0]),
        packet(remote, local, SYN | ACK, new byte[0]),
        packet(local, remote, ACK, new byte[0]));
  }

  List<byte[]> sent(byte[] bytes, int offset, int length) {
    return data(local, remote, bytes, offset, length);
  }

  List<byte[]> received(byte[] bytes, int offset, int length) {
    return data(remote, local, bytes, offset, length);
  }

  List<byte[]> teardown() {
    return List.of(
        packet(local, remote, FIN | ACK, new byte[0]),
        packet(remote, local, FIN | ACK, new byte[0]),
        packet(local, remote, ACK, new byte[0]));
  }

  private static List<byte[]> data(
      Endpoint from, Endpoint to, byte[] bytes, int offset, int length) {
    List<byte[]> packets = new ArrayList<>();
    for (int done = 0; done < length; done += PAYLOAD_SIZE_MAX) {
      byte[] payload = new byte[Math.min(PAYLOAD_SIZE_MAX, length - done)];
      System.arraycopy(bytes, offset + done, payload, 0, payload.length);
      packets.add(packet(from, to, PUSH | ACK, payload));
    }
    return packets;
  }

  private static byte[] packet(Endpoint from, Endpoint to, int flags, byte[] payload) {
    byte[] segment = segment(from, to, flags, payload);
    from.sent += payload.length + ((flags & (SYN | FIN)) != 0 ? 1 : 0);
    byte[] source = from.address.getAddress().getAddress();
    byte[] target = to.address.getAddress().getAddress();
    return source.length == 4
        ? ipv4(source, target, segment)
        : ByteBuffer.allocate(40 + segment.length)
            .putInt(6 << 28)
            .putShort((short) segment.length)
            .put((byte) TCP)
            .put((byte) HOP_LIMIT)
            .put(source)
            .put(target)
            .put(segment)
            .array();
  }

  private static byte[] ipv4(byte[] source, byte[] target, byte[] segment) {
    ByteBuffer packet =
        ByteBuffer.allocate(20 + segment.length)
            .put((byte) 0x45)
            .put((byte) 0)
            .putShort((short) (20 + segment.length))
            .putInt(0x4000) // Don't Fragment
            .put((byte) HOP_LIMIT)
            .put((byte) TCP)
            .putShort((short) 0)
            .put(source)
            .put(target);
    packet.putShort(10, (short) ~folded(sum(packet.array(), 20)));
    return packet.put(segment).array();
  }

  private static byte[] segment(Endpoint from, Endpoint to, int flags, byte[] payload) {
    ByteBuffer segment =
        ByteBuffer.allocate(TCP_HEADER_SIZE + payload.length)
            .putShort((short) from.address.getPort())
            .putShort((short) to.address.getPort())
            .putInt(from.sent)
            .putInt((flags & ACK) == 0 ? 0 : to.sent)
            .put((byte) ((TCP_HEADER_SIZE / 4) << 4))
            .put((byte) flags)
            .putShort((short) 0xffff)
            .putInt(0)
            .put(payload);
    byte[] source = from.address.getAddress().getAddress();
    byte[] target = to.address.getAddress().getAddress();
    long sum =
        sum(source, source.length)
            + sum(target, target.length)
            + TCP
            + segment.capacity()
            + sum(segment.array(), segment.capacity());
    segment.putShort(16, (short) ~folded(sum));
    return segment.array();
  }

  private static long sum(byte[] bytes, int length) {
    long sum = 0;
    for (int i = 0; i < length; i++) {
      sum += (bytes[i] & 0xff) << (i % 2 == 0 ? 8 : 0);
    }
    return sum;
  }

  private static int folded(long sum) {
    long folded = sum;
    while (folded > 0xffff) {
      folded = (folded & 0xffff) + (folded >>> 16);
    }
    return (int) folded;
  }
}
