package bindery.cli.admin;

import bindery.apiclient.AdminClient;
import bindery.apiclient.ApiException;
import bindery.apiclient.ServerList;
import bindery.cli.admin.ApiFanOut.ComparedReplies;
import bindery.cli.admin.ApiFanOut.Reply;
import bindery.cli.api.ApiArguments;
import bindery.cli.api.ApiErrors;
import bindery.cli.print.FormatArguments;
import bindery.command.BaseCommand;
import bindery.command.CommandException;
import bindery.command.ExitCode;
import bindery.command.TableWriter;
import bindery.v1.BeginHashResponse;
import bindery.v1.HashResponse;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * Implements {@code bindery hash}, which checks that the nodes hold identical data at one revision.
 */
@Command(
    name = "hash",
    description = {
      "Checks that the nodes hold identical data. Each node hashes its store at the same revision,"
          + " while feeding continues.",
      "Exits with 1 if the hashes differ or the nodes belong to different clusters, 7 if a node is"
          + " unreachable or far behind. A million bindings take a few seconds; increase"
          + " --timeout for large stores."
    },
    footer = {"", "Example: bindery hash --server n1 --server n2 --server n3"},
    mixinStandardHelpOptions = true)
public final class HashCommand extends BaseCommand {

  @Mixin private ApiArguments api = new ApiArguments();

  @Mixin private FormatArguments output = new FormatArguments();

  @Override
  public Integer call() throws CommandException, InterruptedException {
    BeginHashResponse beginResponse;
    try (ServerList servers = api.serversForReading()) {
      beginResponse = new AdminClient(servers, api.timeout()).beginHash();
    } catch (ApiException e) {
      throw ApiErrors.of(e);
    }
    // In parallel, because a node keeps an unclaimed snapshot for only a minute.
    ComparedReplies<HashResponse> compared =
        MemberFanOut.callAllAndCompare(api, node -> node.hash(beginResponse), err());
    if (compared.replies().stream().map(Reply::server).distinct().count() < 2) {
      printMessage(
          "Warning: only one node is given, so nothing is compared; add the other nodes with"
              + " --server");
    }
    write(compared.replies());
    ExitCode result = compareHashes(compared.replies(), beginResponse.getRevision());
    compared.clusterError().ifPresent(error -> printMessage("Error: " + error));
    return (compared.clusterError().isPresent() ? ExitCode.ERROR : result).number();
  }

  private void write(List<Reply<HashResponse>> nodes) {
    switch (output.format()) {
      case table -> {
        try (TableWriter table =
            new TableWriter(out(), List.of("NODE", "REVISION", "BINDINGS", "HASH"))) {
          for (Reply<HashResponse> node : nodes) {
            HashResponse response = node.response();
            if (response != null) {
              table.row(
                  List.of(
                      response.getNode(),
                      Long.toString(response.getRevision()),
                      Long.toString(response.getBindings()),
                      hash(response)));
            }
          }
        }
      }
      case json -> nodes.forEach(node -> out().println(json(node)));
    }
    out().flush();
  }

  private static String hash(HashResponse response) {
    return HexFormat.of().formatHex(response.getHash().toByteArray());
  }

  private static ObjectNode json(Reply<HashResponse> node) {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    object.put("server", node.server().toString());
    HashResponse response = node.response();
    object.put("answered", response != null);
    if (response != null) {
      object.put("node", response.getNode());
      object.put("revision", response.getRevision());
      object.put("bindings", response.getBindings());
      object.put("leases", response.getLeases());
      object.put("links", response.getLinks());
      object.put("sources", response.getSources());
      object.put("hash", hash(response));
    }
    return object;
  }

  private ExitCode compareHashes(List<Reply<HashResponse>> nodes, long revision) {
    ExitCode worst = ExitCode.OK;
    for (Reply<HashResponse> node : nodes) {
      ApiException failure = node.failure();
      if (failure != null) {
        printMessage("Error: " + failure.getMessage());
        worst = worst == ExitCode.UNREACHABLE ? worst : exitCode(failure);
      }
    }
    Map<String, List<String>> nodesByHash = new LinkedHashMap<>();
    for (Reply<HashResponse> node : nodes) {
      HashResponse response = node.response();
      if (response != null) {
        nodesByHash
            .computeIfAbsent(hash(response), unused -> new ArrayList<>())
            .add(response.getNode());
      }
    }
    if (nodesByHash.size() > 1) {
      printMessage(
          "Error: THE NODES DIFFER at revision "
              + revision
              + ": "
              + nodesByHash.values().stream()
                  .map(names -> String.join(", ", names))
                  .collect(Collectors.joining(" against "))
              + ". Stop the node that differs from the majority, move the directory \"store\" out"
              + " of its data directory (keep it for a bug report), and start the node. It then"
              + " rebuilds its store");
      worst = ExitCode.ERROR;
    }
    return worst;
  }

  // A node that no longer has the revision counts as an incomplete answer.
  private static ExitCode exitCode(ApiException failure) {
    return failure.kind() == ApiException.Kind.NOT_FOUND
        ? ExitCode.INCOMPLETE
        : ApiErrors.of(failure).exitCode();
  }
}
