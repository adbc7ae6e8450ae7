package bindery.deploy.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/**
 * Tests that journald keeps every line of the node's service during a storm of queries: {@code
 * JournalRun DIR PACKAGES}. Exits with 1 if a check fails.
 */
final class JournalRun {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  // journald multiplies its burst by up to 6, depending on the free disk space.
  private static final int BURST = 50;
  private static final int QUERIES = 1_000;

  private final SystemdContainer node;

  private JournalRun(SystemdContainer node) {
    this.node = node;
  }

  public static void main(String[] arguments) throws Exception {
    SystemdContainer.prepareNetwork();
    SystemdContainer node =
        SystemdContainer.boot(
            SystemdContainer.DEBIAN_12,
            Path.of(arguments[0], "n1"),
            "n1",
            "10.0.0.1",
            "127.0.0.1 localhost\n::1 localhost\n10.0.0.1 n1\n",
            Map.of("/root/bindery.deb", InstallRun.find(Path.of(arguments[1]), "bindery_.*")));
    // A low limit with a long interval makes the result independent of this machine's speed.
    node.runChecked(
        """
        dpkg -i bindery.deb
        bindery node --init --config /etc/bindery/bindery.yaml
        printf '[Journal]\\nRateLimitIntervalSec=1h\\nRateLimitBurst=%d\\n' >/etc/systemd/journald.conf
        systemctl restart systemd-journald
        """
            .formatted(BURST));
    JournalRun run = new JournalRun(node);

    assertThat(run.countAuditLines("2001:db8:a::1")).isEqualTo(QUERIES);

    // The control shows that the storm exceeds the limit. In systemd 252, the value 0 leaves the
    // limit on. With other versions, the setting is deleted.
    boolean ignoresZero = node.runChecked("systemctl --version").startsWith("systemd 252 ");
    node.runChecked(
        """
        sed -i '/^LogRateLimitIntervalSec=/%s' /lib/systemd/system/bindery.service
        systemctl daemon-reload
        """
            .formatted(ignoresZero ? "s/=.*/=0/" : "d"));
    assertThat(run.countAuditLines("2001:db8:a::2")).isBetween(1L, QUERIES - 1L);
  }

  // Starts the node, sends the queries with one link-address, stops the node, and counts their
  // lines.
  private long countAuditLines(String link) {
    node.runChecked("systemctl start bindery");
    await().atMost(TIMEOUT).until(() -> node.run("bindery health").exit() == 0);
    node.runChecked(
        """
        bindery link put a 2001:db8:a::/64
        echo '{"op":"put","client":"0003000102005e20000b","address":"2001:db8:a::7",\
        "preferred":3600,"valid":7200,"cltt":'$(date +%%s)'}' | bindery feed json - --source kea1
        for i in $(seq %d); do echo %s; done | bindery query link -
        """
            .formatted(QUERIES, link));
    node.runChecked("systemctl stop bindery && journalctl --sync");
    long lines =
        node.runChecked("journalctl -u bindery -o cat")
            .lines()
            .filter(line -> line.contains("link=" + link + " "))
            .count();
    System.out.println(lines + " of " + QUERIES + " queries for " + link + " are in the journal");
    return lines;
  }
}
