package bindery.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class Ipv6PrefixTest {
  @Test
  void parse_addressAndLength_isThatPrefix() {
    assertThat(Ipv6Prefix.parse("2001:db8:a::/48")).hasToString("2001:db8:a::/48");
    assertThat(Ipv6Prefix.parse("::/0").length()).isZero();
    assertThat(Ipv6Prefix.parse("2001:db8::1/128").address()).hasToString("2001:db8::1");
  }

  @ParameterizedTest
  @CsvSource({
    "2001:db8::, not an IPv6 prefix",
    "2001:db8::/, not an IPv6 prefix",
    "2001:db8::/+32, not an IPv6 prefix",
    "2001:db8::/-0, not an IPv6 prefix",
    "2001:db8::/\u0663\u0662, not an IPv6 prefix",
    "2001:db8::/129, expected 0..128",
    "2001:db8::5/32, expected 2001:db8::/32",
    "fe80::%eth0/64, 'expected fe80::, without an interface'"
  })
  void parse_malformedText_throwsWithExpectedForm(String text, String message) {
    assertThatThrownBy(() -> Ipv6Prefix.parse(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(message);
  }
}
