package bindery.routes;

import bindery.client.QueryResult;
import bindery.client.QueryResult.Outcome;
import bindery.wire.StatusCode;

/**
 * Describes the result of one step of a {@link RouteExplainer}.
 *
 * @param remedy empty if the step has passed
 */
record Finding(String text, String remedy) {
  static Finding passed(String text) {
    return new Finding(text, "");
  }

  boolean hasPassed() {
    return remedy.isEmpty();
  }

  /** Returns the finding for a query that got no complete answer. */
  static Finding ofFailedQuery(String subject, QueryResult result) {
    return new Finding(
        "the query for " + subject + " failed: " + BulkQueryRounds.describe(result),
        remedyFor(result));
  }

  private static String remedyFor(QueryResult result) {
    StatusCode code = result.status().code();
    if (result.outcome() == Outcome.UNREACHABLE) {
      return "Check BINDERY_QUERY_SERVER, that the servers run, and the route and the firewall to"
          + " their leasequery port.";
    }
    if (code.equals(StatusCode.NOT_CONFIGURED)) {
      return "Add this address to the customer's link on the server, or query another address of"
          + " that link in BINDERY_LINK. See troubleshoot.md#a-lease-has-no-link-or-the-wrong-one.";
    }
    if (code.equals(StatusCode.NOT_ALLOWED)) {
      return "Allow this query in the relay's entry of leasequery.requestors, on every node."
          + " For a relay on a node's own host, see reference/secure.md#admit-a-local-user.";
    }
    if (!result.status().isSuccess()) {
      return "Run bindery health. See troubleshoot.md#a-routers-query-fails.";
    }
    return result.reason().contains("timeout")
        ? "Check the MTU of the path from the server: large packets may be dropped while small ones"
            + " pass. Allow ICMPv6 Packet Too Big. If the path is sound, run bindery health."
        : "Check that leasequery.requestors lists this relay's address on every node, and that"
            + " BINDERY_QUERY_SERVER and BINDERY_TLS fit the servers' leasequery port. See"
            + " troubleshoot.md#a-router-is-not-listed.";
  }
}
