package bindery.deploy.install;

import bindery.deploy.testbed.DocCommands;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Sets up a site as the manual of version 1.0.0 says: three nodes with TLS, a Kea pair with two
 * feeders, a Linux relay, and nightly jobs on admin that save a backup and import a lease file.
 */
final class ReleasedSite {
  static final Path GUIDE = Path.of("src/test/resources/released/install-1.0.0.txt");
  static final List<String> KEAS = List.of("kea1", "kea2");

  static final String IMPORT_SERVICE = "/etc/systemd/system/bindery-import.service";
  static final String IMPORTED_FILE = "/srv/branch/kea-leases6.csv";
  static final String IMPORTED_LINK = "2001:db8:b::1";

  // kea.md, "Feed from a pair", steps 3 to 5.
  private static final String FEEDER =
      """
      cat >> /etc/default/bindery-kea <<END
      BINDERY_KEA=%s,%s
      BINDERY_FEEDER=pair-$(hostname | tr -d kea)
      END
      systemctl enable --now bindery-kea-ha@kea1
      peer='{ "name": "bindery", "url": "http://127.0.0.1:8765/", "role": "backup", "auto-failover": false }'
      sed -i "s|\\"role\\": \\"standby\\" }|&, $peer|" /etc/kea/kea-dhcp6.conf
      """;
  private static final String KEA_SETTINGS =
      """
      "store-extended-info": true,
      "cache-max-age": 0,
      """;
  private static final String KEA_RESTART =
      "runuser -u _kea -- kea-dhcp6 -t /etc/kea/kea-dhcp6.conf && systemctl restart kea-dhcp6-server";

  // The uplink, and one port for the pair's customers and one for those of the import.
  private static final String RELAY_PORTS =
      """
      ip address add 2001:db8:ff::8/64 dev eth0 nodad
      for port in 1 2; do
        ip link add eth$port up type veth peer name customers$port
        ip link set customers$port up
      done
      ip address add %s/64 dev eth1 nodad
      ip address add %s/64 dev eth2 nodad
      """
          .formatted(PilotRouter.LINK, IMPORTED_LINK);

  // relays.md, "Set up a Linux relay".
  private static final String RELAY =
      """
      apt-get install -y ./bindery-routes_*_all.deb
      echo BINDERY_QUERY_SERVER=2001:db8:ff::11,2001:db8:ff::12,2001:db8:ff::13 >> /etc/default/bindery-routes
      systemctl enable --now bindery-routes
      """;

  // maintain.md, "Schedule backups".
  private static final String BACKUP =
      """
      cd ~/edge-north
      bindery cert client backup-1 --role backup
      install -m 0640 -g bindery bindery-ca/{ca.crt,backup-1.crt,backup-1.key} /etc/bindery/tls/
      cat >> /etc/default/bindery-backup <<END
      BINDERY_SERVER=n1,n2,n3
      BINDERY_CA=/etc/bindery/tls/ca.crt
      BINDERY_CERT=/etc/bindery/tls/backup-1.crt
      BINDERY_KEY=/etc/bindery/tls/backup-1.key
      END
      systemctl enable --now bindery-backup.timer
      """;

  // The manual gives only the command that feeds a copy. The relay has no address in the link's
  // second network. The timer is not started, because the test decides when it is night.
  private static final String IMPORT =
      """
      cd ~/edge-north && . ./alice.env
      bindery link put branch 2001:db8:b::/64 2001:db8:c::/64
      bindery cert client branch-1 --role feeder --source branch
      install -m 0640 -g bindery bindery-ca/branch-1.{crt,key} /etc/bindery/tls/
      mkdir /srv/branch
      cat > %s <<END
      [Service]
      Type=oneshot
      User=bindery
      Environment=BINDERY_SERVER=n1,n2,n3 BINDERY_CA=/etc/bindery/tls/ca.crt
      Environment=BINDERY_CERT=/etc/bindery/tls/branch-1.crt BINDERY_KEY=/etc/bindery/tls/branch-1.key
      ExecStart=/usr/bin/bindery feed kea-csv %s --source branch
      END
      printf '[Timer]\\nOnCalendar=02:00\\n' > /etc/systemd/system/bindery-import.timer
      systemctl daemon-reload
      """
          .formatted(IMPORT_SERVICE, IMPORTED_FILE);

  private ReleasedSite() {}

  /** Boots the further machines, and installs the packages that are in their /root. */
  static void install(GuideMachines machines) throws IOException {
    machines.boot("kea2");
    machines.boot("relay");
    SystemdContainer primary = machines.get("kea1");
    SystemdContainer standby = machines.get("kea2");
    KeaPair pair = new KeaPair(primary, standby);
    for (DocCommands.Step step : DocCommands.read(GUIDE)) {
      runForPairAndRelay(machines, step);
    }
    for (String kea : KEAS) {
      machines.get(kea).runChecked(FEEDER.formatted(KeaPair.url(primary), KeaPair.url(standby)));
    }
    pair.reconfigure(KEA_SETTINGS, KEA_RESTART);
    machines.get("admin").runChecked(BACKUP + IMPORT);
    machines.get("relay").runChecked(RELAY_PORTS + RELAY);
  }

  // Runs a block with the changes that the guide's text asks for.
  private static void runForPairAndRelay(GuideMachines machines, DocCommands.Step step) {
    String commands =
        step.commands()
            .replaceFirst("(.* client )kea-1( .*\n)", "$1pair-1$2$1pair-2$2")
            .replace("\nleasequery:\n", "\nleasequery:\n  active: any\n");
    if (commands.contains("kea-1")) {
      for (String kea : KEAS) {
        machines
            .get(step.target().equals("admin") ? "admin" : kea)
            .runChecked(
                commands.replace("kea-1", kea.replace("kea", "pair-")).replace("kea1", kea));
      }
      return;
    }
    String output = step.expectedOutput().replace("kea-1", "pair-1");
    machines.run(new DocCommands.Step(step.target(), commands, output));
    if (step.target().equals("deb")) {
      machines.run(step, List.of("kea2"));
    }
  }
}
