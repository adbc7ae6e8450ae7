package bindery.cli.print;

import bindery.client.ExchangeObserver;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Clock;
import java.util.concurrent.TimeUnit;

/**
 * Records leasequery traffic as a pcap file for Wireshark and tshark. Each message becomes a packet
 * with the time at which it was sent or read.
 *
 * <p>Only messages are observed, so TCP handshakes, acknowledgements, sequence numbers, checksums
 * and teardowns are synthesized.
 *
 * <pre>{@code
 * File   := d4c3b2a1 0200 0400 00000000 00000000 00000400 65000000 Packet*     (LINKTYPE_RAW)
 * Packet := seconds(4) microseconds(4) size(4) size(4) IP-packet               (little-endian)
 * }</pre>
 *
 * <p>Thread-safe; uses one fixed buffer. Closing flushes the stream but leaves it open.
 *
 * <p>Recording messages instead of packets needs no privileges and no capture library, but shows no
 * retransmissions.
 */
public final class PcapWriter implements AutoCloseable {
  private static final int MAGIC = 0xa1b2c3d4;
  private static final int SNAP_LENGTH = 262_144;
  private static final int LINKTYPE_RAW = 101;
  private static final int BUFFER_SIZE = 64 * 1_024;

  private final OutputStream out;
  private final Clock clock;

  public PcapWriter(OutputStream target, Clock clock) {
    this.out = new BufferedOutputStream(target, BUFFER_SIZE);
    this.clock = clock;
    write(
        ByteBuffer.allocate(24)
            .order(ByteOrder.LITTLE_ENDIAN)
            .putInt(MAGIC)
            .putShort((short) 2)
            .putShort((short) 4)
            .putInt(0)
            .putInt(0)
            .putInt(SNAP_LENGTH)
            .putInt(LINKTYPE_RAW)
            .array());
  }

  public ExchangeObserver newObserver() {
    return new ExchangeObserver() {
      // A placeholder until the first connection opens.
      private TcpPackets packets =
          new TcpPackets(new InetSocketAddress(0), new InetSocketAddress(0));

      @Override
      public void opened(InetSocketAddress local, InetSocketAddress remote) {
        packets = new TcpPackets(local, remote);
        packets.handshake().forEach(PcapWriter.this::writePacket);
      }

      @Override
      public void sent(byte[] bytes) {
        packets.sent(bytes, 0, bytes.length).forEach(PcapWriter.this::writePacket);
      }

      @Override
      public void received(byte[] bytes, int offset, int length) {
        packets.received(bytes, offset, length).forEach(PcapWriter.this::writePacket);
      }

      @Override
      public void closed() {
        packets.teardown().forEach(PcapWriter.this::writePacket);
      }
    };
  }

  private synchronized void writePacket(byte[] packet) {
    long millis = clock.millis();
    write(
        ByteBuffer.allocate(16)
            .order(ByteOrder.LITTLE_ENDIAN)
            .putInt((int) (millis / 1_000))
            .putInt((int) TimeUnit.MILLISECONDS.toMicros(millis % 1_000))
            .putInt(packet.length)
            .putInt(packet.length)
            .array());
    write(packet);
  }

  // Standard output records the cause, and the command reports it.
  private void write(byte[] bytes) {
    try {
      out.write(bytes);
    } catch (IOException e) {
      throw new BindingWriter.OutputClosedException();
    }
  }

  @Override
  public synchronized void close() {
    try {
      out.flush();
    } catch (IOException e) {
      throw new BindingWriter.OutputClosedException();
    }
  }
}
