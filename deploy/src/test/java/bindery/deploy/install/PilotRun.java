package bindery.deploy.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.DocCommands;
import bindery.deploy.SocketRequestor;
import bindery.deploy.fault.SystemCommands;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;

/**
 * Follows docs/pilot.md from the Debian package, on Debian 13 with Kea's default configuration:
 * {@code PilotRun DIR DOCS PACKAGES}. This process is the router.
 */
final class PilotRun {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final String LINK = "2001:db8:1::1";
  private static final String ROUTER = "2001:db8:ff::7";
  private static final InetSocketAddress PILOT = new InetSocketAddress("2001:db8:ff::547", 547);

  private static final Path DEBIAN_13 =
      Path.of(
          System.getenv().getOrDefault("MACHINE_ROOTS", "/var/cache/bindery/machines"), "trixie");

  // The default configuration listens nowhere.
  private static final String KEA_SETUP =
      """
      ip address add 2001:db8:ff::1/64 dev eth0 nodad
      for _ in $(seq 100); do [ -z "$(ip address show tentative)" ] && break; sleep 0.1; done
      sed -i 's|"interfaces": \\[ ]|"interfaces": [ "eth0/2001:db8:ff::1" ]|' /etc/kea/kea-dhcp6.conf
      systemctl start kea-dhcp6-server
      """;

  private PilotRun() {}

  public static void main(String[] arguments) throws Exception {
    Path deb = InstallRun.find(Path.of(arguments[2]), "bindery_.*");
    SystemdContainer.prepareNetwork();
    SystemCommands.run("ip address add " + ROUTER + "/64 dev lan nodad");
    SystemdContainer kea =
        SystemdContainer.boot(
            DEBIAN_13,
            Path.of(arguments[0], "kea1"),
            "kea1",
            "10.0.0.5",
            "127.0.0.1 localhost\n::1 localhost\n10.0.0.5 kea1\n",
            Map.of("/root/" + deb.getFileName(), deb));
    kea.runChecked(KEA_SETUP);
    grantPrefix(1);

    Path page = Path.of(arguments[1], "pilot.md");
    for (DocCommands.Step step : DocCommands.read(page)) {
      String commands = step.commands();
      if (commands.startsWith("kea-dhcp6 -t")) {
        KeaGuide.addToKeaConfig(kea, DocCommands.jsonBlocks(page).get(0));
      } else if (commands.contains("systemctl start bindery")) {
        grantPrefix(2);
      } else if (commands.contains("grep " + ROUTER)) {
        queryAsRouter();
        assertThat(kea.runChecked("bindery relay list")).contains("stored for 1 of 2 bindings");
        assertThat(kea.runChecked("bindery status")).containsPattern("warnings +0");
      }
      // This Kea has no lease_query hook to compare with.
      if (!step.target().equals("build") && !commands.contains("--diff")) {
        KeaGuide.runStep(kea, step);
      }
    }
    kea.runChecked(
        "test -s query.pcap && test ! -e /var/lib/bindery && systemctl is-active kea-dhcp6-server");
    assertThat(kea.run("pgrep java").output()).isEmpty();
  }

  private static void queryAsRouter() throws IOException {
    byte[] query = SocketRequestor.byLink(InetAddress.getByName(LINK).getAddress(), false);
    await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .untilAsserted(
            () ->
                assertThat(SocketRequestor.sendFrom(ROUTER, PILOT, query).clientData())
                    .extracting(client -> client.relayData().isEmpty())
                    .containsExactlyInAnyOrder(true, false));
  }

  // A Rebind needs no server DUID, and Kea grants a new prefix for it.
  private static void grantPrefix(int client) throws IOException {
    String rebind =
        "06000001"
            + "0001000a0003000102005e2000%02x".formatted(client)
            + "0019000c00000001"
            + "0".repeat(16);
    byte[] message = HexFormat.of().parseHex(rebind);
    ByteBuffer relayed =
        ByteBuffer.allocate(128)
            .put((byte) 12)
            .put((byte) 0)
            .put(InetAddress.getByName(LINK).getAddress())
            .put(InetAddress.getByName("fe80::" + client).getAddress())
            .putShort((short) 9)
            .putShort((short) message.length)
            .put(message);
    try (DatagramSocket socket = new DatagramSocket(new InetSocketAddress(ROUTER, 547))) {
      socket.setSoTimeout(1_000);
      await()
          .atMost(TIMEOUT)
          .ignoreExceptions()
          .untilAsserted(
              () -> {
                socket.send(
                    new DatagramPacket(
                        relayed.array(),
                        relayed.position(),
                        new InetSocketAddress("2001:db8:ff::1", 547)));
                socket.receive(new DatagramPacket(new byte[1_500], 1_500));
              });
    }
  }
}
