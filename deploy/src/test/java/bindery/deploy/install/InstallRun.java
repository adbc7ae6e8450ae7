package bindery.deploy.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.DocCommands;
import bindery.deploy.testbed.PackageInstaller;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Runs the commands of docs/install.md and docs/kea.md on simulated Debian 12 machines, then tests
 * the services through crashes, upgrade and purge: {@code InstallRun DIR DOCS PACKAGES}. Exits with
 * 1 if a check fails.
 *
 * <p>The machines n3 and kea1 are installed from the tar, the others from the Debian package. n3
 * has its own data directory.
 */
final class InstallRun {
  private static final String PREFIX = "3fff:0:100::/56";
  // In its own directory, so that the guide's glob does not match it.
  private static final String NEXT =
      "/root/next/bindery_" + UpgradePackageBuilder.VERSION + "_amd64.deb";
  private static final String ROUTES = "/root/bindery-routes.deb";
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final GuideMachines machines;

  private InstallRun(Path directory, Path packages) throws IOException {
    Path deb = find(packages, "bindery_.*");
    Path tar = PackageInstaller.builtTar();
    Path next = UpgradePackageBuilder.build(deb, Files.createDirectory(directory.resolve("next")));
    Map<String, Path> files =
        Map.of(
            "/root/" + tar.getFileName(),
            tar,
            ROUTES,
            find(packages, "bindery-routes_.*"),
            NEXT,
            next);
    machines = new GuideMachines(SystemdContainer.DEBIAN_12, directory, deb, files);
  }

  public static void main(String[] arguments) throws Exception {
    InstallRun run = new InstallRun(Path.of(arguments[0]), Path.of(arguments[2]));
    Path docs = Path.of(arguments[1]);
    run.runGuide(docs);
    run.checkKeaGuide(docs.resolve("kea.md"));
    run.feedTestBinding();
    run.checkBothLeasequeryPorts();
    Path maintenance = docs.resolve("maintain.md");
    run.checkSystemdService(DocCommands.read(maintenance));
    BackupHost backups = new BackupHost(run.machines.get("admin"));
    backups.followGuide(DocCommands.first(maintenance, "backup"));
    backups.checkRotationAndFailure();
    run.checkReinstall();
    run.checkTlsDirectoryRepair();
    run.checkRollingUpgrade(DocCommands.first(docs.resolve("upgrade.md"), "upgrade"));
    run.checkRelayPackage();
    run.checkKeaFeeders(backups);
    run.checkPurge();
  }

  static Path find(Path packages, String name) throws IOException {
    try (Stream<Path> files = Files.list(packages)) {
      return files
          .filter(file -> file.getFileName().toString().matches(name + "\\.deb"))
          .findFirst()
          .orElseThrow();
    }
  }

  // Runs the guide until the nodes have started. GuideRun follows it without changes.
  private void runGuide(Path docs) throws IOException {
    List<DocCommands.Step> guide = DocCommands.read(docs.resolve("install.md"));
    machines.run(guide.get(0), List.of("n1", "n2", "admin"));
    machines.run(DocCommands.first(docs.resolve("reference/tar.md"), "tar"), List.of("n3", "kea1"));
    machines.get("n3").runChecked("install -d -o bindery -g bindery '/srv/lease data'");
    for (DocCommands.Step step : guide.subList(1, guide.size())) {
      if (step.target().equals("kea1")) {
        break;
      }
      String commands =
          step.commands()
              .replace(
                  "n3: 10.0.0.3", "n3: { address: 10.0.0.3, options: { data: /srv/lease data } }")
              .replace("\nEND", "\noptions: { leasequery: { tls-listen: \"[::]:5473\" } }\nEND");
      machines.run(new DocCommands.Step(step.target(), commands, step.expectedOutput()));
    }
    assertThat(property(machines.get("n1"), "RequiresMountsFor")).contains("/var/lib/bindery");
    assertThat(property(machines.get("n3"), "RequiresMountsFor")).contains("/srv/lease data");
  }

  // Feeds the cluster from Kea, then undoes that as the guide says.
  private void checkKeaGuide(Path page) throws IOException {
    SystemdContainer kea = machines.get("kea1");
    new KeaGuide(machines).follow(page);
    kea.runChecked(
        "systemctl disable --now bindery-kea-ha@kea1 && systemctl stop kea-dhcp6-server");
    admin("bindery source remove kea1 --server n1", "edge-north-operator");
    await()
        .atMost(TIMEOUT)
        .until(() -> query(machines.get("n1")).contains("no bindings have been received"));
    admin("bindery link delete kea1/1 --server n1", "edge-north-operator");
  }

  // The remaining checks need a binding to query.
  private void feedTestBinding() {
    admin("bindery link put a 2001:db8:a::/64 --server n1", "edge-north-operator");
    feed(PREFIX, 1_764_000_001);
  }

  // The description lets admin query on port 547, and with TLS on port 5473.
  private void checkBothLeasequeryPorts() {
    String output =
        machines
            .get("admin")
            .runChecked(
                """
            . /etc/bindery/edge-north.env
            bindery query link 2001:db8:a::1 --server n3
            bindery query relay 0003000102005e1000aa --tls --server n1
            """);
    assertThat(output).contains("from n3:547", "from n1:5473");
    assertThat(output.split(PREFIX, -1)).as(output).hasSize(3);
  }

  private static String property(SystemdContainer node, String name) {
    return node.property("bindery", name);
  }

  private static String query(SystemdContainer node) {
    return node.run("bindery query link 2001:db8:a::1").output();
  }

  // Tests how systemd handles a node that runs, is killed, restarts and stops.
  private void checkSystemdService(List<DocCommands.Step> maintenance) {
    SystemdContainer node = machines.get("n1");
    maintenance.stream()
        .filter(step -> step.target().equals("systemd"))
        .forEach(
            step ->
                assertThat(node.runChecked(step.commands()))
                    .contains("active (running)", "event=serving"));
    String killed = property(node, "MainPID");
    assertThat(node.runChecked("ps -o user= -p " + killed).strip()).isEqualTo("bindery");
    // CAP_NET_BIND_SERVICE, and nothing else.
    assertThat(node.runChecked("grep CapEff /proc/" + killed + "/status"))
        .contains("0000000000000400");
    assertThat(node.runChecked("stat -c %a /var/lib/bindery").strip()).isEqualTo("700");

    node.runChecked("kill -9 " + killed);
    await().atMost(TIMEOUT).until(() -> property(node, "NRestarts").equals("1"));
    await().atMost(TIMEOUT).until(() -> property(node, "ActiveState").equals("active"));
    await().atMost(TIMEOUT).until(() -> query(node).contains(PREFIX));

    node.checkCleanStop("bindery");
    assertThat(node.runChecked("journalctl -u bindery -o cat")).contains("event=stopped node=n1");
    node.runChecked("systemctl start bindery");

    // A full disk must not use up a start limit.
    node.runChecked("systemctl stop bindery && mount -t tmpfs -o size=1m full /var/lib/bindery");
    node.runChecked("systemctl start --no-block bindery");
    for (int restarts = 0; restarts <= 5; restarts++) {
      int seen = restarts;
      await().atMost(TIMEOUT).until(() -> Integer.parseInt(property(node, "NRestarts")) > seen);
    }
    assertThat(node.runChecked("journalctl -u bindery -o cat")).contains("free disk space");
    node.runChecked("umount --lazy /var/lib/bindery");
    await().atMost(TIMEOUT).until(() -> property(node, "ActiveState").equals("active"));

    // A permanent error must not cause a restart.
    node.runChecked(
        "cp /etc/bindery/bindery.yaml good && echo 'nod: n1' >> /etc/bindery/bindery.yaml");
    assertThat(node.run("systemctl restart bindery").exit()).isNotZero();
    assertThat(property(node, "ActiveState")).isEqualTo("failed");
    assertThat(property(node, "ExecMainStatus")).isEqualTo("2");
    assertThat(node.runChecked("journalctl -u bindery -o cat")).contains("nod");
    node.runChecked(
        "cp good /etc/bindery/bindery.yaml && systemctl reset-failed && systemctl start bindery");
  }

  private void checkReinstall() {
    SystemdContainer node = machines.get("n1");
    String configured = node.runChecked("cat /etc/bindery/bindery.yaml");
    String before = property(node, "MainPID");
    node.runChecked("dpkg -i bindery_*_amd64.deb");
    assertThat(node.runChecked("cat /etc/bindery/bindery.yaml")).isEqualTo(configured);
    assertThat(property(node, "ActiveState")).isEqualTo("active");
    assertThat(property(node, "MainPID")).isNotEqualTo(before);
    await().atMost(TIMEOUT).until(() -> query(node).contains(PREFIX));
    assertThat(node.runChecked("man --where bindery-node && zcat $(man --where bindery-node)"))
        .contains("leasequery");
  }

  // A running node survives losing access to its certificates, but a restarted one does not. So the
  // package must restore that access before it restarts the node.
  private void checkTlsDirectoryRepair() {
    SystemdContainer node = machines.get("n1");
    for (String mistake : List.of("chmod 0700", "chgrp root")) {
      node.runChecked(mistake + " /etc/bindery/tls");
      String output = node.runChecked("dpkg -i bindery_*_amd64.deb");
      assertThat(property(node, "ActiveState")).as(mistake).isEqualTo("active");
      assertThat(output).contains("the user bindery could not access /etc/bindery/tls");
      assertThat(node.runChecked("stat -c '%a %U:%G' /etc/bindery/tls").strip())
          .isEqualTo("750 root:bindery");
      await().atMost(TIMEOUT).until(() -> query(node).contains(PREFIX));
    }
  }

  // Upgrades one node at a time while the cluster is fed and queried.
  private void checkRollingUpgrade(DocCommands.Step tarUpgrade) {
    SystemdContainer first = machines.get("n1");
    String options = "BINDERY_JAVA_OPTS=-Xmx600m";
    first.runChecked("echo '" + options + "' >> /etc/default/bindery && systemctl restart bindery");
    assertThat(commandLine(first)).contains("-Xmx600m");
    int fedCount = 0;
    for (SystemdContainer node : machines.nodes()) {
      String configured = node.runChecked("cat /etc/bindery/bindery.yaml");
      String before = property(node, "MainPID");
      if (node.name().equals("n3")) {
        upgradeFromTar(node, tarUpgrade);
      } else {
        upgradePackage(node);
      }
      assertThat(node.runChecked("cat /etc/bindery/bindery.yaml")).isEqualTo(configured);
      assertThat(property(node, "ActiveState")).isEqualTo("active");
      assertThat(property(node, "MainPID")).isNotEqualTo(before);
      await().atMost(TIMEOUT).until(() -> query(node).contains(PREFIX));

      String added = "3fff:0:%d00::/56".formatted(2 + fedCount);
      feed(added, 1_764_000_002 + fedCount++);
      for (SystemdContainer queried : machines.nodes()) {
        await().atMost(TIMEOUT).until(() -> query(queried).contains(added));
      }
    }
    assertThat(first.runChecked("cat /etc/default/bindery")).contains(options);
    assertThat(commandLine(first)).contains("-Xmx600m");
    admin("bindery hash --server n1 --server n2 --server n3", "edge-north-operator");
  }

  private static void upgradePackage(SystemdContainer node) {
    assertThat(node.runChecked("cat /usr/lib/bindery/bin/bindery"))
        .doesNotContain(UpgradePackageBuilder.MARK);
    // The package and the operator have both changed the configuration, so dpkg would prompt.
    node.runChecked("apt-get install -y -o Dpkg::Options::=--force-confold " + NEXT);
    assertThat(node.runChecked("dpkg-query -W -f '${Version}' bindery"))
        .isEqualTo(UpgradePackageBuilder.VERSION);
    assertThat(node.runChecked("cat /usr/lib/bindery/bin/bindery"))
        .contains(UpgradePackageBuilder.MARK);
    assertThat(node.runChecked("cat /etc/bindery/bindery.yaml.dpkg-dist"))
        .contains(UpgradePackageBuilder.MARK);
  }

  // A jar of the previous version must not stay on the class path.
  private static void upgradeFromTar(SystemdContainer node, DocCommands.Step upgrade) {
    assertThat(node.runChecked("readlink /usr/bin/bindery")).startsWith("/opt/bindery/");
    node.runChecked("touch /opt/bindery/lib/previous.jar");
    node.runChecked(upgrade.commands());
    node.runChecked("test ! -e /opt/bindery/lib/previous.jar");
  }

  private static String commandLine(SystemdContainer node) {
    return node.runChecked("tr '\\0' ' ' < /proc/" + property(node, "MainPID") + "/cmdline");
  }

  private void admin(String command, String principal) {
    machines
        .get("admin")
        .runChecked(
            "cd edge-north/bindery-ca && export BINDERY_CA=ca.crt BINDERY_CERT=%s.crt BINDERY_KEY=%s.key\n"
                    .formatted(principal, principal)
                + command);
  }

  private void feed(String prefix, long cltt) {
    admin(
        """
        bindery feed json - --source kea1 --server n1 --server n2 --server n3 <<END
        {"op":"put","client":"0003000102005e20000b","prefix":"%s","iaid":1,"preferred":4294967295,"valid":4294967295,"cltt":%d,"relays":[{"hop":0,"link":"2001:db8:a::1","peer":"fe80::1","options":"0035000a0003000102005e1000aa"}]}
        END
        """
            .formatted(prefix, cltt),
        "kea1");
  }

  // Installs the relay package beside the main one.
  private void checkRelayPackage() {
    RelayHost relay = new RelayHost(machines.get("admin"));
    relay.installAndCheck(ROUTES, "10.0.0.1,10.0.0.2,10.0.0.3", PREFIX);
    relay.purge();
  }

  // Tests the feeder services and the backup timer, before and after an upgrade.
  private void checkKeaFeeders(BackupHost backups) {
    KeaHost kea = new KeaHost(machines.get("admin"));
    kea.start();
    kea.addLease("3fff:0:a00::");
    await().atMost(TIMEOUT).until(() -> query(machines.get("n2")).contains("3fff:0:a00::/56"));
    await().atMost(TIMEOUT).until(() -> query(machines.get("n2")).contains(KeaHost.FIXED_PREFIX));
    kea.checkSystemdServices();
    kea.checkWatchdog();
    SystemdContainer host = machines.get("admin");
    String directories = " /var/lib/bindery /etc/bindery/tls";
    host.runChecked("chmod 710" + directories);
    kea.checkUpgrade(NEXT);
    assertThat(host.runChecked("stat -c %a" + directories).lines()).containsExactly("710", "710");
    kea.checkPolicy(NEXT);
    backups.checkTimerIsActive();
    kea.addLease("3fff:0:b00::");
    await().atMost(TIMEOUT).until(() -> query(machines.get("n2")).contains("3fff:0:b00::/56"));
    kea.checkPurge();
    backups.checkPurged();
  }

  private void checkPurge() {
    SystemdContainer node = machines.get("n1");
    node.runChecked("dpkg --purge bindery");
    assertThat(node.run("pgrep -u bindery").exit()).isEqualTo(1);
    assertThat(node.run("command -v bindery").exit()).isNotZero();
    node.runChecked("test ! -e /etc/bindery/bindery.yaml && test -e /etc/bindery/tls/n1.key");
    assertThat(node.runChecked("ls /var/lib/bindery")).isNotBlank();
    assertThat(node.runChecked("find /etc/systemd/system -name 'bindery*'")).isEmpty();
    // The other nodes keep answering.
    assertThat(query(machines.get("n2"))).contains(PREFIX);
  }
}
