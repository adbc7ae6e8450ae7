package bindery.deploy.testbed.kea;

/**
 * Imitates Debian 13's restrictions on a {@code kea-dhcp6} that root starts from a shell, because
 * the tests cannot load an AppArmor profile.
 *
 * <p>Debian 13 gives /etc/kea to the user {@code _kea}, with mode 0750. The profile grants no
 * capability, so a Kea that runs as root cannot read its configuration. The profile's list of paths
 * is not imitated.
 */
public final class KeaAppArmor {
  private static final String SETUP =
      """
      install -d -m 0750 -o _kea -g _kea /etc/kea
      confined=$(mktemp -d)
      cat > $confined/kea-dhcp6 <<'END'
      #!/bin/sh
      [ "$(id -u)" != 0 ] || exec setpriv --bounding-set=-all --inh-caps=-all /usr/sbin/kea-dhcp6 "$@"
      exec /usr/sbin/kea-dhcp6 "$@"
      END
      chmod 0755 $confined $confined/kea-dhcp6
      PATH=$confined:$PATH
      trap 'rm -r $confined' EXIT
      """;

  private KeaAppArmor() {}

  /** Returns true if these shell commands test Kea's configuration file. */
  public static boolean testsConfig(String commands) {
    return commands.contains("kea-dhcp6 -t");
  }

  /**
   * Returns a script that runs the commands with these restrictions, if they test Kea's file. The
   * script changes the owner of /etc/kea, so that directory must be private to the test.
   */
  public static String confine(String commands) {
    return testsConfig(commands) ? SETUP + commands : commands;
  }
}
