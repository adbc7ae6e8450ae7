package bindery.deploy.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.PackagedProgram;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what a node reports if its Java runtime lacks modules or cannot load native code. */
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
  void node_cannotLoadNativeTransport_startsWithoutStackTrace() throws Exception {
    // Netty cannot unpack its library there, which has the same effect as a noexec mount.
    assertThat(runNode("-Dorg.apache.ratis.thirdparty.io.netty.native.workdir=/dev/null"))
        .anyMatch(line -> line.contains("event=ready"))
        .allMatch(line -> line.contains("event="));
  }
}
