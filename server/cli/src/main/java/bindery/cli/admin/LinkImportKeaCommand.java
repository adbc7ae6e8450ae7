package bindery.cli.admin;

import bindery.apiclient.ApiException;
import bindery.apiclient.LinkClient;
import bindery.apiclient.ServerList;
import bindery.argument.ArgumentConverters.Name;
import bindery.cli.api.ApiArguments;
import bindery.cli.api.ApiErrors;
import bindery.command.BaseCommand;
import bindery.command.CommandException;
import bindery.command.Confirmation;
import bindery.command.ExitCode;
import bindery.command.Invocation;
import bindery.kea.config.KeaConfigLinks;
import bindery.kea.config.KeaConfigReader;
import bindery.kea.link.LinkImporter;
import bindery.kea.syntax.KeaFormatException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code bindery link import-kea}, which creates links from Kea's subnets. */
@Command(
    name = "import-kea",
    description = {
      "Creates or updates links from the subnets and shared networks of a Kea"
          + " configuration. A link is named after its shared network, or else SOURCE/SUBNET-ID.",
      "A subnet joins the link that already has its prefix, so the servers of an HA pair share"
          + " links. A subnet or relay that the file now puts on another link is moved.",
      "A link loses the prefixes, pools, aliases and subnets that the file no longer has, unless you named the link or another source shares it. A link that is not in the file is kept.",
      "On a terminal, it asks before it removes a subnet or relay that valid leases use.",
      "Included files are looked up next to the file that includes them.",
      "Invalid parts of the file are reported and skipped (exit code 1). If the cluster refuses a"
          + " link, no link is changed (exit code 5); with a feeder certificate, the"
          + " other links are still imported.",
      LinkGroup.UNKNOWN_OUTCOME_HELP
    },
    footer = {
      "",
      "Example: bindery link import-kea /etc/kea/kea-dhcp6.conf --source kea1 --server n1"
    },
    mixinStandardHelpOptions = true)
public final class LinkImportKeaCommand extends BaseCommand {

  @Mixin private ApiArguments api = new ApiArguments();

  @Option(
      names = "--source",
      paramLabel = "NAME",
      defaultValue = "kea",
      description = "Source name under which this Kea server is fed. Default: ${DEFAULT-VALUE}.")
  private Name source = new Name("kea");

  @Parameters(
      index = "0",
      paramLabel = "FILE",
      description = "Kea's configuration file (kea-dhcp6.conf), or a saved response to config-get.")
  private Path file = Path.of("");

  @Mixin private final Confirmation confirmation;

  public LinkImportKeaCommand(Invocation invocation) {
    confirmation = new Confirmation(invocation);
  }

  @Override
  public Integer call() throws CommandException, IOException, InterruptedException {
    PrintWriter err = err();
    KeaConfigLinks links;
    try {
      links = KeaConfigReader.read(file, source.text());
    } catch (KeaFormatException e) {
      throw new CommandException(ExitCode.ERROR, String.valueOf(e.getMessage()), e);
    }
    if (links.hasConfigBackend()) {
      err.println(file + " " + KeaConfigLinks.CONFIG_BACKEND_WARNING);
    }
    LinkImporter.Result outcome;
    try (ServerList servers = api.servers()) {
      LinkClient client = new LinkClient(servers, api.timeout());
      LinkImporter importer = LinkImporter.atomic(client, err::println);
      new PromptContext(confirmation, servers, api.timeout(), err())
          .promptIfRequired(
              context ->
                  new LinkPrompt(context)
                      .confirmImport(importer.findLinksInUse(links, source.text())));
      outcome = importer.apply(links, source.text());
    } catch (ApiException e) {
      throw ApiErrors.ofChange(e, "bindery link list");
    } finally {
      err.flush();
    }
    err.println(
        "links: "
            + outcome.summary()
            + "; "
            + LinkFormatter.describeMoved(outcome.bindingsMoved(), outcome.job()));
    err.flush();
    List<String> missing = new ArrayList<>(links.problems());
    outcome.refused().forEach(refusal -> missing.add(refusal.toString()));
    if (!missing.isEmpty()) {
      throw new CommandException(
          links.problems().isEmpty() ? ExitCode.REFUSED : ExitCode.ERROR, missing);
    }
    return ExitCode.OK.number();
  }
}
