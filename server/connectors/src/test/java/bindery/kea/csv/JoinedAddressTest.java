package bindery.kea.csv;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.model.Ipv6Prefix;
import java.net.InetAddress;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class JoinedAddressTest {
  @ParameterizedTest
  @CsvSource({
    "2001:db8:2001:db8:1::7, 2001:db8:1::/64, true",
    "2001:2001:db8:1::7, 2001:db8:1::/64, true",
    "2001:db8:1:2001:db8:1::7, 2001:db8:1::/64, true",
    "3fff:3fff:0:c00::, 2001:db8:1::/64 3fff::/36, true",
    "2001:db8:1::7, 2001:db8:1::/64, false",
    "2001:db8:1:0:2001:db8:1:0, 2001:db8:1::/64, false", // a chosen interface ID
    "2001:db8:2001:db8::7, 2001:db8:2001:db8::/64, false",
    "2001:db8:2001:100::, 2001:db8:1::/64, false", // a reserved prefix outside the pools
    "2001:db8:2001:db8:1::7, '', false"
  })
  void isJoined_onlyOutsideTheSubnetAndWithAnAddressOfIt(
      String address, String ranges, boolean isJoined) throws Exception {
    assertThat(
            JoinedAddress.isJoined(
                InetAddress.getByName(address).getAddress(),
                () ->
                    Stream.of(ranges.split(" "))
                        .filter(range -> !range.isEmpty())
                        .map(Ipv6Prefix::parse)
                        .toList()))
        .isEqualTo(isJoined);
  }
}
