package bindery.cli.admin;

import bindery.apiclient.AdminClient;
import bindery.apiclient.ApiException;
import bindery.apiclient.ServerList;
import bindery.cli.api.ApiArguments;
import bindery.cli.api.ApiErrors;
import bindery.command.CommandException;
import bindery.command.ExitCode;
import bindery.v1.FinalizeUpgradeResponse;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * Implements {@code bindery upgrade finalize}, which raises the cluster level after all nodes have
 * been upgraded.
 */
@Command(
    name = "finalize",
    description = {
      "Has the cluster follow the next level of rules, after every node was started with a program"
          + " that knows it. Until then the nodes work by the old rules, and an older program may"
          + " be started again; afterwards it stops and says so.",
      "Exit code 5 if a member cannot follow, with each by name; 0 if there is no higher level."
    },
    footer = {"", "Example: bindery upgrade finalize --server n1"},
    mixinStandardHelpOptions = true)
public final class UpgradeFinalizeCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Mixin private ApiArguments api = new ApiArguments();

  @Override
  public Integer call() throws CommandException, InterruptedException {
    FinalizeUpgradeResponse response;
    try (ServerList servers = api.servers()) {
      response = new AdminClient(servers, api.timeout()).finalizeUpgrade();
    } catch (ApiException e) {
      throw ApiErrors.ofChange(e, "bindery status");
    }
    PrintWriter err = spec.commandLine().getErr();
    err.println(describe(response));
    err.flush();
    return ExitCode.OK.number();
  }

  private static String describe(FinalizeUpgradeResponse response) {
    if (!response.getRaised()) {
      return "already at level "
          + response.getLevel()
          + ", the highest the program of node "
          + response.getNode()
          + " knows";
    }
    return "now at level "
        + response.getLevel()
        + (response.getLevel() < response.getLevelSupported()
            ? "; ask again for the next, up to level " + response.getLevelSupported()
            : "");
  }
}
