package bindery.feeder;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a feeder identifies its machine. */
final class FeederEnvironmentTest {
  private static final String ID = "0123456789abcdef0123456789abcdef";

  @TempDir private Path directory = Path.of("");

  private long hostOf(String machineId) throws IOException {
    return FeederEnvironment.hostOf(Files.writeString(directory.resolve("machine-id"), machineId));
  }

  @Test
  void host_followsTheMachineId() throws IOException {
    assertThat(hostOf(ID + "\n"))
        .isNotZero()
        .isEqualTo(hostOf(ID))
        .isNotEqualTo(hostOf(ID.replace('f', 'e')));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "uninitialized\n", ID + ID + ID})
  void imageWithoutAMachineId_isAnUnknownHost(String content) throws IOException {
    assertThat(hostOf(content)).isZero();
  }

  @Test
  void missingFile_isAnUnknownHost() {
    assertThat(FeederEnvironment.hostOf(directory.resolve("missing"))).isZero();
  }
}
