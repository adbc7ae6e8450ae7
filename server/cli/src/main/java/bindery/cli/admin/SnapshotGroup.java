package bindery.cli.admin;

import picocli.CommandLine.Command;

/**
 * Groups the {@code bindery snapshot} subcommands, which back up and restore the cluster's data.
 */
@Command(
    name = "snapshot",
    description = {
      "Keeps all that the cluster holds in a file, and founds a new cluster of one.",
      "If a majority of the members is lost for good: bindery recover; or, at one that still runs,"
          + " save --local, restore, and have new members added. What was acknowledged last may be"
          + " missing then; every feeder tells all it knows anew."
    },
    footer = {"", "Example: bindery snapshot save north.snapshot --server n1"},
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND")
public final class SnapshotGroup {}
