package bindery.console;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.base.LocalUsers;
import bindery.http.PageRequest;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpVersion;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the rules for a cluster without TLS. The requests are built in memory. */
final class ConsoleAccessTest {
  private final HttpHeaders headers = new DefaultHttpHeaders().set("Host", "localhost:5472");

  private AccessDecision check(String peer, HttpVersion version) {
    return new ConsoleAccess(Optional.empty(), LocalUsers.ALL)
        .check(
            new PageRequest(
                "/",
                "",
                version,
                headers,
                new InetSocketAddress(peer, 40_000),
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 5472),
                Optional.empty()));
  }

  private AccessDecision checkFromLoopback() {
    return check("127.0.0.1", HttpVersion.HTTP_1_1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"localhost:8080", "LOCALHOST", "n1.localhost", "127.0.0.1", "[::1]:5472"})
  void check_loopbackPeerAndHost_isAllowed(String host) {
    headers.set("Host", host);
    assertThat(checkFromLoopback().isAllowed()).isTrue();
    assertThat(check("::1", HttpVersion.HTTP_1_1).isAllowed()).isTrue();
  }

  @Test
  void check_remotePeer_isDeniedWithTheRemedy() {
    assertThat(check("192.0.2.1", HttpVersion.HTTP_1_1).denial().orElseThrow())
        .contains("only to the node's own host", "SSH tunnel", "enable TLS");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"evil.example", "localhost.evil.example", "127.0.0.1.example", "192.0.2.1", ""})
  void check_otherHost_isDenied(String host) {
    headers.set("Host", host);
    assertThat(checkFromLoopback().denial().orElseThrow()).contains("not localhost");
  }

  @Test
  void check_missingOrRepeatedHost_isDenied() {
    headers.add("Host", "evil.example");
    assertThat(checkFromLoopback().isAllowed()).isFalse();
    headers.remove("Host");
    assertThat(checkFromLoopback().isAllowed()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"Forwarded", "Via", "X-Forwarded-For", "x-forwarded-host", "X-Real-IP"})
  void check_proxyHeader_isDenied(String header) {
    headers.set(header, "127.0.0.1");
    assertThat(checkFromLoopback().denial().orElseThrow()).contains("proxy");
  }

  @Test
  void check_http10_isTreatedAsAProxy() {
    assertThat(check("127.0.0.1", HttpVersion.HTTP_1_0).denial().orElseThrow()).contains("proxy");
  }

  @ParameterizedTest
  @CsvSource({
    "Sec-Fetch-Site, same-origin, true",
    "Sec-Fetch-Site, none, true",
    "Sec-Fetch-Site, same-site, false",
    "Sec-Fetch-Site, cross-site, false",
    "Origin, http://localhost:5472, true",
    "Origin, http://localhost:8080, false",
    "Origin, null, false"
  })
  void check_browserRequest_isAllowedOnlyFromTheConsole(
      String header, String value, boolean isAllowed) {
    headers.set(header, value);
    assertThat(checkFromLoopback().isAllowed()).isEqualTo(isAllowed);
  }
}
