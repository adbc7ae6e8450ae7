package bindery.deploy.relay;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.process.RestartableProcess;
import bindery.deploy.testbed.process.SystemCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that BIRD and FRR, configured as in the manual, announce a relay's routes by BGP. */
final class RoutingDaemonsLong {
  private static final long MINUTES_MAX = 15;

  @Test
  void bird_announcesEveryPrefix(@TempDir Path directory) throws Exception {
    Testbed.run(directory, MINUTES_MAX, RoutingDaemonsLong::withBird);
  }

  @Test
  void frr_announcesEveryPrefix(@TempDir Path directory) throws Exception {
    Testbed.run(directory, MINUTES_MAX, RoutingDaemonsLong::withFrr);
  }

  private static void withBird(Testbed testbed) throws Exception {
    RoutingDaemonsRun run = new RoutingDaemonsRun(testbed);
    Path config =
        Files.writeString(
            testbed.directory().resolve("bird.conf"), "log stderr all;\n" + example("BIRD"));
    RestartableProcess bird =
        testbed.startProcess(
            "bird", List.of("bird", "-f", "-c", config.toString(), "-s", config + ".ctl"));
    bird.awaitLog("Started");

    run.run();
  }

  private static void withFrr(Testbed testbed) throws Exception {
    RoutingDaemonsRun run = new RoutingDaemonsRun(testbed);
    for (String directory : List.of("/run/frr", "/etc/frr", "/var/tmp/frr")) {
      Files.createDirectories(Path.of(directory));
      SystemCommands.run("mount -t tmpfs tmpfs " + directory);
    }
    Files.writeString(Path.of("/etc/frr/vtysh.conf"), "service integrated-vtysh-config\n");
    Files.writeString(Path.of("/etc/frr/frr.conf"), example("FRR"));
    for (String daemon : List.of("zebra", "bgpd")) {
      testbed
          .startProcess(daemon, List.of("/usr/lib/frr/" + daemon, "--vty_port=0", "--log=stdout"))
          .awaitCondition("its socket", () -> Files.exists(Path.of("/run/frr", daemon + ".vty")));
    }
    SystemCommands.run("vtysh --boot");

    run.run();
  }

  private static String example(String daemon) throws IOException {
    Matcher block =
        Pattern.compile("(?s)## Announce the routes with " + daemon + "\n.*?```\n(.*?)```")
            .matcher(Files.readString(Path.of("../docs/reference/routes.md")));
    assertThat(block.find()).as("routes.md has an example for " + daemon).isTrue();
    return block.group(1);
  }
}
