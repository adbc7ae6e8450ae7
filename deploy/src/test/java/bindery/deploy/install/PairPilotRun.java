package bindery.deploy.install;

import static bindery.deploy.install.PilotRouter.duid;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.install.SystemdContainer.CommandResult;
import bindery.deploy.testbed.DocCommands;
import bindery.deploy.testbed.kea.KeaAppArmor;
import bindery.deploy.testbed.router.SocketRequestor;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * Follows docs/pilot.md on the primary of a hot-standby pair with Debian 13, and checks what the
 * page says about a failover: {@code PairPilotRun DIR DOCS PACKAGES}. This process is the router.
 */
final class PairPilotRun {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final String PRIMARY = "2001:db8:ff::1";
  private static final String STANDBY = "2001:db8:ff::2";
  private static final String CHECK = "bindery feed kea-csv --check\n";

  // Makes Debian's default configuration that of server %1$d of a pair.
  private static final String KEA_SETUP =
      """
      ip address add 2001:db8:ff::%1$d/64 dev eth0 nodad
      for _ in $(seq 100); do [ -z "$(ip address show tentative)" ] && break; sleep 0.1; done
      sed -i -e 's|"interfaces": \\[ ]|"interfaces": [ "eth0/2001:db8:ff::%1$d" ]|' \
        -e '/"Dhcp6": {/r /dev/stdin' /etc/kea/kea-dhcp6.conf <<END
      "hooks-libraries": [ { "library": "libdhcp_lease_cmds.so" },
        { "library": "libdhcp_ha.so", "parameters": { "high-availability": [ {
          "this-server-name": "kea%1$d", "mode": "hot-standby",
          "heartbeat-delay": 1000, "max-response-delay": 10000, "max-unacked-clients": 0,
          "peers": [ { "name": "kea1", "url": "http://10.0.0.1:8005/", "role": "primary" },
            { "name": "kea2", "url": "http://10.0.0.2:8005/", "role": "standby" } ] } ] } } ],
      END
      systemctl start kea-dhcp6-server
      """;

  // The machines have no curl.
  private static final String HEARTBEAT =
      """
      body='{ "command": "ha-heartbeat" }'
      exec 3<>/dev/tcp/$(hostname | sed s/kea/10.0.0./)/8005
      printf 'POST / HTTP/1.0\\r\\nContent-Type: application/json\\r\\nContent-Length: %d\\r\\n\\r\\n%s' \
        ${#body} "$body" >&3
      timeout 5 cat <&3
      """;

  private final SystemdContainer primary;
  private final SystemdContainer standby;
  private final PilotRouter router = new PilotRouter();

  private PairPilotRun(Path directory, Path deb) throws IOException {
    primary = boot(directory, 1, Map.of("/root/" + deb.getFileName(), deb));
    standby = boot(directory, 2, Map.of());
  }

  public static void main(String[] arguments) throws Exception {
    SystemdContainer.prepareNetwork();
    Path deb = InstallRun.find(Path.of(arguments[2]), "bindery_.*");
    new PairPilotRun(Path.of(arguments[0]), deb).follow(Path.of(arguments[1], "pilot.md"));
  }

  private static SystemdContainer boot(Path directory, int number, Map<String, Path> files)
      throws IOException {
    String name = "kea" + number;
    String address = "10.0.0." + number;
    String hosts = "127.0.0.1 localhost\n::1 localhost\n%s %s\n".formatted(address, name);
    SystemdContainer machine =
        SystemdContainer.boot(
            SystemdContainer.DEBIAN_13, directory.resolve(name), name, address, hosts, files);
    machine.runChecked(KEA_SETUP.formatted(number));
    return machine;
  }

  private void follow(Path page) throws IOException {
    awaitHotStandby();
    for (DocCommands.Step step : DocCommands.read(page)) {
      String commands = step.commands();
      if (KeaAppArmor.testsConfig(commands)) {
        configurePair(
            DocCommands.keaSettings(page, primary.runChecked("kea-dhcp6 -v")).get(0),
            commands.replace(CHECK, ""));
        router.grantPrefix(1, PRIMARY);
        continue;
      } else if (commands.contains("lease history")) {
        renewUntilPrinted(step);
        continue;
      } else if (commands.contains("grep " + PilotRouter.ADDRESS)) {
        awaitAnswerWith(1);
      } else if (commands.contains("rm -r")) {
        checkFailover();
      }
      // This Kea has no lease_query hook to compare with.
      if (!step.target().equals("build") && !commands.contains("--diff")) {
        KeaGuide.runStep(primary, step);
      }
    }
  }

  private void configurePair(String settings, String restart) {
    for (SystemdContainer kea : List.of(standby, primary)) {
      KeaGuide.addToKeaConfig(kea, settings);
      kea.runChecked(KeaAppArmor.confine(restart));
      awaitHotStandby();
    }
    CommandResult check = primary.run(CHECK);
    assertThat(check.exit()).as(check.output()).isEqualTo(3);
    assertThat(check.output().lines().filter(line -> line.matches("[a-z-]+: .*")))
        .singleElement()
        .asString()
        .startsWith("ha-partner:");
  }

  // History is certain only up to Kea's last write.
  private void renewUntilPrinted(DocCommands.Step step) {
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofSeconds(2))
        .untilAsserted(
            () -> {
              router.grantPrefix(1, PRIMARY);
              CommandResult result = primary.run(step.commands());
              step.assertOutput(result.output());
              assertThat(result.exit()).as(result.output()).isZero();
            });
  }

  private void checkFailover() throws IOException {
    assertThat(primary.run("bindery health").output()).contains("ha-partner");
    primary.runChecked("systemctl stop kea-dhcp6-server");
    awaitState(standby, "partner-down");
    router.grantPrefix(2, STANDBY);
    long failover = Instant.now().getEpochSecond();
    await()
        .atMost(TIMEOUT)
        .until(() -> primary.run("bindery health").output().contains("unconfirmed"));
    awaitAnswerWith(1);

    primary.runChecked("systemctl start kea-dhcp6-server");
    awaitHotStandby();
    awaitAnswerWith(2);

    // The time of the failover stays unknown, even when later times are certain again.
    String history = "bindery lease history 2001:db8:8::1 --at ";
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofSeconds(2))
        .until(
            () -> {
              router.grantPrefix(1, PRIMARY);
              return primary.run(history + "'5s ago'").exit() == 0;
            });
    assertThat(primary.run(history + "@" + failover).output()).contains("unknown", duid(1));
  }

  private void awaitAnswerWith(int clients) {
    await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .untilAsserted(
            () -> {
              SocketRequestor.Answer answer = router.query(PilotRouter.PILOT);
              assertThat(answer.finalStatus()).isZero();
              assertThat(answer.clientData())
                  .hasSize(clients)
                  .allMatch(client -> !client.relayData().isEmpty());
            });
  }

  private void awaitHotStandby() {
    awaitState(primary, "hot-standby");
    awaitState(standby, "hot-standby");
  }

  private static void awaitState(SystemdContainer kea, String state) {
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(
            () -> assertThat(kea.run(HEARTBEAT).output()).contains("\"state\": \"" + state + "\""));
  }
}
