package bindery.deploy.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.kea.KeaAppArmor;
import java.time.Duration;
import java.util.List;

/** Runs Debian's Kea as a hot-standby pair on two machines, as it is before Bindery is added. */
final class KeaPair {
  static final String PRIMARY = "2001:db8:ff::1";
  static final String STANDBY = "2001:db8:ff::2";

  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  // Makes Debian's default configuration that of server %1$d of a pair, with a larger pool.
  private static final String SETUP =
      """
      ip address add 2001:db8:ff::%1$d/64 dev eth0 nodad
      for _ in $(seq 100); do [ -z "$(ip address show tentative)" ] && break; sleep 0.1; done
      sed -i -e 's|"interfaces": \\[ ]|"interfaces": [ "eth0/2001:db8:ff::%1$d" ]|' \
        -e 's|"prefix-len": 56|"prefix-len": 48|' \
        -e '/"Dhcp6": {/r /dev/stdin' /etc/kea/kea-dhcp6.conf <<END
      "hooks-libraries": [ { "library": "libdhcp_lease_cmds.so" },
        { "library": "libdhcp_ha.so", "parameters": { "high-availability": [ {
          "this-server-name": "kea%1$d", "mode": "hot-standby",
          "heartbeat-delay": 1000, "max-response-delay": 10000, "max-unacked-clients": 0,
          "peers": [ { "name": "kea1", "url": "%2$s", "role": "primary" },
            { "name": "kea2", "url": "%3$s", "role": "standby" } ] } ] } } ],
      END
      systemctl start kea-dhcp6-server
      """;

  private static final String HEARTBEAT =
      "curl -sS -m 5 -H 'Content-Type: application/json' -d '{ \"command\": \"ha-heartbeat\" }' ";

  private final SystemdContainer primary;
  private final SystemdContainer standby;

  /** Starts both servers, and waits until they have found each other. */
  KeaPair(SystemdContainer primary, SystemdContainer standby) {
    this.primary = primary;
    this.standby = standby;
    primary.runChecked(SETUP.formatted(1, url(primary), url(standby)));
    standby.runChecked(SETUP.formatted(2, url(primary), url(standby)));
    awaitHotStandby();
  }

  /** Returns the URL at which a server's partner reaches it. */
  static String url(SystemdContainer kea) {
    return "http://" + kea.address() + ":8005/";
  }

  /** Adds lines at the top of Dhcp6, and runs the commands that restart Kea, on one at a time. */
  void reconfigure(String settings, String restart) {
    for (SystemdContainer kea : List.of(standby, primary)) {
      KeaGuide.addToKeaConfig(kea, settings);
      kea.runChecked(KeaAppArmor.confine(restart));
      awaitHotStandby();
    }
  }

  void awaitHotStandby() {
    awaitState(primary, "hot-standby");
    awaitState(standby, "hot-standby");
  }

  static void awaitState(SystemdContainer kea, String state) {
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(
            () ->
                assertThat(kea.run(HEARTBEAT + url(kea)).output())
                    .contains("\"state\": \"" + state + "\""));
  }
}
