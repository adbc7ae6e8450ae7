package bindery.cli.admin;

import bindery.apiclient.ApiException;
import bindery.apiclient.LinkClient;
import bindery.apiclient.ServerList;
import bindery.command.TableWriter;
import bindery.v1.Link;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/** Implements {@code bindery link list}, which prints all links. */
@Command(
    name = "list",
    description = "Lists all links, sorted by name.",
    footer = {"", "Example: bindery link list -o json --server n1"},
    mixinStandardHelpOptions = true)
public final class LinkListCommand extends ListCommand<List<Link>> {
  @Override
  List<Link> fetch(ServerList servers, Duration timeout) throws ApiException, InterruptedException {
    return new LinkClient(servers, timeout).list().getLinksList();
  }

  @Override
  void printTable(List<Link> links, PrintWriter out) {
    try (TableWriter table = new TableWriter(out, LinkFormatter.HEADINGS)) {
      links.forEach(link -> table.row(LinkFormatter.row(link)));
    }
  }

  @Override
  Stream<String> toJsonLines(List<Link> links) {
    return links.stream().map(LinkFormatter::json);
  }
}
