package bindery.kea.ha.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.kea.config.KeaRefusedException;
import bindery.kea.ha.FakeKeaHaServer;
import bindery.kea.ha.options.HaSecurity;
import bindery.model.Ipv6Address;
import bindery.model.LeaseKey;
import org.junit.jupiter.api.Test;

final class KeaHaClientTest {
  private static final int ERROR = 1;
  private static final LeaseKey LEASE =
      LeaseKey.ofAddress(Ipv6Address.parse(FakeKeaHaServer.address(2)));

  private static KeaHaClient server(FakeKeaHaServer kea) {
    return new KeaHaClient(kea.uri(), HaSecurity.INSECURE);
  }

  @Test
  void fetchLease_temporaryRefusal_usesLeaseGetAgain() throws Exception {
    try (FakeKeaHaServer kea = new FakeKeaHaServer()) {
      kea.addLease(2);
      KeaHaClient server = server(kea);
      kea.refuseLeaseGet(ERROR); // its database is down
      assertThatThrownBy(() -> server.fetchLease(LEASE)).isInstanceOf(KeaRefusedException.class);

      kea.refuseLeaseGet(0);

      assertThat(server.fetchLease(LEASE)).isPresent();
      assertThat(kea.commands).containsExactly("lease6-get", "lease6-get");
    }
  }

  @Test
  void fetchLease_permanentRefusal_fallsBackToPages() throws Exception {
    try (FakeKeaHaServer kea = new FakeKeaHaServer()) {
      kea.addLease(2);
      KeaHaClient server = server(kea);
      kea.refuseLeaseGet(FakeKeaHaServer.FORBIDDEN);

      assertThat(server.fetchLease(LEASE)).isPresent();
      assertThat(server.fetchLease(LEASE)).isPresent();
      assertThat(kea.commands).containsExactly("lease6-get", "lease6-get-page", "lease6-get-page");
    }
  }
}
