package bindery.cli.admin;

import picocli.CommandLine.Command;

/** Groups the {@code bindery member} subcommands, which list and change the cluster membership. */
@Command(
    name = "member",
    description = {
      "Manages the members of the cluster.",
      "Start a joining node first, with a new name and an empty data directory. Replace"
          + " a member that lost its disk: under its old name it could vote twice."
    },
    footer = {"", "Example: bindery member list --server n1"},
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND")
public final class MemberGroup {}
