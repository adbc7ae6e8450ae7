package bindery.cli.admin;

import bindery.apiclient.ApiException;
import bindery.apiclient.LinkClient;
import bindery.apiclient.ServerList;
import bindery.argument.ArgumentConverters.Name;
import bindery.cli.api.ApiArguments;
import bindery.cli.api.ApiErrors;
import bindery.command.CommandException;
import bindery.command.ExitCode;
import bindery.kea.KeaConfigLinks;
import bindery.kea.KeaConfigReader;
import bindery.kea.KeaFormatException;
import bindery.kea.LinkImporter;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Implements {@code bindery link import-kea}, which creates links from the subnets of a Kea
 * configuration.
 */
@Command(
    name = "import-kea",
    description = {
      "Makes links of the subnets and shared networks of a Kea configuration: named by the shared"
          + " network, else SOURCE/SUBNET-ID.",
      "A subnet whose prefix a link already has joins that link, so that the two servers of a pair"
          + " have one. A subnet that the file has on another link than before moves there; what it"
          + " does not name stays.",
      "Files that it includes are read, too; each is looked for beside the one that names it.",
      "What cannot be taken of the file is named, and the rest is imported; the exit code is 1. If"
          + " the cluster refuses a link, that is named and none is put; the exit code is 5. With a"
          + " feeder's certificate, and by earlier nodes, links are put one by one: then the others"
          + " are put.",
      LinkGroup.UNKNOWN_OUTCOME_HELP
    },
    footer = {
      "",
      "Example: bindery link import-kea /etc/kea/kea-dhcp6.conf --source kea1 --server n1"
    },
    mixinStandardHelpOptions = true)
public final class LinkImportKeaCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Mixin private ApiArguments api = new ApiArguments();

  @Option(
      names = "--source",
      paramLabel = "NAME",
      defaultValue = "kea",
      description = "The name under which this Kea feeds. Default: ${DEFAULT-VALUE}.")
  private Name source = new Name("kea");

  @Parameters(
      index = "0",
      paramLabel = "FILE",
      description = "Such as kea-dhcp6.conf, or what Kea answers to its command config-get.")
  private Path file = Path.of("");

  @Override
  public Integer call() throws CommandException, IOException, InterruptedException {
    PrintWriter err = spec.commandLine().getErr();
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
      outcome = LinkImporter.atomic(client, err::println).apply(links.links(), source.text());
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
