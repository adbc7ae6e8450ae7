package bindery.cli.admin;

import picocli.CommandLine.Command;

/**
 * Groups the {@code bindery source} subcommands, which list and manage the DHCPv6 servers that feed
 * the cluster.
 */
@Command(
    name = "source",
    description = "Shows the DHCPv6 servers that feed the store, and decides about them.",
    footer = {"", "Example: bindery source list --server n1"},
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND")
public final class SourceGroup {}
