package bindery.fuzz;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs each fuzz target once on each of its seeds and past findings. */
final class FuzzSeedsTest {
  @ParameterizedTest
  @MethodSource("bindery.fuzz.Target#all")
  void target_everySeedAndFinding_passes(Target target) {
    assertThat(target.seeds()).isNotEmpty();
    for (byte[] input : target.seeds()) {
      assertThatCode(() -> target.runner().accept(input))
          .as("%s of %s", target, HexFormat.of().formatHex(input))
          .doesNotThrowAnyException();
    }
  }
}
