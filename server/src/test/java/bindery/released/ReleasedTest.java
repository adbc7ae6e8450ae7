package bindery.released;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests which recordings the quicker test commands open. */
final class ReleasedTest {
  @Test
  void few_areTheLastReleasesOfTheOldestAndTheTwoNewestLevels() {
    List<Released> all =
        Stream.of("level-1", "level-10", "level-11", "level-11-1.0.0", "level-2", "level-9")
            .map(name -> new Released(Path.of(name)))
            .toList();

    assertThat(Released.few(all))
        .map(Released::toString)
        .containsExactly("level-1", "level-10", "level-11-1.0.0");
  }
}
