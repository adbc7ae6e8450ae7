package bindery.kea.ha.listener;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.kea.lease.RelayVariables;
import bindery.v1.EndReason;
import bindery.v1.Exchange;
import bindery.v1.LeaseKind;
import bindery.v1.LeaseUpdate.Operation;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.InputStream;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Tests parsing of requests captured from Kea 2.2.0. */
class BulkApplyRequestTest {
  private static BulkApplyRequest read(String name) throws Exception {
    try (InputStream in =
        BulkApplyRequestTest.class.getResourceAsStream("/kea/" + name + ".json")) {
      return BulkApplyRequest.parse(
          JsonMapper.builder().build().readTree(Objects.requireNonNull(in)).path("arguments"),
          RelayVariables.NONE);
    }
  }

  @Test
  void grant_addressAndPrefixByTwoRelays_isOneExchange() throws Exception {
    BulkApplyRequest request = read("ha-grant");
    assertThat(request.invalidLeases()).isEmpty();
    assertThat(request.leaseCount()).isEqualTo(2);
    Exchange exchange = request.exchanges().get(0);
    assertThat(request.exchanges()).hasSize(1);
    assertThat(exchange.getCltt()).isEqualTo(1_795_872_148L - 600);
    assertThat(exchange.getSubnetId()).isEqualTo(3);
    assertThat(exchange.getRelaysList()).hasSize(2);
    assertThat(exchange.getRelays(0).getHopCount()).isEqualTo(1);
    assertThat(exchange.getLeasesList())
        .extracting(lease -> lease.getOperation())
        .containsOnly(Operation.PUT);
    assertThat(exchange.getLeases(1).getKind()).isEqualTo(LeaseKind.PREFIX);
    assertThat(exchange.getLeases(1).getPrefixLength()).isEqualTo(60);
  }

  // A release arrives as a deletion with the lease's previous values.
  @Test
  void release_endsLeaseWithItsClt() throws Exception {
    Exchange grant = read("ha-renew").exchanges().get(0);
    Exchange release = read("ha-release").exchanges().get(0);
    assertThat(release.getCltt()).isEqualTo(grant.getCltt());
    assertThat(release.getLeasesList())
        .allSatisfy(
            lease -> {
              assertThat(lease.getOperation()).isEqualTo(Operation.END);
              assertThat(lease.getEndReason()).isEqualTo(EndReason.REMOVED);
            });
  }

  @Test
  void decline_withoutClient_endsAddressForAnyClient() throws Exception {
    Exchange decline = read("ha-decline").exchanges().get(0);
    assertThat(decline.getClient().isEmpty()).isTrue();
    assertThat(decline.getLeases(0).getEndReason()).isEqualTo(EndReason.DECLINED);
  }
}
