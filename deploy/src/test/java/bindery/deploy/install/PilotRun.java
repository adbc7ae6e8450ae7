package bindery.deploy.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.PilotPage;
import bindery.deploy.SocketRequestor;
import bindery.deploy.fault.SystemCommands;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Follows docs/pilot.md from the Debian package, on a machine that runs Debian's Kea: {@code
 * PilotRun DIR DOCS PACKAGES}. This process is the router.
 */
final class PilotRun {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final String ROUTER = "2001:db8:ff::7";
  private static final InetSocketAddress PILOT = new InetSocketAddress("2001:db8:ff::547", 547);

  private PilotRun() {}

  public static void main(String[] arguments) throws Exception {
    Path deb = InstallRun.find(Path.of(arguments[2]), "bindery_.*");
    SystemdContainer.prepareNetwork();
    SystemCommands.run("ip address add " + ROUTER + "/64 dev lan nodad");
    SystemdContainer kea =
        SystemdContainer.boot(
            Path.of(arguments[0], "kea1"),
            "kea1",
            "10.0.0.5",
            "127.0.0.1 localhost\n::1 localhost\n10.0.0.5 kea1\n",
            Map.of("/root/" + deb.getFileName(), deb));
    kea.runChecked("ip address add 2001:db8:ff::1/64 dev eth0 nodad\n" + KeaGuide.KEA_SETUP);

    // Debian's Kea has no lease_query hook to compare with.
    PilotPage page =
        PilotPage.read(
            Path.of(arguments[1], "pilot.md"), step -> !step.commands().contains("--diff"));
    CompletableFuture<String> output =
        CompletableFuture.supplyAsync(() -> kea.runChecked(page.script()));

    byte[] query =
        SocketRequestor.byLink(InetAddress.getByName("2001:db8:a::1").getAddress(), false);
    await()
        .atMost(TIMEOUT)
        .failFast(output::isDone)
        .ignoreExceptions()
        .untilAsserted(
            () ->
                assertThat(SocketRequestor.sendFrom(ROUTER, PILOT, query).clientData()).hasSize(1));
    page.assertOutput(output.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
    kea.runChecked("test -s query.pcap && systemctl is-active kea-dhcp6-server");
  }
}
