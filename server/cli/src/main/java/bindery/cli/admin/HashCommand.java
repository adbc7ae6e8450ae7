package bindery.cli.admin;

import bindery.apiclient.AdminClient;
import bindery.apiclient.ApiException;
import bindery.apiclient.ServerList;
import bindery.cli.admin.ApiFanOut.Reply;
import bindery.cli.api.ApiArguments;
import bindery.cli.api.ApiErrors;
import bindery.command.CommandException;
import bindery.command.ExitCode;
import bindery.command.TableWriter;
import bindery.v1.BeginHashResponse;
import bindery.v1.HashResponse;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * Implements {@code bindery hash}, which checks that the nodes hold identical data at one revision.
 */
@Command(
    name = "hash",
    description = {
      "Compares what nodes hold at one revision, while the feed goes on: each node named reads all"
          + " it holds once and tells a hash of it. All hashes must be alike.",
      "Exit code 1 if they differ, 7 if a node cannot be reached or is far behind. Reading takes a"
          + " while: some seconds for a million bindings; give large stores a longer --timeout."
    },
    footer = {"", "Example: bindery hash --server n1 --server n2 --server n3"},
    mixinStandardHelpOptions = true)
public final class HashCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Mixin private ApiArguments api = new ApiArguments();

  @Mixin private FormatArguments output = new FormatArguments();

  @Override
  public Integer call() throws CommandException, InterruptedException {
    if (api.addresses().stream().distinct().count() < 2) {
      spec.commandLine()
          .getErr()
          .println("Warning: one node alone is compared with nothing; name others with --server");
    }
    BeginHashResponse beginResponse;
    try (ServerList servers = api.servers()) {
      beginResponse = new AdminClient(servers, api.timeout()).beginHash();
    } catch (ApiException e) {
      throw ApiErrors.of(e);
    }
    // In parallel, because a node keeps an unclaimed snapshot for only a minute.
    List<Reply<HashResponse>> nodes = ApiFanOut.callAll(api, node -> node.hash(beginResponse));
    write(nodes);
    return compareHashes(nodes, beginResponse.getRevision()).number();
  }

  private void write(List<Reply<HashResponse>> nodes) {
    PrintWriter out = spec.commandLine().getOut();
    switch (output.format()) {
      case table -> {
        try (TableWriter table =
            new TableWriter(out, List.of("NODE", "REVISION", "BINDINGS", "HASH"))) {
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
      case json -> nodes.forEach(node -> out.println(json(node)));
    }
    out.flush();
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
    PrintWriter err = spec.commandLine().getErr();
    ExitCode worst = ExitCode.OK;
    for (Reply<HashResponse> node : nodes) {
      ApiException failure = node.failure();
      if (failure != null) {
        err.println("Error: " + failure.getMessage());
        worst = worseExitCode(worst, exitCode(failure));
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
      err.println(
          "Error: THE NODES DIFFER at revision "
              + revision
              + ": "
              + nodesByHash.values().stream()
                  .map(names -> String.join(", ", names))
                  .collect(Collectors.joining(" against "))
              + ". Stop the one that differs from the majority, move the folder store in its data"
              + " folder away and keep it for a report, and start it: it fetches its rows anew");
      worst = ExitCode.ERROR;
    }
    err.flush();
    return worst;
  }

  // A node that no longer has the revision counts as an incomplete answer.
  private static ExitCode exitCode(ApiException failure) {
    return failure.kind() == ApiException.Kind.NOT_FOUND
        ? ExitCode.INCOMPLETE
        : ApiErrors.of(failure).exitCode();
  }

  private static ExitCode worseExitCode(ExitCode first, ExitCode second) {
    return first == ExitCode.UNREACHABLE ? first : second;
  }
}
