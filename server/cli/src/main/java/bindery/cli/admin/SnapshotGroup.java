package bindery.cli.admin;

import picocli.CommandLine.Command;

/** Groups the {@code bindery snapshot} subcommands for backup and restore. */
@Command(
    name = "snapshot",
    description = {
      "Backs up the cluster's data to a file, and restores it.",
      "If a majority of the members is permanently lost, use bindery recover. Alternatively, run"
          + " save --local against a surviving node, restore, and add new members. The latest"
          + " acknowledged updates may be missing; every feeder then resyncs."
    },
    footer = {"", "Example: bindery snapshot save north.snapshot --server n1"},
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND")
public final class SnapshotGroup {}
