package bindery.kea.lease;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.model.Ipv6Address;
import bindery.v1.RelayHop;
import com.google.protobuf.ByteString;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a lease's hardware address counts only if the client's own message has it. */
final class KeaHardwareAddressTest {
  @ParameterizedTest
  @CsvSource({
    "0003000102005e00530a, fe80::1, '', true",
    "000100012c00000002005e00530a, fe80::1, '', true",
    "000200007ed902005e00530a, fe80::1, '', true",
    "000200007ed901, fe80::5eff:fe00:530a, '', true",
    "0003000102005e00530b, fe80::1, 004f0008000102005e00530a, true",
    "0003000102005e00530b, fe80::1, '', false",
    "000200007ed901, fe80::1, '', false",
    "000200007ed901, fe80::1, 004f0008000102005e00530b, false",
    "000200007ed901, fe80::1, 004f00ff, false"
  })
  void parse_keepsOnlyTheOwnAddress(String duid, String peer, String options, boolean isKept) {
    ByteString address = ByteString.copyFrom(Ipv6Address.parse(peer).toArray());
    RelayHop hop =
        RelayHop.newBuilder()
            .setLinkAddress(address)
            .setPeerAddress(address)
            .setOptions(ByteString.fromHex(options))
            .build();

    assertThat(
            KeaHardwareAddress.parse("02:00:5e:00:53:0a", ByteString.fromHex(duid), List.of(hop)))
        .isEqualTo(ByteString.fromHex(isKept ? "02005e00530a" : ""));
  }
}
