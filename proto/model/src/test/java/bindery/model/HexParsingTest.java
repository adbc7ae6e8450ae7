package bindery.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.StringJoiner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the parsing of IPv6 addresses and byte strings. */
final class HexParsingTest {
  @Test
  void parseAddress_randomGroups_agreesWithTheJdk() {
    List<String> groups = List.of("", "", "0", "1", "aB", "0db8", "Fe80", "2001", "00001", "12345");
    Random random = new Random(1);
    int valid = 0;
    for (int i = 0; i < 20_000; i++) {
      StringJoiner joined = new StringJoiner(":");
      random.ints(2 + random.nextInt(9), 0, groups.size()).forEach(n -> joined.add(groups.get(n)));
      String text = joined.toString();
      Optional<Ipv6Address> expected = parseWithJdk(text);
      if (expected.isPresent()) {
        assertThat(Ipv6Address.parse(text)).as(text).isEqualTo(expected.get());
        valid++;
      } else {
        assertThatIllegalArgumentException().as(text).isThrownBy(() -> Ipv6Address.parse(text));
      }
    }
    assertThat(valid).isBetween(1_000, 19_000);
  }

  // In brackets, the text is never looked up as a host name.
  private static Optional<Ipv6Address> parseWithJdk(String text) {
    try {
      return Optional.of(Ipv6Address.of(InetAddress.getByName("[" + text + "]").getAddress()));
    } catch (UnknownHostException e) {
      return Optional.empty();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"::ffff:192.0.2.1", "::ffff:c000:201"})
  void parseAddress_mappedIpv4_keepsThePrefix(String text) {
    assertThat(Ipv6Address.parse(text)).isEqualTo(new Ipv6Address(0, 0xffff_c000_0201L));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "1", "fe80::1%eth0", "[::1]", "::g", "::١", "::1 "})
  void parseAddress_otherText_isRefused(String text) {
    assertThatIllegalArgumentException().isThrownBy(() -> Ipv6Address.parse(text));
  }

  @ParameterizedTest
  @CsvSource({
    "'', ''",
    "0a, 0a",
    "0aFf00, 0aff00",
    "0a:Ff:00, 0aff00",
    "0a:f:0, 0a0f00",
    "a:b, 0a0b"
  })
  void parseHex_withOrWithoutColons_returnsTheBytes(String text, String expected) {
    assertThat(Bytes.parseHex(text).toArray()).isEqualTo(HexFormat.of().parseHex(expected));
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "0a:", "0a:0b:", "0a:0b00c", "0a0b:0", "0g", "g0", "0a:0b-0c", "0١"})
  void parseHex_otherText_isRefused(String text) {
    assertThatIllegalArgumentException().isThrownBy(() -> Bytes.parseHex(text));
  }
}
