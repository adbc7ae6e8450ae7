package bindery.deploy.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;

/**
 * Tests Bindery's two Kea feeder services on a machine that runs Debian's Kea. Kea's directories
 * are closed to other users, as in Kea 3. The service for dhcpd runs beside them, on dhcpd's files.
 */
final class KeaHost {
  static final List<String> FEEDERS =
      List.of("bindery-kea-ha@kea2", "bindery-kea-csv@kea2", "bindery-dhcpd@dhcp2");
  static final String FIXED_PREFIX = "3fff:0:c00::/56";

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  // Kea needs no interface, because the test adds leases by command.
  private static final String KEA_SETUP =
      """
      getent group _kea
      install -d -m 0750 -o _kea -g _kea /var/lib/kea /etc/kea
      hooks=$(echo /usr/lib/*/kea/hooks)
      cat > /etc/kea/kea-dhcp6.conf <<END
      { "Dhcp6": {
        "interfaces-config": { "interfaces": [] },
        "server-id": { "type": "EN", "enterprise-id": 32473, "identifier": "0A0B0C", "persist": false },
        "lease-database": { "type": "memfile", "name": "/var/lib/kea/kea-leases6.csv" },
        "store-extended-info": true,
        "multi-threading": { "enable-multi-threading": true },
        "hooks-libraries": [ { "library": "$hooks/libdhcp_lease_cmds.so" },
          { "library": "$hooks/libdhcp_ha.so", "parameters": { "high-availability": [ {
            "this-server-name": "kea2", "mode": "passive-backup",
            "multi-threading": { "enable-multi-threading": true, "http-dedicated-listener": true },
            "peers": [ { "name": "kea2", "url": "http://127.0.0.1:8005/", "role": "primary" },
              { "name": "bindery", "url": "http://127.0.0.1:8765/", "role": "backup" } ] } ] } } ],
        "subnet6": [ { "id": 1, "subnet": "2001:db8:a::/64" } ] } }
      END
      chown _kea:_kea /etc/kea/kea-dhcp6.conf
      chmod 0640 /etc/kea/kea-dhcp6.conf
      mkdir -p /etc/systemd/system/kea-dhcp6-server.service.d
      printf '[Service]\\nUMask=0027\\nStateDirectoryMode=0750\\nConfigurationDirectoryMode=0750\\n' \
        > /etc/systemd/system/kea-dhcp6-server.service.d/closed.conf
      systemctl daemon-reload
      systemctl start kea-dhcp6-server
      """;

  private static final String FEEDER_SETUP =
      """
      (cd edge-north && bindery cert client kea-2 --role feeder --source kea2 --source dhcp2)
      for file in ca.crt kea-2.crt kea-2.key; do
        install -m 0640 -g bindery edge-north/bindery-ca/$file /etc/bindery/tls/
      done
      cat >> /etc/default/bindery-kea <<END
      BINDERY_SERVER=n1,n2,n3
      BINDERY_CA=/etc/bindery/tls/ca.crt
      BINDERY_CERT=/etc/bindery/tls/kea-2.crt
      BINDERY_KEY=/etc/bindery/tls/kea-2.key
      END
      grep ^BINDERY_ /etc/default/bindery-kea >> /etc/default/bindery-dhcpd
      mkdir -p /etc/dhcp /var/lib/dhcp
      echo 'authoring-byte-order little-endian;' > /var/lib/dhcp/dhcpd6.leases
      cat > /etc/dhcp/dhcpd6.conf <<END
      subnet6 2001:db8:a::/64 { }
      host shop {
        host-identifier option dhcp6.client-id 00:03:00:01:02:00:5e:20:00:2c;
        fixed-address6 2001:db8:a::2c;
        fixed-prefix6 3fff:0:c00::/56;
      }
      END
      """;

  private final SystemdContainer machine;

  /** Uses a machine that has the package and the CA. */
  KeaHost(SystemdContainer machine) {
    this.machine = machine;
  }

  /** Adds a prefix lease to Kea, on the link of 2001:db8:a::1. */
  void addLease(String prefix) {
    String answer =
        machine.runChecked(
            """
            curl -sS -H 'Content-Type: application/json' http://127.0.0.1:8005/ -d '{
              "command": "lease6-update", "service": [ "dhcp6" ], "arguments": {
                "type": "IA_PD", "ip-address": "%s", "prefix-len": 56, "iaid": 1, "subnet-id": 1,
                "duid": "00:03:00:01:02:00:5e:20:00:2b", "valid-lft": 86400, "preferred-lft": 43200,
                "force-create": true } }'
            """
                .formatted(prefix));
    assertThat(answer).contains("\"result\": 0");
  }

  /** Starts Kea, then enables the feeder services as an operator does after installation. */
  void start() {
    machine.runChecked(KEA_SETUP);
    await()
        .atMost(TIMEOUT)
        .until(() -> machine.run("curl -sS http://127.0.0.1:8005/ -d '{}'").exit() == 0);
    machine.runChecked(FEEDER_SETUP);
    for (String feeder : FEEDERS) {
      // The output also has warnings about other units of this machine.
      assertThat(machine.run("systemd-analyze verify " + feeder + ".service").output())
          .doesNotContain("bindery");
      assertThat(machine.run("systemctl is-enabled " + feeder).output().strip())
          .isEqualTo("disabled");
      machine.runChecked("systemctl enable --now " + feeder);
      // The first is kea-ha, which counts as started only once it listens.
      machine.runChecked("curl -sS http://127.0.0.1:8765/status");
    }
  }

  /** Tests how systemd handles feeders that are reloaded, killed, misconfigured and stopped. */
  void checkSystemdServices() {
    assertThat(property(FEEDERS.get(0), "Before")).contains("kea-dhcp6.service");
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(machine.run("curl -sS http://127.0.0.1:8765/metrics").output())
                    .contains("bindery_kea_reconciliations_total{outcome=\"whole\"}"));
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(machine.runChecked("journalctl -o cat -u " + FEEDERS.get(0)))
                    .contains("the feeder also reads /var/lib/kea/"));
    for (String feeder : FEEDERS) {
      String killed = property(feeder, "MainPID");
      assertThat(machine.runChecked("ps -o user= -p " + killed).strip()).isEqualTo("bindery");
      assertThat(machine.runChecked("grep CapEff /proc/" + killed + "/status"))
          .contains("0000000000000000");
      machine.runChecked("systemctl reload " + feeder);
      await()
          .atMost(TIMEOUT)
          .until(
              () -> machine.runChecked("journalctl -o cat -u " + feeder).contains("was requested"));
      assertThat(property(feeder, "MainPID")).isEqualTo(killed);
      machine.runChecked("kill -9 " + killed);
      await().atMost(TIMEOUT).until(() -> property(feeder, "NRestarts").equals("1"));
      await().atMost(TIMEOUT).until(() -> property(feeder, "ActiveState").equals("active"));

      machine.checkCleanStop(feeder);

      // A permanent error must not cause a restart.
      String settings = "/etc/default/" + feeder.replaceFirst("(-ha|-csv)?@", "-");
      machine.runChecked("echo BINDERY_TIMEOUT=soon > " + settings);
      machine.run("systemctl start " + feeder);
      await().atMost(TIMEOUT).until(() -> property(feeder, "ActiveState").equals("failed"));
      assertThat(property(feeder, "ExecMainStatus")).isEqualTo("2");
      machine.runChecked("rm " + settings + " && systemctl start " + feeder);
    }
    assertThat(machine.runChecked("stat -c '%a %U' /var/lib/bindery-kea-csv/kea2").strip())
        .isEqualTo("700 bindery");
  }

  /** Checks that systemd restarts frozen feeders, and leaves working ones alone. */
  void checkWatchdog() {
    for (String feeder : FEEDERS) {
      String before = property(feeder, "WatchdogTimestampMonotonic");
      await()
          .atMost(TIMEOUT)
          .until(() -> !property(feeder, "WatchdogTimestampMonotonic").equals(before));
      assertThat(machine.runChecked("journalctl -o cat -u " + feeder))
          .doesNotContain("Watchdog timeout");
      machine.runChecked("kill -STOP " + property(feeder, "MainPID"));
    }
    for (String feeder : FEEDERS) {
      await()
          .atMost(TIMEOUT.multipliedBy(2))
          .untilAsserted(
              () -> {
                assertThat(machine.runChecked("journalctl -o cat -u " + feeder))
                    .contains("Watchdog timeout");
                assertThat(property(feeder, "SubState")).isEqualTo("running");
                assertThat(machine.run("ps -o stat= -p " + property(feeder, "MainPID")).output())
                    .startsWith("S");
              });
    }
  }

  /** Upgrades the package and checks that each feeder was restarted. */
  void checkUpgrade(String next) {
    List<String> before = FEEDERS.stream().map(feeder -> property(feeder, "MainPID")).toList();
    machine.runChecked("apt-get install -y -o Dpkg::Options::=--force-confold " + next);
    for (int i = 0; i < FEEDERS.size(); i++) {
      assertThat(property(FEEDERS.get(i), "ActiveState")).isEqualTo("active");
      assertThat(property(FEEDERS.get(i), "MainPID")).isNotEqualTo(before.get(i));
    }
  }

  /** Checks that a policy for one feeder holds for that feeder, and not for the other. */
  void checkPolicy(String deb) {
    String forbidden = FEEDERS.get(0);
    String other = FEEDERS.get(1);
    String unit = property(forbidden, "Id");
    String forbiddenProcess = property(forbidden, "MainPID");
    String otherProcess = property(other, "MainPID");

    ServicePolicy.runForbidding(machine, "stop", unit, "dpkg -i " + deb);
    assertThat(property(forbidden, "MainPID")).isEqualTo(forbiddenProcess);
    assertThat(property(other, "MainPID")).isNotIn(otherProcess, "0");

    assertThat(ServicePolicy.runForbidding(machine, "start", unit, "dpkg -i " + deb))
        .contains("systemctl restart " + unit);
    assertThat(property(forbidden, "ActiveState")).isEqualTo("inactive");
    assertThat(property(other, "ActiveState")).isEqualTo("active");
    machine.runChecked("systemctl start " + unit);
  }

  private String property(String feeder, String name) {
    return machine.property(feeder, name);
  }

  /** Purges the package and checks that nothing of the feeders remains. */
  void checkPurge() {
    machine.runChecked("dpkg --purge bindery");
    assertThat(machine.run("pgrep -u bindery").exit()).isEqualTo(1);
    machine.runChecked("test ! -e /var/lib/bindery-kea-csv && test ! -e /etc/default/bindery-kea");
    machine.runChecked("test ! -e /var/lib/bindery-dhcpd && test ! -e /etc/default/bindery-dhcpd");
    assertThat(machine.runChecked("find /etc/systemd/system -name '*kea2*' -o -name '*dhcp2*'"))
        .isEmpty();
  }
}
