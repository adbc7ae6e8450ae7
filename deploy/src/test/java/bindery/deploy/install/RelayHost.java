package bindery.deploy.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;

/** Tests the bindery-routes package and its service on a simulated relay machine. */
final class RelayHost {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String SERVICE = "bindery-routes";

  private final SystemdContainer machine;

  RelayHost(SystemdContainer machine) {
    this.machine = machine;
  }

  private String routes() {
    return machine.runChecked("ip -6 route show proto bindery");
  }

  private String property(String name) {
    return machine.property(SERVICE, name);
  }

  /**
   * Installs the package and checks that its service maintains the route of a prefix.
   *
   * @param deb the package's path on the machine
   * @param servers the servers to query, separated by commas
   */
  void installAndCheck(String deb, String servers, String prefix) {
    machine.runChecked("dpkg -i " + deb);
    assertThat(property("ActiveState")).as("before it is configured").isEqualTo("inactive");
    machine.runChecked(
        """
        cat >> /etc/default/bindery-routes <<END
        BINDERY_QUERY_SERVER=%s
        BINDERY_LINK=2001:db8:a::1
        BINDERY_INTERFACE=eth0
        END
        systemctl enable --now bindery-routes
        """
            .formatted(servers));
    await().atMost(TIMEOUT).until(() -> routes().contains(prefix));
    String process = property("MainPID");
    assertThat(machine.runChecked("ps -o user= -p " + process).strip()).startsWith("bindery");
    // CAP_NET_ADMIN, and nothing else.
    assertThat(machine.runChecked("grep CapEff /proc/" + process + "/status"))
        .contains("0000000000001000");

    machine.runChecked("ip -6 route flush proto bindery");
    await().atMost(TIMEOUT).until(() -> routes().contains(prefix));
    machine.runChecked("dpkg -i " + deb);
    assertThat(property("ActiveState")).as("with the package once more").isEqualTo("active");
    machine.runChecked("systemctl disable " + SERVICE + " && dpkg -i " + deb);
    assertThat(property("ActiveState")).as("although it is not enabled").isEqualTo("active");
    machine.runChecked("systemctl enable " + SERVICE);
    checkPolicy(deb);

    machine.checkCleanStop(SERVICE);
    assertThat(routes()).as("once it was stopped").contains(prefix);
  }

  private void checkPolicy(String deb) {
    String unit = SERVICE + ".service";
    String process = property("MainPID");
    ServicePolicy.runForbidding(machine, "stop", unit, "dpkg -i " + deb);
    assertThat(property("MainPID")).as("if it must not be stopped").isEqualTo(process);
    assertThat(ServicePolicy.runForbidding(machine, "start", unit, "dpkg -i " + deb))
        .contains("systemctl restart " + unit);
    assertThat(property("ActiveState")).as("if it must not be started").isEqualTo("inactive");
    machine.runChecked("systemctl start " + unit);
  }

  void purge() {
    machine.runChecked("dpkg --purge " + SERVICE);
    machine.runChecked(
        "test ! -e /etc/default/bindery-routes && test ! -e /var/lib/bindery-routes");
    assertThat(machine.runChecked("find /etc/systemd/system -name bindery-routes.service"))
        .isEmpty();
    assertThat(machine.run("command -v " + SERVICE).exit()).isNotZero();
  }
}
