package bindery.cli.admin;

import picocli.CommandLine.Command;

/** Groups the {@code bindery source} subcommands. */
@Command(
    name = "source",
    description = "Manages sources, the DHCPv6 servers whose leases are fed into the cluster.",
    footer = {"", "Example: bindery source list --server n1"},
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND")
public final class SourceGroup {}
