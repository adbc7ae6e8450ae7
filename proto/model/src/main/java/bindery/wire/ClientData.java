package bindery.wire;

import bindery.model.Duid;
import java.util.List;
import java.util.Optional;

/**
 * Represents an OPTION_CLIENT_DATA: the leases of one client on one link, or some of them (RFC 5007
 * 4.1.2.2).
 *
 * <p>An answer can have several for one client: for different links, because many leases were
 * split, or because the server sends one per lease. Merge them to get all of the client's leases.
 *
 * @param client the client's DUID
 * @param cltAge seconds since the client's last exchange on this link, 0..4294967295
 * @param leases in the order sent; empty only if the server violates RFC 5007 4.4.2
 * @param relayData empty if it was not requested, or the client reached the server directly
 * @param options all other options, in the order sent
 */
public record ClientData(
    Duid client,
    long cltAge,
    List<LeaseOption> leases,
    Optional<RelayData> relayData,
    List<DhcpOption> options) {
  /** Copies the lists. */
  public ClientData {
    leases = List.copyOf(leases);
    options = List.copyOf(options);
  }
}
