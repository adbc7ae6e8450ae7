package bindery.deploy.install;

import static bindery.deploy.install.KeaPair.PRIMARY;
import static bindery.deploy.install.KeaPair.STANDBY;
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
import java.util.Map;

/**
 * Follows docs/pilot.md on the primary of a hot-standby pair with Debian 13, and checks what the
 * page says about a failover: {@code PairPilotRun DIR DOCS PACKAGES}. This process is the router.
 */
final class PairPilotRun {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final String CHECK = "bindery feed kea-csv --check\n";

  private final SystemdContainer primary;
  private final SystemdContainer standby;
  private final KeaPair pair;
  private final PilotRouter router = new PilotRouter();

  private PairPilotRun(Path directory, Path deb) throws IOException {
    primary = boot(directory, 1, Map.of("/root/" + deb.getFileName(), deb));
    standby = boot(directory, 2, Map.of());
    pair = new KeaPair(primary, standby);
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
    return SystemdContainer.boot(
        SystemdContainer.DEBIAN_13, directory.resolve(name), name, address, hosts, files);
  }

  private void follow(Path page) throws IOException {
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
    pair.reconfigure(settings, restart);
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
    KeaPair.awaitState(standby, "partner-down");
    router.grantPrefix(2, STANDBY);
    long failover = Instant.now().getEpochSecond();
    await()
        .atMost(TIMEOUT)
        .until(() -> primary.run("bindery health").output().contains("unconfirmed"));
    awaitAnswerWith(1);

    primary.runChecked("systemctl start kea-dhcp6-server");
    pair.awaitHotStandby();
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
}
