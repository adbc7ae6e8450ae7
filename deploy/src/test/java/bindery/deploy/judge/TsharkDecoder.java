package bindery.deploy.judge;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Decodes leasequery messages with tshark, as an independent check of the wire format. It writes
 * them to a pcap file, one message per packet.
 */
public final class TsharkDecoder {
  private static final int LINKTYPE_RAW = 101;

  private TsharkDecoder() {}

  /** The fields that tshark reports for one packet. */
  public record DecodedPacket(int messageType, int length, boolean malformed) {}

  /** Decodes the frames of an answer as if they were sent from {@code port}. */
  public static List<DecodedPacket> decode(Path directory, int port, List<byte[]> frames)
      throws IOException, InterruptedException {
    if (frames.isEmpty()) {
      return List.of();
    }
    Path file = Files.createTempFile(directory, "answer", ".pcap");
    writePcap(file, port, frames);
    Path out = Files.createTempFile(directory, "tshark", ".txt");
    Process process =
        new ProcessBuilder(
                "tshark",
                "-r",
                file.toString(),
                "-o",
                "tcp.analyze_sequence_numbers:FALSE",
                "-d",
                "tcp.port==" + port + ",dhcpv6.bulk_leasequery",
                "-T",
                "fields",
                "-E",
                "separator=;",
                "-e",
                "dhcpv6.bulk_leasequery.msgtype",
                "-e",
                "tcp.len",
                "-e",
                "_ws.malformed")
            .redirectOutput(out.toFile())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    if (!process.waitFor(120, TimeUnit.SECONDS)) {
      process.destroyForcibly();
      throw new AssertionError("tshark timed out on " + file);
    }
    List<DecodedPacket> packets = new ArrayList<>();
    for (String line : Files.readAllLines(out, StandardCharsets.UTF_8)) {
      String[] fields = line.split(";", -1);
      String type =
          fields[0].contains(",") ? fields[0].substring(0, fields[0].indexOf(',')) : fields[0];
      packets.add(
          new DecodedPacket(
              type.isEmpty() ? -1 : Integer.parseInt(type),
              Integer.parseInt(fields[1]),
              !fields[2].isEmpty()));
    }
    Files.delete(file);
    Files.delete(out);
    return packets;
  }

  private static void writePcap(Path file, int port, List<byte[]> frames) throws IOException {
    try (OutputStream out = Files.newOutputStream(file)) {
      out.write(
          ByteBuffer.allocate(24)
              .order(ByteOrder.LITTLE_ENDIAN)
              .putInt(0xa1b2c3d4)
              .putShort((short) 2)
              .putShort((short) 4)
              .putInt(0)
              .putInt(0)
              .putInt(262_144)
              .putInt(LINKTYPE_RAW)
              .array());
      int sequence = 1;
      for (byte[] frame : frames) {
        int size = 40 + 20 + frame.length;
        out.write(
            ByteBuffer.allocate(16)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(0)
                .putInt(0)
                .putInt(size)
                .putInt(size)
                .array());
        out.write(packet(port, sequence, frame));
        sequence += frame.length;
      }
    }
  }

  /** Builds an IPv6 packet with a TCP segment from ::1 to ::1, without checksums. */
  private static byte[] packet(int port, int sequence, byte[] payload) {
    byte[] loopback = new byte[16];
    loopback[15] = 1;
    return ByteBuffer.allocate(60 + payload.length)
        .putInt(0x60000000)
        .putShort((short) (20 + payload.length))
        .put((byte) 6)
        .put((byte) 64)
        .put(loopback)
        .put(loopback)
        .putShort((short) port)
        .putShort((short) 40_000)
        .putInt(sequence)
        .putInt(1)
        .putShort((short) 0x5018)
        .putShort((short) 0xffff)
        .putInt(0)
        .put(payload)
        .array();
  }
}
