package bindery.feeder;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StateFileTest {
  private final List<String> lines = new ArrayList<>();
  private final List<String> failures = new ArrayList<>();
  private final StateFile.FailureLog log = (file, reason) -> failures.add(reason);

  @Test
  void load_returnsWhatWasSaved_andNothingForAMissingFile(@TempDir Path directory) {
    StateFile file = new StateFile(directory.resolve("state"));

    assertThat(file.save("a\nb\n", log)).isTrue();
    assertThat(file.load(lines::addAll, log)).isTrue();
    assertThat(file.delete(log)).isTrue();
    assertThat(file.load(lines::addAll, log)).isTrue();

    assertThat(lines).containsExactly("a", "b");
    assertThat(failures).isEmpty();
  }

  @Test
  void unusableFiles_areLoggedAndNotParsed(@TempDir Path directory) throws IOException {
    Path large = Files.writeString(directory.resolve("large"), "12345");

    assertThat(new StateFile(large, 4).load(lines::addAll, log)).isFalse();
    assertThat(new StateFile(Path.of("/dev/zero")).load(lines::addAll, log)).isFalse();
    assertThat(new StateFile(directory.resolve("missing/state")).save("a", log)).isFalse();

    assertThat(lines).isEmpty();
    assertThat(failures)
        .satisfiesExactly(
            reason -> assertThat(reason).contains("larger than 4 bytes"),
            reason -> assertThat(reason).contains("is a pipe or a device"),
            reason -> assertThat(reason).contains("NoSuchFileException"));
  }
}
