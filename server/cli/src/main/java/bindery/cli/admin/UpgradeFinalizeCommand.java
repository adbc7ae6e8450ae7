package bindery.cli.admin;

import bindery.apiclient.AdminClient;
import bindery.apiclient.ApiException;
import bindery.apiclient.ServerList;
import bindery.cli.api.ApiArguments;
import bindery.cli.api.ApiErrors;
import bindery.command.BaseCommand;
import bindery.command.CommandException;
import bindery.command.ExitCode;
import bindery.v1.FinalizeUpgradeResponse;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * Implements {@code bindery upgrade finalize}, which raises the cluster level after all nodes have
 * been upgraded.
 */
@Command(
    name = "finalize",
    description = {
      "Makes an upgrade permanent by raising the cluster level (the version of its data"
          + " format and rules) by one. Run it after upgrading every node. Until then you can"
          + " roll back; afterwards, older versions refuse to run.",
      "Exits with 5 and lists the members that do not support the new level, if any. Exits with 0"
          + " if there is no higher level."
    },
    footer = {"", "Example: bindery upgrade finalize --server n1"},
    mixinStandardHelpOptions = true)
public final class UpgradeFinalizeCommand extends BaseCommand {

  @Mixin private ApiArguments api = new ApiArguments();

  @Override
  public Integer call() throws CommandException, InterruptedException {
    FinalizeUpgradeResponse response;
    try (ServerList servers = api.servers()) {
      response = new AdminClient(servers, api.timeout()).finalizeUpgrade();
    } catch (ApiException e) {
      throw ApiErrors.ofChange(e, "bindery status");
    }
    printMessage(describe(response));
    return ExitCode.OK.number();
  }

  private static String describe(FinalizeUpgradeResponse response) {
    if (!response.getRaised()) {
      return "already at level %s, the highest level that node %s supports"
          .formatted(response.getLevel(), response.getNode());
    }
    return "now at level " + response.getLevel();
  }
}
