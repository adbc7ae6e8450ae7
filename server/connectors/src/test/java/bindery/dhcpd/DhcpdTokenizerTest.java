package bindery.dhcpd;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.feeder.tail.FileSignature;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.zip.CRC32;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DhcpdTokenizerTest {
  private static final String UNTERMINATED = "\nia-na \"\\001a\" {";

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 1 << 20})
  void read_inputInPiecesOfAnySize_keepsTokensOffsetsAndCrc(int pieceBytes) throws Exception {
    int count = 20 * FileSignature.HEAD_BYTES / UNTERMINATED.length();
    byte[] file = UNTERMINATED.repeat(count + 1).getBytes(StandardCharsets.US_ASCII);
    InputStream pieces =
        new ByteArrayInputStream(file) {
          @Override
          public synchronized int read(byte[] target, int offset, int length) {
            return super.read(target, offset, Math.min(length, pieceBytes));
          }
        };

    try (DhcpdTokenizer tokenizer = new DhcpdTokenizer(pieces)) {
      for (int i = 1; i <= count; i++) {
        int from = (int) tokenizer.offset();
        tokenizer.mark();
        Declaration declaration = Objects.requireNonNull(Declaration.read(tokenizer));

        assertThat(declaration.state()).isEqualTo(Declaration.State.UNTERMINATED);
        assertThat(declaration.tokens())
            .extracting(Token::text)
            .containsExactly("ia-na", "\1a", "{");
        assertThat(tokenizer.offset()).isEqualTo(i * (long) UNTERMINATED.length() + 1);
        CRC32 crc = new CRC32();
        crc.update(file, from, (int) tokenizer.bytesSinceMark());
        assertThat(tokenizer.crcSinceMark()).isEqualTo((int) crc.getValue());
      }
    }
  }
}
