package bindery.deploy.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.network.NetworkNamespace;
import bindery.deploy.testbed.process.SystemCommands;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Simulates a machine with its own hostname, address and systemd, on an overlay of a root file
 * system. It disappears with this process's namespaces. Needs root.
 */
final class SystemdContainer {
  private static final Path IMAGES =
      Path.of(System.getenv().getOrDefault("MACHINE_ROOTS", "/var/cache/bindery/machines"));

  static final Path DEBIAN_12 = IMAGES.resolve("bookworm");
  static final Path DEBIAN_13 = IMAGES.resolve("trixie");

  private static final Duration BOOT_TIMEOUT = Duration.ofMinutes(1);
  private static final long TIMEOUT_SECONDS = 120;
  private static final String BRIDGE = "lan";

  private final String name;
  private final String address;
  private final Process init;

  private SystemdContainer(String name, String address, Process init) {
    this.name = name;
    this.address = address;
    this.init = init;
  }

  /** The exit code and combined output of a command. */
  record CommandResult(int exit, String output) {}

  /**
   * Creates the bridge that connects all machines, in this process's network and mount namespaces.
   */
  static void prepareNetwork() {
    SystemCommands.run("ip link add " + BRIDGE + " type bridge");
    SystemCommands.run("ip link set " + BRIDGE + " up");
  }

  /**
   * Boots a machine.
   *
   * @param image the root file system, which stays unchanged
   * @param directory a new directory
   * @param hosts the content of its /etc/hosts
   * @param bindMounts the host's files and directories to mount, keyed by their path in the machine
   */
  static SystemdContainer boot(
      Path image,
      Path directory,
      String name,
      String address,
      String hosts,
      Map<String, Path> bindMounts)
      throws IOException {
    NetworkNamespace network = new NetworkNamespace(name).create();
    network.connectToBridge(BRIDGE, address + "/24");

    Files.createDirectories(directory);
    SystemCommands.run("mount -t tmpfs -o mode=755 tmpfs " + directory);
    Path root = Files.createDirectory(directory.resolve("root"));
    Path changes = Files.createDirectory(directory.resolve("changes"));
    Path work = Files.createDirectory(directory.resolve("work"));
    SystemCommands.run(
        "mount -t overlay overlay -o lowerdir=%s,upperdir=%s,workdir=%s %s"
            .formatted(image, changes, work, root));
    for (Map.Entry<String, Path> entry : bindMounts.entrySet()) {
      bindMount(entry.getValue(), root.resolve(entry.getKey().substring(1)));
    }
    Path script = directory.resolve("boot");
    Files.writeString(script, BOOT);
    Files.writeString(directory.resolve("hosts"), hosts);
    Process init =
        new ProcessBuilder(
                network.command(
                    "unshare",
                    "--mount",
                    "--propagation",
                    "private",
                    "--pid",
                    "--fork",
                    "--kill-child",
                    "--cgroup",
                    "--uts",
                    "--ipc",
                    "sh",
                    "-eu",
                    script.toString(),
                    name,
                    root.toString(),
                    directory.resolve("hosts").toString()))
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("console").toFile())
            .start();
    SystemdContainer machine = new SystemdContainer(name, address, init);
    await()
        .atMost(BOOT_TIMEOUT)
        .untilAsserted(
            () -> {
              if (!machine.isUp()) {
                throw new AssertionError(
                    name + " does not boot: " + Files.readString(directory.resolve("console")));
              }
            });
    return machine;
  }

  private static void bindMount(Path source, Path target) throws IOException {
    if (Files.isDirectory(source)) {
      Files.createDirectories(target);
    } else {
      Files.createDirectories(target.getParent());
      Files.createFile(target);
    }
    SystemCommands.run(List.of("mount", "--bind", source.toString(), target.toString()));
  }

  // Prepares the root file system and starts systemd, with none of the host's services except the
  // journal.
  private static final String BOOT =
      """
      name=$1 root=$2 hosts=$3
      mount -t proc proc $root/proc
      mount -t sysfs sysfs $root/sys
      mount -t cgroup2 cgroup2 $root/sys/fs/cgroup
      mount -t tmpfs -o mode=755 tmpfs $root/run
      mount -t tmpfs -o mode=1777 tmpfs $root/tmp
      mount -t tmpfs -o mode=755 tmpfs $root/dev
      mkdir $root/dev/shm $root/dev/pts
      mount -t devpts -o newinstance,ptmxmode=666 devpts $root/dev/pts
      ln -s pts/ptmx $root/dev/ptmx
      mknod -m 666 $root/dev/tty c 5 0
      for device in null:3 zero:5 full:7 random:8 urandom:9; do
        mknod -m 666 $root/dev/${device%:*} c 1 ${device#*:}
      done
      ln -s /proc/self/fd $root/dev/fd
      hostname $name
      rm -f $root/usr/sbin/policy-rc.d
      rm -f $root/etc/hostname $root/etc/hosts $root/etc/fstab $root/etc/machine-id
      echo $name > $root/etc/hostname
      cp $hosts $root/etc/hosts
      : > $root/etc/fstab
      : > $root/etc/machine-id
      rm -rf $root/etc/systemd/system $root/var/log/journal
      mkdir -p $root/etc/systemd/system
      for wants in $root/lib/systemd/system/sysinit.target.wants/*; do
        case $wants in
          */systemd-journald.service|*/systemd-tmpfiles-setup.service) ;;
          *) rm -f $wants ;;
        esac
      done
      rm -rf $root/lib/systemd/system/sockets.target.wants $root/lib/systemd/system/timers.target.wants
      ln -s /lib/systemd/system/basic.target $root/etc/systemd/system/default.target
      cd $root
      pivot_root . mnt
      umount -l /mnt
      exec env -i container=unshare /lib/systemd/systemd --system --log-target=journal
      """;

  String name() {
    return name;
  }

  String address() {
    return address;
  }

  private boolean isUp() {
    return init.toHandle().children().findFirst().isPresent()
        && run("systemctl is-system-running").exit() == 0;
  }

  /** Runs commands in a fresh root shell, stopping at the first failure. */
  CommandResult run(String commands) {
    try {
      long systemd = init.toHandle().children().findFirst().orElseThrow().pid();
      Process process =
          new ProcessBuilder(
                  "nsenter",
                  "--target",
                  String.valueOf(systemd),
                  "--mount",
                  "--pid",
                  "--net",
                  "--uts",
                  "--ipc",
                  "--cgroup",
                  "--root",
                  "--wd",
                  "env",
                  "-i",
                  "HOME=/root",
                  "LANG=C.UTF-8",
                  "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
                  "bash",
                  "-euo",
                  "pipefail",
                  "-c",
                  "cd /root\n" + commands)
              .redirectErrorStream(true)
              .start();
      process.getOutputStream().close();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        process.destroyForcibly();
        throw new AssertionError(name + ": hangs: " + commands);
      }
      return new CommandResult(process.exitValue(), output);
    } catch (IOException e) {
      throw new AssertionError(name + ": " + commands, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(name + ": interrupted: " + commands, e);
    }
  }

  /** Runs commands that must succeed, and returns their output. */
  String runChecked(String commands) {
    CommandResult result = run(commands);
    if (result.exit() != 0) {
      throw new AssertionError(
          "%s: exit %d of\n%s%s\n%s"
              .formatted(
                  name,
                  result.exit(),
                  commands,
                  result.output(),
                  run("journalctl -u bindery -n 40 --no-pager").output()));
    }
    return result.output();
  }

  String property(String unit, String property) {
    return runChecked("systemctl show --value -p " + property + " " + unit).strip();
  }

  /**
   * Stops a service of Bindery, and checks that systemd reports success.
   *
   * <p>A service of type exec is active before Java has started. If SIGTERM arrives while Java 17
   * initializes its modules, the JVM can exit with 1 ("InternalError: Bad level: 2") before it runs
   * any of the program. So this method first waits for the thread that writes the program's log.
   */
  void checkCleanStop(String unit) {
    String threads = "/proc/" + property(unit, "MainPID") + "/task/*/comm";
    await().atMost(BOOT_TIMEOUT).until(() -> run("grep -qx log " + threads).exit() == 0);
    runChecked("systemctl stop " + unit);
    assertThat(property(unit, "Result"))
        .as(() -> run("systemctl status --no-pager --full -n 40 " + unit).output())
        .isEqualTo("success");
  }
}
