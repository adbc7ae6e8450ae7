package bindery.deploy.kea;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.DocCommands;
import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.client.Customers;
import bindery.deploy.testbed.kea.HaRelationship;
import bindery.deploy.testbed.kea.KeaConfig;
import bindery.deploy.testbed.kea.KeaHostNamespaces;
import bindery.deploy.testbed.kea.KeaServer;
import bindery.deploy.testbed.kea.KeaSubnet;
import bindery.deploy.testbed.kea.KeaVersion;
import bindery.deploy.testbed.process.RestartableProcess;
import bindery.deploy.testbed.process.SystemCommands;
import bindery.deploy.testbed.router.Router;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Follows the steps of the manual for a real pair that has TLS for its whole relationship. */
final class KeaTlsLong {
  private static final Path GUIDE = Path.of("..", "docs", "kea.md");
  private static final Path REFERENCE = Path.of("..", "docs", "reference", "kea-feeders.md");
  private static final Pattern SETTINGS =
      Pattern.compile("(?s)```yaml\\n(BINDERY_KEA: https.*?)```");
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final String NEW_CERTIFICATE =
      "openssl req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256";

  @ParameterizedTest
  @EnumSource(names = {"BOOKWORM", "TRIXIE", "SID"})
  void pairWithTls_feedsOldAndNewLeases(KeaVersion version, @TempDir Path directory)
      throws Exception {
    Testbed.run(directory, testbed -> scenario(testbed, version));
  }

  private static void scenario(Testbed testbed, KeaVersion version) throws Exception {
    KeaServer primary = startPair(testbed, version);
    Customers customers = new Customers(primary).connect(10, /* port= */ 1);

    writeSettings(primary, "BINDERY_KEA=http://192.0.2.1:8005/,http://192.0.2.2:8005/\n");
    RestartableProcess withoutTls = startFeeder(testbed, primary, "plain");
    withoutTls.awaitLog("check=backup-peer Kea connects with TLS");
    withoutTls.awaitLog("write https in --kea");
    assertThat(withoutTls.stop()).as("exit code of a feeder that kept running").isZero();

    String settings =
        SETTINGS.matcher(Files.readString(REFERENCE)).results().findFirst().orElseThrow().group(1);
    List<RestartableProcess> feeders = new ArrayList<>();
    for (KeaServer kea : testbed.keaServers()) {
      writeSettings(kea, settings.replace(": ", "="));
      feeders.add(startFeeder(testbed, kea, "tls" + kea.config().host()));
    }
    feeders.forEach(feeder -> feeder.awaitLog("event=kea_reconciled"));
    Router router = Router.boot(testbed, testbed.cluster().node(1).leasequeryAddress(), List.of(1));
    router.awaitRoutesTo(customers);
    router.awaitRoutesTo(customers.connect(10, /* port= */ 1));

    // A reconciliation could also have found the new leases.
    assertThat(testbed.output(onHost(primary, "curl -sk https://127.0.0.1:8765/metrics")))
        .containsPattern("bindery_kea_leases_total\\{outcome=\"committed\"} [1-9]");
    assertThat(List.of(DocCommands.first(GUIDE, "checked"), DocCommands.first(REFERENCE, "tls")))
        .allSatisfy(step -> step.assertOutput(testbed.output(onHost(primary, step.commands()))));
    feeders.forEach(feeder -> assertThat(feeder.log()).doesNotContain("kea_check_failed"));
  }

  private static KeaServer startPair(Testbed testbed, KeaVersion version) throws IOException {
    KeaHostNamespaces.create(2);
    KeaHostNamespaces.exposeApi(testbed.addCluster(1).set("insecure", true));
    Path ca = testbed.directory().resolve("ca");
    SystemCommands.run(
        NEW_CERTIFICATE + " -subj /CN=ca -keyout %1$s.key -out %1$s.crt".formatted(ca));
    for (int host = 1; host <= 2; host++) {
      Path tls = testbed.addKea(config(version, host)).configDirectory().resolve("tls");
      Files.copy(Path.of(ca + ".crt"), Files.createDirectory(tls).resolve("ca.crt"));
      SystemCommands.run(
          NEW_CERTIFICATE
              + " -CA %1$s.crt -CAkey %1$s.key -keyout %2$s/kea.key -out %2$s/kea.crt"
                  .formatted(ca, tls)
              + " -subj /CN=kea -addext basicConstraints=CA:FALSE -addext subjectAltName=IP:"
              + KeaHostNamespaces.ipv4Address(host));
    }
    testbed.start();
    for (KeaServer kea : testbed.keaServers()) {
      await()
          .atMost(TIMEOUT)
          .until(
              () -> kea.command("ha-heartbeat").at("/arguments/state").asText(),
              "hot-standby"::equals);
    }
    return testbed.kea();
  }

  private static KeaConfig config(KeaVersion version, int host) throws IOException {
    return new KeaConfig(version, host)
        .subnets(KeaSubnet.numbered(1).prefixes("3fff:1::/48", 56))
        .withoutLeaseCache()
        .multiThreaded()
        .hook("lease_cmds")
        .haHook(
            new HaRelationship("kea" + host, "hot-standby")
                .set("heartbeat-delay", 1_000)
                .set("trust-anchor", "/etc/kea/tls/ca.crt")
                .set("cert-file", "/etc/kea/tls/kea.crt")
                .set("key-file", "/etc/kea/tls/kea.key")
                .dedicatedListener(2)
                .peer("kea1", HaRelationship.url(1), "primary")
                .peer("kea2", HaRelationship.url(2), "standby")
                .feeder());
  }

  private static void writeSettings(KeaServer kea, String settings) throws IOException {
    Files.writeString(
        kea.configDirectory().resolve("bindery-kea-kea1"), withTestAddresses(settings));
  }

  private static RestartableProcess startFeeder(Testbed testbed, KeaServer kea, String name) {
    String commands =
        """
        set -a; . /etc/default/bindery-kea-kea1
        exec bindery feed kea-ha --source kea1 --feeder pair-%s --kea-config /etc/kea/kea-dhcp6.conf %s
        """
            .formatted(kea.config().host(), String.join(" ", testbed.cluster().serverOptions()));
    return testbed.startProcess(name, onHost(kea, commands));
  }

  // Kea's configuration directory also serves as /etc/default.
  private static List<String> onHost(KeaServer kea, String commands) {
    List<String> command = new ArrayList<>(KeaHostNamespaces.host(kea.config().host()).command());
    String mounts =
        "mount --bind %1$s /etc/kea; mount --bind %1$s /etc/default; "
            .formatted(kea.configDirectory());
    command.addAll(
        List.of("unshare", "--mount", "sh", "-ec", mounts + withTestAddresses(commands)));
    return command;
  }

  private static String withTestAddresses(String text) {
    return text.replace("192.0.2.1", KeaHostNamespaces.ipv4Address(1))
        .replace("192.0.2.2", KeaHostNamespaces.ipv4Address(2));
  }
}
