package bindery.model;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class Ipv6AddressTest {
  @ParameterizedTest
  @CsvSource({
    "fe7f:ffff::1, false",
    "fe80::, true",
    "febf:ffff::1, true",
    "fec0::, false",
    "::, false"
  })
  void isLinkLocal_atTheEdgesOfTheBlock_matchesTenBits(String address, boolean expected) {
    assertThat(Ipv6Address.parse(address).isLinkLocal()).isEqualTo(expected);
  }
}
