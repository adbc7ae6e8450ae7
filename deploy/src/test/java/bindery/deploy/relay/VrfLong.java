package bindery.deploy.relay;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.PackageInstaller;
import bindery.deploy.testbed.PackagedProgram;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests VRFs, VLANs, MPLS and PPP under Debian's user-mode-linux, because the host's kernel may
 * lack them. The guest has no network, and sees the host's files read-only.
 */
final class VrfLong {
  private static final long MINUTES_MAX = 15;

  @Test
  void routes_besideVrfsAndMpls_areInTheRightTables(@TempDir Path directory) throws Exception {
    PackagedProgram.unpack(directory);
    Path scratch = Files.createDirectory(directory.resolve("scratch"));
    Path init = directory.resolve("init");
    Files.writeString(
        init,
        """
        #!/bin/sh
        export PATH=/usr/sbin:/usr/bin:/sbin:/bin JAVA_HOME='%1$s' HOME='%2$s'
        export JAVA_TOOL_OPTIONS='-XX:-UsePerfData -XX:TieredStopAtLevel=1 -Djava.io.tmpdir=%2$s'
        mount -t proc proc /proc
        mount -t sysfs sysfs /sys
        mount -t tmpfs tmpfs "$HOME"
        mount -t tmpfs tmpfs /run
        mountpoint -q /dev || mount -t devtmpfs devtmpfs /dev
        mkdir -p /dev/pts && mount -t devpts devpts /dev/pts
        mkdir "$HOME/lib" && ln -s /usr/lib/uml/modules "$HOME/lib/modules"
        modprobe -a -d "$HOME" unix ipv6 veth vrf 8021q mpls_router mpls_iptunnel ppp_async
        ip link set lo up
        "$JAVA_HOME/bin/java" -cp '%3$s' '-Dbindery.package=%4$s' %5$s '%6$s' "$HOME"
        echo "exit code $?"
        echo o >/proc/sysrq-trigger
        sleep 60
        """
            .formatted(
                System.getProperty("java.home"),
                scratch,
                System.getProperty("java.class.path"),
                PackageInstaller.builtTar(),
                VrfRun.class.getName(),
                directory));
    Files.setPosixFilePermissions(init, PosixFilePermissions.fromString("rwx------"));
    Path console = directory.resolve("console");

    // A process namespace, so that none of the guest's host processes survives a timeout.
    Process guest =
        new ProcessBuilder(
                "unshare",
                "--net",
                "--pid",
                "--fork",
                "--kill-child",
                "setsid",
                "--fork",
                "--wait",
                "linux.uml",
                "mem=2G",
                "root=/dev/root",
                "rootfstype=hostfs",
                "ro",
                "quiet",
                "con=null",
                "con0=null,fd:1",
                "uml_dir=" + directory,
                "init=" + init)
            .redirectErrorStream(true)
            .redirectOutput(console.toFile())
            .start();
    try {
      guest.waitFor(MINUTES_MAX, TimeUnit.MINUTES);
    } finally {
      guest.destroyForcibly();
    }
    assertThat(Files.readString(console, StandardCharsets.ISO_8859_1)).contains("exit code 0");
  }
}
