package bindery.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the options for nodes behind a proxy or load balancer. */
final class ProxyConfigTest {
  private static NodeConfig load(String option, String value) throws ConfigException {
    return NodeConfig.load(Map.of("leasequery." + option, value), Map.of(), null);
  }

  @Test
  void validValues_areRead() throws ConfigException {
    NodeConfig config = load("proxies", "2001:db8::1, 192.0.2.0/28");

    assertThat(config.list(LeasequerySettings.PROXIES))
        .containsExactly("2001:db8::1", "192.0.2.0/28");
    assertThat(config.find(LeasequerySettings.STOP_DELAY)).isEmpty();
    assertThat(config.warnings()).noneMatch(warning -> warning.contains("proxies"));
    assertThat(load("stop-delay", "0s").find(LeasequerySettings.STOP_DELAY))
        .contains(Duration.ZERO);
  }

  @Test
  void loopbackProxy_causesAWarning() throws ConfigException {
    assertThat(load("proxies", "::1").warnings())
        .anyMatch(warning -> warning.contains("leasequery.proxies includes a loopback address"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "proxies | kea1 | not a prefix",
        "proxies | [2001:db8::1]:547 | not a prefix",
        "proxies | 2001:db8::1,2001:db8::1/128 | is listed twice",
        "proxies | 2001:db8::1/64 | has bits set beyond its prefix length",
        "proxies | fe80::1%eth0 | includes an interface name",
        "proxies | ::/0 | every host claim a relay's address",
        "stop-delay | 31s | from 0s to 30s"
      })
  void invalidValue_isRefusedWithTheReason(String option, String value, String reason) {
    assertThatThrownBy(() -> load(option, value))
        .isInstanceOfSatisfying(
            ConfigException.class,
            e -> assertThat(e.problems()).singleElement().asString().contains(option, reason));
  }
}
