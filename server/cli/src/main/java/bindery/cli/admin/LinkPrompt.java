package bindery.cli.admin;

import bindery.apiclient.ApiException;
import bindery.apiclient.LinkClient;
import bindery.command.CommandException;
import bindery.v1.ExportLeasesRequest;
import bindery.v1.Link;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Shows what a command would remove from the links, and asks the operator to confirm. */
record LinkPrompt(PromptContext context) {
  private static final int LISTED_MAX = 10;
  // Keeps a request below the size limit. With more links, all leases are read.
  private static final int REQUESTED_MAX = 1_000;
  private static final String CONSEQUENCE =
      "The leases are kept, but a relay that queries by link-address may no longer get them.";

  void confirmDeletion(String name) throws ApiException, CommandException, InterruptedException {
    Link link =
        find(name)
            .orElseThrow(
                () -> new ApiException(ApiException.Kind.NOT_FOUND, "no link named " + name));
    ask(name, LinkFormatter.parts(link), "Delete link " + name + "?");
  }

  /** Asks only if the link exists, and has something that the new definition omits. */
  void confirmReplacement(Link link) throws ApiException, CommandException, InterruptedException {
    Set<String> kept = Set.copyOf(LinkFormatter.parts(link));
    List<String> lost =
        find(link.getName()).map(LinkFormatter::parts).orElse(List.of()).stream()
            .filter(part -> !kept.contains(part))
            .toList();
    if (!lost.isEmpty()) {
      ask(link.getName(), lost, "Replace link " + link.getName() + "?");
    }
  }

  /** Asks only if there are links from which the import removes something in use. */
  void confirmImport(List<String> linksInUse) throws CommandException, InterruptedException {
    if (!linksInUse.isEmpty()) {
      context.ask(
          List.of(
              "The file lacks subnets or relays that are in use on these links: "
                  + list(linksInUse)
                  + ".",
              "These links have " + countLeases(Set.copyOf(linksInUse)) + ".",
              CONSEQUENCE),
          "Import the file?");
    }
  }

  private void ask(String name, List<String> lost, String question)
      throws CommandException, InterruptedException {
    context.ask(
        List.of(
            "Link " + name + " has " + countLeases(Set.of(name)) + ".",
            "This removes its " + list(lost) + ".",
            CONSEQUENCE),
        question);
  }

  private String countLeases(Set<String> links) throws InterruptedException {
    ExportLeasesRequest.Builder request = ExportLeasesRequest.newBuilder();
    if (links.size() <= REQUESTED_MAX) {
      request.addAllLinks(links);
    }
    return context.countLeases(
        request.build(), lease -> links.contains(lease.getHolder().getLink()));
  }

  private Optional<Link> find(String name) throws ApiException, InterruptedException {
    return new LinkClient(context.servers(), context.timeout())
        .list().getLinksList().stream().filter(link -> link.getName().equals(name)).findFirst();
  }

  private static String list(List<String> items) {
    return items.stream().limit(LISTED_MAX).collect(Collectors.joining(", "))
        + (items.size() > LISTED_MAX ? " and " + (items.size() - LISTED_MAX) + " more" : "");
  }
}
