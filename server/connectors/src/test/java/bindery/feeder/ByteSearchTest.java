package bindery.feeder;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class ByteSearchTest {
  @Test
  void indexOf_anyRange_agreesWithString() {
    Random random = new Random(1);
    for (int i = 0; i < 20_000; i++) {
      byte[] bytes = new byte[200];
      random.nextBytes(bytes);
      int from = random.nextInt(bytes.length);
      int to = from + random.nextInt(bytes.length - from + 1);
      int expected = new String(bytes, 0, to, StandardCharsets.ISO_8859_1).indexOf(',', from);

      assertThat(ByteSearch.indexOf(bytes, from, to, ',')).isEqualTo(expected < 0 ? to : expected);
    }
  }
}
