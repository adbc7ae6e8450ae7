package bindery.store.scan;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.model.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Checks that the row filter never skips a row that contains the pattern. */
final class BytePatternTest {
  @Test
  void occursIn_randomLetters_agreesWithACaseInsensitiveSearch() {
    Random random = new Random(45);
    for (int i = 0; i < 20_000; i++) {
      String pattern = letters(random, 1 + random.nextInt(5));
      String data = letters(random, 20);
      int size = random.nextInt(data.length() + 1);
      boolean expected =
          data.substring(0, size)
              .toLowerCase(Locale.ROOT)
              .contains(pattern.toLowerCase(Locale.ROOT));
      assertThat(new BytePattern(Bytes.wrap(ascii(pattern))).occursIn(ascii(data), size))
          .isEqualTo(expected);
    }
  }

  @Test
  void occursIn_anySliceOfBinaryData_isFound() {
    Random random = new Random(45);
    byte[] data = new byte[200];
    for (int i = 0; i < 5_000; i++) {
      random.nextBytes(data);
      int length = 1 + random.nextInt(20);
      Bytes slice = Bytes.of(data, random.nextInt(data.length - length + 1), length);
      assertThat(new BytePattern(slice).occursIn(data, data.length)).isTrue();
    }
  }

  private static String letters(Random random, int length) {
    StringBuilder text = new StringBuilder();
    random.ints(length, 0, 5).forEach(index -> text.append("abcAB".charAt(index)));
    return text.toString();
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
