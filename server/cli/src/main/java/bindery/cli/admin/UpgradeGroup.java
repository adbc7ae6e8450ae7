package bindery.cli.admin;

import picocli.CommandLine.Command;

/** Groups the {@code bindery upgrade} subcommands, which complete a cluster upgrade. */
@Command(
    name = "upgrade",
    description = "Completes a rolling upgrade of the cluster.",
    footer = {"", "Example: bindery upgrade finalize --server n1"},
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND")
public final class UpgradeGroup {}
