package bindery.deploy.fault;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.PackagedProgram.CommandResult;
import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.cluster.Node;
import bindery.model.HostPort;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs commands with a node's host name while the C library's DNS resolvers fail. */
final class ResolverFailureIT {
  private static final String SILENT = "127.0.0.53";
  private static final String WORKING = "127.0.0.54";
  private static final String HOST = "n1.example.test";

  @Test
  void commands_waitForTheSecondResolver_andNameDnsIfNoneAnswers(@TempDir Path directory)
      throws Exception {
    Testbed.run(directory, ResolverFailureIT::scenario);
  }

  private static void scenario(Testbed testbed) throws Exception {
    Node node = testbed.addCluster(1).node(1);
    testbed.start();
    Path resolvers = Files.createFile(testbed.directory().resolve("resolv.conf"));
    testbed.output(List.of("mount", "--bind", resolvers.toString(), "/etc/resolv.conf"));
    String api = " --server " + HOST + ":" + HostPort.parse(node.apiAddress()).port();
    String health = "health" + api;
    String feed = "feed json --source a /dev/null" + api;
    String query =
        "query client 00030001020000000001 --attempts 1 --connect-timeout 3s --server "
            + HOST
            + ":"
            + node.leasequeryPort();

    // Without a socket, the kernel would refuse each query at once.
    try (DatagramSocket silent = new DatagramSocket(new InetSocketAddress(SILENT, 53));
        DatagramSocket working = new DatagramSocket(new InetSocketAddress(WORKING, 53))) {
      new Thread(() -> answerQueries(working)).start();
      String firstLine = "nameserver " + silent.getLocalAddress().getHostAddress() + "\n";

      // This wait exceeds the 10 s in which a feeder expects its session.
      Files.writeString(resolvers, firstLine + "nameserver " + WORKING + "\noptions timeout:11\n");
      List<CommandResult> slow = runAll(testbed, health, feed, query);
      assertThat(slow.subList(0, 2)).allMatch(result -> result.exitCode() == 0);
      assertThat(slow.get(2).err()).contains("QueryTerminated"); // the answer of an empty cluster

      Files.writeString(resolvers, firstLine + "options timeout:1 attempts:1\n");
      assertThat(runAll(testbed, health, feed + " --timeout 5s", query))
          .allSatisfy(result -> assertThat(result.err()).contains(HOST, "the DNS lookup failed"));

      Files.writeString(resolvers, firstLine + "options timeout:30\n");
      assertThat(runAll(testbed, health + " --timeout 2s", feed + " --timeout 2s"))
          .allSatisfy(result -> assertThat(result.err()).contains("no answer to the DNS lookup"));
    }
  }

  // The commands mostly wait, so they run at the same time.
  private static List<CommandResult> runAll(Testbed testbed, String... commands) {
    List<CompletableFuture<CommandResult>> results =
        Stream.of(commands)
            .map(
                command ->
                    CompletableFuture.supplyAsync(
                        () -> testbed.program().run(command.split(" ", -1)),
                        task -> new Thread(task).start()))
            .toList();
    return results.stream().map(CompletableFuture::join).toList();
  }

  /** Maps every name to 127.0.0.1 (RFC 1035 4.1), until the socket is closed. */
  private static void answerQueries(DatagramSocket socket) {
    // A pointer to the question's name, type A, class IN, a TTL of 60 s and the address.
    byte[] record = HexFormat.of().parseHex("c00c000100010000003c00047f000001");
    try {
      while (true) {
        DatagramPacket packet = new DatagramPacket(new byte[512], 512);
        socket.receive(packet);
        ByteBuffer reply = ByteBuffer.wrap(packet.getData()).position(packet.getLength());
        reply.putShort(2, (short) 0x8180); // a response without an error
        boolean isTypeA = reply.getShort(packet.getLength() - 4) == 1;
        if (isTypeA) {
          reply.putShort(6, (short) 1).put(record);
        }
        socket.send(new DatagramPacket(reply.array(), reply.position(), packet.getSocketAddress()));
      }
    } catch (IOException e) {
      // The scenario has closed the socket.
    }
  }
}
