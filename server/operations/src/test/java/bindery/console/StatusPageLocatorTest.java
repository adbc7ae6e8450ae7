package bindery.console;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.model.HostPort;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;

final class StatusPageLocatorTest {
  private static StatusPageLocator locator(String host, int port, String raft) {
    return new StatusPageLocator(new InetSocketAddress(host, port), HostPort.parse(raft));
  }

  @Test
  void locate_member_usesThisNodesPortOffset() {
    assertThat(locator("::", 5_472, "10.0.0.1:5471").locate(HostPort.parse("[2001:db8::2]:5471")))
        .hasToString("Optional[[2001:db8::2]:5472]");
    assertThat(
            locator("127.0.0.1", 15_474, "127.0.0.1:15473")
                .locate(HostPort.parse("127.0.0.1:15483")))
        .hasToString("Optional[127.0.0.1:15484]");
  }

  @Test
  void locate_unreachablePage_isEmpty() {
    assertThat(locator("127.0.0.1", 5_472, "10.0.0.1:5471").locate(HostPort.parse("10.0.0.2:5471")))
        .isEmpty();
    assertThat(locator("::", 5_472, "10.0.0.1:5471").locate(HostPort.parse("[fe80::2%eth0]:5471")))
        .isEmpty();
    assertThat(locator("::", 5_472, "10.0.0.1:5471").locate(HostPort.parse("10.0.0.2:65535")))
        .isEmpty();
  }
}
