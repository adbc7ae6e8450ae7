package bindery.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class HostHeaderCheckTest {
  private static final HostHeaderCheck LOOPBACK = listenerAt("127.0.0.1");

  private static HostHeaderCheck listenerAt(String address) {
    return HostHeaderCheck.forListener(new InetSocketAddress(address, 5472));
  }

  private static HttpRequest request(HttpVersion version, String... hosts) {
    HttpRequest request = new DefaultHttpRequest(version, HttpMethod.GET, "/");
    request.headers().add(HttpHeaderNames.HOST, List.of(hosts));
    return request;
  }

  private static boolean allows(HostHeaderCheck check, String... hosts) {
    return check.allows(request(HttpVersion.HTTP_1_1, hosts));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "127.0.0.1",
        "127.0.0.1:5472",
        "10.0.0.7:5472",
        "::1",
        "2001:db8::5472",
        "[::1]",
        "[2001:db8::1]:5472",
        "localhost",
        "LocalHost:8080",
        "localhost.:5472",
        "bindery.localhost:5472"
      })
  void loopback_addressesAndLocalhost_areAllowed(String host) {
    assertThat(allows(LOOPBACK, host)).isTrue();
    assertThat(allows(listenerAt("::1"), host)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "evil.example",
        "evil.example:5472",
        "evil.example.",
        "localhost.evil.example:5472",
        "notlocalhost",
        "127.0.0.1.evil.example",
        "[::1].evil.example",
        "evil.example:5472:1",
        "127.0.0.1 evil.example"
      })
  void loopback_otherNames_areRefused(String host) {
    assertThat(allows(LOOPBACK, host)).isFalse();
    assertThat(allows(LOOPBACK, "localhost", host)).isFalse();
    assertThat(allows(listenerAt("::1"), host)).isFalse();
  }

  @Test
  void loopback_hostnameAndHostsFileNames_areAllowed() throws IOException {
    String hostname = Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
    assertThat(allows(LOOPBACK, hostname + ":5472")).isTrue();
    assertThat(allows(LOOPBACK, hostname + ".evil.example:5472")).isFalse();
    List<String> named =
        Files.readAllLines(Path.of("/etc/hosts")).stream()
            .map(line -> line.replaceFirst("#.*", "").strip().split("\\s+"))
            .filter(words -> words.length > 1)
            .map(words -> words[words.length - 1])
            .toList();
    assertThat(named).isNotEmpty().allMatch(name -> allows(LOOPBACK, name));
  }

  @Test
  void loopback_nonBrowserRequests_areAllowed() {
    assertThat(allows(LOOPBACK)).isTrue();
    assertThat(LOOPBACK.allows(request(HttpVersion.HTTP_1_0, "status.example"))).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.0.0.0", "::", "192.0.2.1"})
  void network_anyName_isAllowed(String address) {
    assertThat(allows(listenerAt(address), "n1.example:5472")).isTrue();
  }
}
