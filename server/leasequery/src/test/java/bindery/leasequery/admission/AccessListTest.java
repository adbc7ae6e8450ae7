package bindery.leasequery.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests prefix parsing and address matching in the access list. */
final class AccessListTest {
  private static InetSocketAddress from(String address) {
    return new InetSocketAddress(address, 1_024);
  }

  private static List<RequestorRule> rules(String... prefixes) {
    return Stream.of(prefixes).map(RequestorRule::of).toList();
  }

  @Test
  void find_severalMatches_returnsLongestPrefix() {
    AccessList access = new AccessList(rules("2001:db8::/32", "2001:db8:a::1", "2001:db8:a::/48"));

    assertThat(access.find(from("2001:db8:a::1")).map(RequestorRule::from))
        .contains("2001:db8:a::1");
    assertThat(access.find(from("2001:db8:a::2")).map(RequestorRule::from))
        .contains("2001:db8:a::/48");
    assertThat(access.find(from("2001:db8:b::2")).map(RequestorRule::from))
        .contains("2001:db8::/32");
    assertThat(access.find(from("2001:db9::2"))).isEmpty();
  }

  @Test
  void constructor_samePrefixInTwoNotations_throws() {
    assertThatThrownBy(() -> new AccessList(rules("2001:db8::/32", "2001:DB8:0::1/32")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("is listed twice");
  }

  @Test
  void slotReservation_dependsOnWhichOtherHostsAreAllowed() {
    assertThat(new AccessList(List.of()).slotReservation())
        .isEqualTo(ConnectionRegistry.ReservedFor.NOBODY);
    assertThat(new AccessList(rules("2001:db8::1")).slotReservation())
        .isEqualTo(ConnectionRegistry.ReservedFor.NOBODY);
    assertThat(new AccessList(rules("2001:db8::/127")).slotReservation())
        .isEqualTo(ConnectionRegistry.ReservedFor.ANOTHER_ADDRESS);
    assertThat(new AccessList(rules("192.0.2.1", "::1")).slotReservation())
        .isEqualTo(ConnectionRegistry.ReservedFor.ANOTHER_ENTRY);
  }

  // S-04: only loopback until requestors are configured.
  @Test
  void allows_emptyList_loopbackOnly() {
    AccessList access = new AccessList(List.of());

    assertThat(access.isLoopbackOnly()).isTrue();
    assertThat(access.find(from("::1"))).isPresent();
    assertThat(access.find(from("127.0.0.1"))).isPresent();
    assertThat(access.find(from("127.9.9.9"))).isPresent();
    assertThat(access.find(from("2001:db8::1"))).isEmpty();
    assertThat(access.find(from("192.0.2.1"))).isEmpty();
  }

  // S-04, V-21
  @Test
  void allows_listedPrefixes_onlyThose() {
    AccessList access = new AccessList(rules("2001:db8:a::/48", "192.0.2.7", "::1"));

    assertThat(access.isLoopbackOnly()).isFalse();
    assertThat(access.find(from("2001:db8:a:ffff::9"))).isPresent();
    assertThat(access.find(from("2001:db8:b::9"))).isEmpty();
    assertThat(access.find(from("192.0.2.7"))).isPresent();
    assertThat(access.find(from("192.0.2.8"))).isEmpty();
    assertThat(access.find(from("::1"))).isPresent();
    assertThat(access.find(from("127.0.0.1"))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"::/0", "2001:db8::1", "10.0.0.0/8", "0.0.0.0/0", "fe80::/10"})
  void validatePrefix_valid_passes(String prefix) {
    assertThatCode(() -> AccessList.validatePrefix(prefix)).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "relay1",
        "relay1.example",
        "cafe.de",
        "1.2.3",
        "2001:db8::/129",
        "10.0.0.0/33",
        "::1/",
        "::1/x",
        "dead",
        "1/2/3"
      })
  void validatePrefix_invalid_throwsWithExample(String prefix) {
    assertThatThrownBy(() -> AccessList.validatePrefix(prefix))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("\"" + prefix + "\"")
        .hasMessageContaining("expected for example");
  }
}
