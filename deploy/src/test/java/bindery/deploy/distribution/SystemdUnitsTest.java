package bindery.deploy.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the settings that all packaged services need. */
final class SystemdUnitsTest {
  static List<Path> services() throws IOException {
    try (Stream<Path> files = Files.walk(Path.of("debian"))) {
      return files.filter(file -> file.toString().endsWith(".service")).sorted().toList();
    }
  }

  // By default, systemd also sends SIGTERM to child processes such as systemd-notify and ip.
  @ParameterizedTest
  @MethodSource("services")
  void longRunningService_getsSigtermOnlyInItsMainProcess(Path unit) throws IOException {
    List<String> lines = Files.readAllLines(unit);

    assertThat(lines).containsAnyOf("KillMode=mixed", "Type=oneshot");
  }
}
