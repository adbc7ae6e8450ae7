package bindery.deploy.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.DocCommands;
import java.time.Duration;

/** Tests the backup service and its timer under systemd. */
final class BackupHost {
  private static final String SNAPSHOTS = "/var/lib/bindery-backup/snapshots";
  private static final String READ_METRICS =
      "runuser -u nobody -- cat /var/lib/bindery-backup/bindery-backup.prom";

  private final SystemdContainer machine;

  /** Uses a machine that has the package and the operator's archive. */
  BackupHost(SystemdContainer machine) {
    this.machine = machine;
  }

  /** Schedules backups with the commands of docs/maintain.md. */
  void followGuide(DocCommands.Step step) {
    step.assertOutput(machine.runChecked(step.commands()));
    checkTimerIsActive();
    assertThat(machine.runChecked("stat -c '%a %U' " + SNAPSHOTS + " " + SNAPSHOTS + "/*").lines())
        .containsExactly("700 bindery", "600 bindery");
    assertThat(machine.runChecked(READ_METRICS)).contains("\nbindery_backup_failed 0\n");
  }

  void checkRotationAndFailure() {
    String first = snapshots();
    machine.runChecked(
        "echo BINDERY_KEEP=1 >> /etc/bindery/backup.env && systemctl start bindery-backup");
    String second = snapshots();
    assertThat(second).hasLineCount(1).isNotEqualTo(first);

    machine.runChecked(
        "echo BINDERY_SERVER=127.0.0.1:1 >> /etc/bindery/backup.env"
            + " && systemctl start --no-block bindery-backup");
    await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> machine.runChecked("systemctl show bindery-backup").contains("=auto-restart"));
    assertThat(machine.runChecked(READ_METRICS)).contains("\nbindery_backup_failed 1\n");
    assertThat(snapshots()).isEqualTo(second);
  }

  void checkTimerIsActive() {
    machine.runChecked("systemctl is-active bindery-backup.timer");
  }

  /** Checks that a purge has removed the timer and kept the snapshot. */
  void checkPurged() {
    assertThat(machine.runChecked("find /etc/systemd/system -name 'bindery-backup*'")).isEmpty();
    assertThat(snapshots()).hasLineCount(1);
  }

  private String snapshots() {
    return machine.runChecked("ls " + SNAPSHOTS);
  }
}
