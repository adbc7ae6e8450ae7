package bindery.cli.admin;

import bindery.apiclient.ApiException;
import bindery.apiclient.LinkClient;
import bindery.apiclient.ServerList;
import bindery.cli.api.ApiArguments;
import bindery.cli.api.ApiErrors;
import bindery.command.BaseCommand;
import bindery.command.CommandException;
import bindery.command.Confirmation;
import bindery.command.ExitCode;
import bindery.command.Invocation;
import bindery.v1.DeleteLinkResponse;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code bindery link delete}, which removes a link. */
@Command(
    name = "delete",
    description = {
      "Deletes a link, but keeps its bindings. They are reassigned by their relay data or"
          + " subnet. A running feeder restores a link that its Kea server still has.",
      "On a terminal, it first counts the link's leases and asks.",
      LinkGroup.UNKNOWN_OUTCOME_HELP
    },
    footer = {"", "Example: bindery link delete access-7"},
    mixinStandardHelpOptions = true)
public final class LinkDeleteCommand extends BaseCommand {

  @Mixin private ApiArguments api = new ApiArguments();

  @Parameters(index = "0", paramLabel = "NAME", description = "Name of the link.")
  private String name = "";

  @Option(
      names = "--expected-version",
      paramLabel = "N",
      description = "Deletes the link only if its current version is N.")
  private @Nullable Long expectedVersion;

  @Mixin private final Confirmation confirmation;

  public LinkDeleteCommand(Invocation invocation) {
    confirmation = new Confirmation(invocation);
  }

  @Override
  public Integer call() throws CommandException, InterruptedException {
    OptionalLong expected =
        expectedVersion == null ? OptionalLong.empty() : OptionalLong.of(expectedVersion);
    DeleteLinkResponse response;
    try (ServerList servers = api.servers()) {
      new PromptContext(confirmation, servers, api.timeout(), err())
          .promptIfRequired(context -> new LinkPrompt(context).confirmDeletion(name));
      response = new LinkClient(servers, api.timeout()).delete(name, expected);
    } catch (ApiException e) {
      throw ApiErrors.ofChange(e, "bindery link list");
    }
    printMessage(
        "link "
            + name
            + ": deleted, "
            + LinkFormatter.describeMoved(response.getBindingsMoved(), response.getJob()));
    return ExitCode.OK.number();
  }
}
