package bindery.cli.feed;

import picocli.CommandLine.Command;

/** Groups the {@code bindery feed} subcommands, which load bindings into the cluster. */
@Command(
    name = "feed",
    description = "Feeds bindings into the cluster.",
    footer = {
      "",
      "Example: bindery feed kea-csv /var/lib/kea/kea-leases6.csv --server n1",
      "Each subcommand takes --server HOST:PORT, the API address of a node (default port 5470)."
    },
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND")
public final class FeedGroup {}
