package bindery.cli.lookup;

import bindery.apiclient.LookupClient;
import bindery.cli.print.FormatArguments;
import bindery.cli.print.OutputFormat;
import bindery.command.CommandException;
import bindery.command.ExitCode;
import bindery.command.Invocation;
import bindery.command.TableWriter;
import bindery.lookup.LeaseColumns;
import bindery.util.Plural;
import bindery.v1.ListRelaysResponse;
import bindery.v1.RelaySummary;
import bindery.v1.RequestorQuery;
import bindery.v1.UnreachableNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Implements {@code bindery relay list}, which prints relays and their last leasequeries. */
@Command(
    name = "list",
    description = {
      "Lists the relays with their bindings, and each requestor's last leasequery on any node.",
      "A relay is identified by its relay-ID, or else by its link-address. The outcomes answered"
          + " and empty mean that the whole answer was sent."
    },
    footer = {
      "",
      "Exits with code 6 if a node could not be reached, because its queries are missing.",
      "",
      "Example: bindery relay list --server n1"
    })
final class RelayListCommand extends LookupCommand {
  @Mixin private FormatArguments output = new FormatArguments();

  RelayListCommand(Invocation invocation) {
    super(invocation);
  }

  @Override
  ExitCode run() throws CommandException, InterruptedException {
    ListRelaysResponse response = request(true, LookupClient::listRelays);
    switch (output.format()) {
      case table -> printTables(response);
      case json -> printJson(response);
    }
    out().flush();
    if (response.getLastQueriesCount() == 0 && response.getUnreachableNodesCount() == 0) {
      printMessage("no leasequery has ended since the nodes started");
    }
    if (output.format() == OutputFormat.table && response.getBindings() > 0) {
      printMessage(
          "relay data is stored for "
              + response.getBindingsWithRelayData()
              + " of "
              + Plural.of(response.getBindings(), "binding")
              + (response.getBindingsWithRelayData() < response.getBindings()
                  ? "; the others have a next hop only if the client also has a leased address (Kea: store-extended-info, from each client's next renewal)"
                  : ""));
    }
    printWarnings(response.getSummary());
    if (response.getSummary().getTruncated()) {
      printMessage("Warning: there are too many relays or links, so some are not listed");
    }
    for (UnreachableNode node : response.getUnreachableNodesList()) {
      printMessage(
          "Warning: the queries at node %s are missing, because it could not be reached: %s"
              .formatted(node.getNode(), node.getReason()));
    }
    return response.getUnreachableNodesCount() > 0 || response.getSummary().getTruncated()
        ? ExitCode.INCOMPLETE
        : ExitCode.OK;
  }

  private void printTables(ListRelaysResponse response) {
    try (TableWriter table = table("RELAY", "IDENTIFIED BY", "BINDINGS")) {
      for (RelaySummary relay : response.getRelaysList()) {
        table.row(
            List.of(
                relay.hasRelayId() ? relay.getRelayId() : relay.getLinkAddress(),
                relay.hasRelayId() ? "relay-ID" : "link-address",
                Long.toString(relay.getBindings())));
      }
    }
    if (response.getRelaysCount() > 0 && response.getLastQueriesCount() > 0) {
      out().println();
    }
    try (TableWriter table =
        table("REQUESTOR", "LAST QUERY", "NODE", "BINDINGS", "OUTCOME", "QUERY")) {
      for (RequestorQuery query : response.getLastQueriesList()) {
        table.row(
            List.of(
                query.getRequestor(),
                endTime(query),
                query.getNode(),
                Long.toString(query.getBindings()),
                query.getOutcome(),
                query.getQuery() + " (" + query.getTransport() + ")"));
        if (!query.getStatus().isEmpty()) {
          table.detail(List.of(query.getStatus()));
        }
        if (query.getRefusedLinksCount() > 0) {
          table.detail(
              List.of(
                  "refused links (NotConfigured): "
                      + String.join(", ", query.getRefusedLinksList())));
        }
      }
    }
  }

  private static String endTime(RequestorQuery query) {
    return LeaseColumns.time(query.getEndMillis() / 1_000);
  }

  private void printJson(ListRelaysResponse response) {
    for (RelaySummary relay : response.getRelaysList()) {
      out()
          .println(
              object("relay")
                  .put("relay_id", relay.getRelayId())
                  .put("link_address", relay.getLinkAddress())
                  .put("bindings", relay.getBindings()));
    }
    for (RequestorQuery query : response.getLastQueriesList()) {
      ObjectNode row =
          object("last_query")
              .put("requestor", query.getRequestor())
              .put("time", endTime(query))
              .put("node", query.getNode())
              .put("transport", query.getTransport())
              .put("query", query.getQuery())
              .put("bindings", query.getBindings())
              .put("duration_millis", query.getDurationMillis())
              .put("outcome", query.getOutcome())
              .put("status", query.getStatus());
      query.getRefusedLinksList().forEach(row.putArray("refused_links")::add);
      out().println(row);
    }
    for (UnreachableNode node : response.getUnreachableNodesList()) {
      out()
          .println(
              object("unreachable_node")
                  .put("node", node.getNode())
                  .put("reason", node.getReason()));
    }
  }

  private static ObjectNode object(String type) {
    return JsonNodeFactory.instance.objectNode().put("type", type);
  }
}
