package bindery.cli.admin;

import picocli.CommandLine.Command;

/** Groups the {@code bindery member} subcommands, which list and change the cluster membership. */
@Command(
    name = "member",
    description = {
      "Shows and changes the members of the cluster.",
      "A newcomer is started first, with a name of its own, an empty data folder and join: true. A"
          + " member that lost its disk does not come back under its old name: it could vote twice."
          + " It is replaced."
    },
    footer = {"", "Example: bindery member list --server n1"},
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND")
public final class MemberGroup {}
