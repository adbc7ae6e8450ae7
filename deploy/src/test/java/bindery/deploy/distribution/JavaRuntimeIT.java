package bindery.deploy.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.Ports;
import bindery.deploy.testbed.process.SystemCommands;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests what a node reports if its Java runtime lacks modules or cannot load native code, and which
 * compiler directives it loads.
 */
final class JavaRuntimeIT {
  @TempDir private Path directory = Path.of("");

  private List<String> runNode(String javaOptions) throws Exception {
    Path log = directory.resolve("log");
    NodeStartup.run(PackagedProgram.unpack(directory), directory, log, javaOptions);
    return Files.readAllLines(log);
  }

  @Test
  void node_withoutManagementModule_exitsAndNamesIt() throws Exception {
    assertThat(runNode("--limit-modules=java.se"))
        .singleElement()
        .asString()
        .startsWith("Error: ")
        .contains("lacks these modules: jdk.management (expected");
  }

  @Test
  void node_withoutFlightRecorderModule_startsAndNamesItInAnyWarning() throws Exception {
    // Only some versions of Java need this module to load compiler directives.
    assertThat(runNode("--limit-modules=java.se,jdk.management,jdk.unsupported"))
        .anyMatch(line -> line.contains("event=ready"))
        .allMatch(line -> line.contains("event=") || line.contains("lacks the module jdk.jfr"));
  }

  @Test
  void node_javaCannotFindItsCgroup_warnsAndStarts() throws Exception {
    assertThat(runNode(breakCgroupDetection()))
        .anyMatch(line -> line.matches("Warning: cannot load .*no cgroup"))
        .anyMatch(line -> line.contains("event=process_metrics_missing"))
        .anyMatch(line -> line.contains("event=ready"));
  }

  @Test
  void node_javaCannotFindItsCgroupAndNeedsNoDirectives_starts() throws Exception {
    assertThat(runNode(breakCgroupDetection() + " -XX:TieredStopAtLevel=1"))
        .anyMatch(line -> line.contains("event=ready"));
  }

  /** Returns an option with which Java fails as version 17 does outside its container's cgroup. */
  private String breakCgroupDetection() throws Exception {
    Path patch = Files.createDirectory(directory.resolve("patch"));
    Path source =
        Files.writeString(
            patch.resolve("Container.java"),
            """
            package jdk.internal.platform;

            public class Container {
              public static Metrics metrics() {
                throw new NullPointerException("no cgroup");
              }
            }
            """);
    String option = "--patch-module=java.base=" + patch;
    String javac = System.getProperty("java.home") + "/bin/javac";
    SystemCommands.run(List.of(javac, option, "-d", patch.toString(), source.toString()));
    return option;
  }

  // Compiling that code would slow down a cold storm, in which relays send few queries.
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void node_onlyIfItOffersUdp_letsC2CompileSmallQueries(boolean offersUdp) throws Exception {
    String udp = "BINDERY_LEASEQUERY_UDP_LISTEN=127.0.0.1:" + Ports.freeBase();
    String jcmd = System.getProperty("java.home") + "/bin/jcmd";
    NodeStartup.run(
        offersUdp ? List.of("env", udp) : List.of(),
        PackagedProgram.unpack(directory),
        directory,
        directory.resolve("log"),
        "",
        pid -> {
          String directives =
              SystemCommands.output(
                  List.of(jcmd, String.valueOf(pid), "Compiler.directives_print"));
          assertThat(directives).contains("bindery/query/ClientDataWriter");
          assertThat(directives.contains("bindery/leasequery/")).isEqualTo(offersUdp);
        });
  }

  @Test
  void node_cannotLoadNativeTransport_startsWithoutStackTrace() throws Exception {
    // Netty cannot unpack its library there, which has the same effect as a noexec mount.
    assertThat(runNode("-Dorg.apache.ratis.thirdparty.io.netty.native.workdir=/dev/null"))
        .anyMatch(line -> line.contains("event=ready"))
        .allMatch(line -> line.contains("event="));
  }
}
