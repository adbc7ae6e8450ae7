package bindery.raft;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.model.HostPort;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a member's Raft port with raw HTTP/2 frames (RFC 9113). */
final class RaftPortTest {
  private static final byte[] PREFACE =
      "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
  private static final int SETTINGS = 4;
  private static final int PING = 6;
  private static final int ACK = 1;
  private static final int PINGS = 20;

  // By default gRPC closes a connection at the third ping within five minutes.
  @Test
  void ping_manyInARow_areAllAcknowledged(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1).startAll()) {
      int port = HostPort.parse(cluster.members().get(0).address()).port();
      try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
        socket.setSoTimeout((int) TestCluster.TIMEOUT.toMillis());
        DataOutputStream out =
            new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
        DataInputStream in = new DataInputStream(socket.getInputStream());
        out.write(PREFACE);
        send(out, SETTINGS, new byte[0]);
        for (int i = 0; i < PINGS; i++) {
          send(out, PING, new byte[8]);
          assertThat(next(in, PING)).as("ping %s", i).isEqualTo(ACK);
        }
      }
    }
  }

  private static void send(DataOutputStream out, int type, byte[] content) throws Exception {
    out.writeShort(content.length >> 8);
    out.writeByte(content.length);
    out.writeByte(type);
    out.writeByte(0); // flags
    out.writeInt(0); // stream 0: the connection
    out.write(content);
    out.flush();
  }

  /** Returns the flags of the next frame of that type, skipping other frames. */
  private static int next(DataInputStream in, int expectedType) throws Exception {
    for (; ; ) {
      int size = in.readUnsignedShort() << 8 | in.readUnsignedByte();
      int type = in.readUnsignedByte();
      int flags = in.readUnsignedByte();
      in.readInt();
      String content = new String(in.readNBytes(size), StandardCharsets.ISO_8859_1);
      assertThat(content).doesNotContain("too_many_pings");
      if (type == expectedType) {
        return flags;
      }
    }
  }
}
