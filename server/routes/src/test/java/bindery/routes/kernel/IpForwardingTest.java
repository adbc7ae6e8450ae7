package bindery.routes.kernel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.model.Ipv6Address;
import bindery.routes.RouteSamples;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the questions to the kernel with a scripted ip. ExplainRouteIT asks a real kernel. */
final class IpForwardingTest {
  // The loopback interface has no link-local route, so the kernel refuses to send this probe.
  private static final Neighbor UNREACHABLE =
      new Neighbor(Ipv6Address.parse("fe80::7"), RouteSamples.port("lo", 1));

  private static IpForwarding withIp(String script) {
    return new IpForwarding(new IpCommand(List.of("sh", "-c", script, "ip")), Path.of("unused"));
  }

  private static IpForwarding withPortFlag(String flag) {
    return withIp(
        """
        [ "$2" = link ] && echo '[{"flags":["UP","%s"],"mtu":1492}]' || echo '[]'
        """
            .formatted(flag));
  }

  @Test
  void lookUp_hasAGlobalSourceAddress() throws IOException {
    String script =
        """
        case "$*" in *" from 2000::1 "*) ;; *) exit 2 ;; esac
        echo '[{"dst":"3fff::/56","gateway":"fe80::1","dev":"eth1","protocol":"154","metric":2048}]'
        """;

    assertThat(
            withIp(script)
                .lookUp(
                    Ipv6Address.parse("3fff::1"), Forwarding.REMOTE_ADDRESS, Optional.of("eth0")))
        .isInstanceOf(Forwarding.Match.class);
  }

  @Test
  void probe_thatCannotBeSent_provesNothingUnlessThePortHasNoCarrier()
      throws IOException, InterruptedException {
    assertThatThrownBy(() -> withPortFlag("LOWER_UP").answers(UNREACHABLE))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("cannot send the probe to UDP port 9");
    assertThat(withPortFlag("NO-CARRIER").answers(UNREACHABLE)).isFalse();
  }

  @Test
  void mtu_isThatOfTheInterface() throws IOException {
    assertThat(withPortFlag("LOWER_UP").mtu("eth1")).isEqualTo(1_492);
  }

  @Test
  void probe_ofAStaleEntryThatCannotBeReset_provesNothing() {
    IpForwarding unprivileged =
        withIp(
            """
            [ "$3" != -batch ] || { cat >/dev/null; exit 2; }
            echo '[{"dst":"fe80::7","dev":"lo","state":["STALE"]}]'
            """);

    assertThatThrownBy(() -> unprivileged.answers(UNREACHABLE))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("as root");
  }
}
