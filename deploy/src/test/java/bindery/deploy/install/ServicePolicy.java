package bindery.deploy.install;

/** Runs a package's installation under a policy-rc.d that forbids one action. */
final class ServicePolicy {
  private ServicePolicy() {}

  /**
   * Runs a command while the policy forbids an action on a unit, and returns the command's output.
   *
   * @param action {@code start} or {@code stop}
   */
  static String runForbidding(
      SystemdContainer machine, String action, String unit, String command) {
    return machine.runChecked(
        """
        cat > /usr/sbin/policy-rc.d <<'END'
        #!/bin/sh
        [ "$1 $2" != "%s %s" ] || exit 101
        END
        chmod +x /usr/sbin/policy-rc.d
        %s 2>&1
        rm /usr/sbin/policy-rc.d
        """
            .formatted(unit, action, command));
  }
}
