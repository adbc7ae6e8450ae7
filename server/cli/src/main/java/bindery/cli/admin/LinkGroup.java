package bindery.cli.admin;

import picocli.CommandLine.Command;

/** Groups the {@code bindery link} subcommands, which list and change links. */
@Command(
    name = "link",
    description = "Manages links, the network segments that clients are attached to.",
    footer = {"", "Example: bindery link import-kea /etc/kea/kea-dhcp6.conf --server n1"},
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND")
public final class LinkGroup {
  static final String UNKNOWN_OUTCOME_HELP =
      "Exits with 6 on a timeout; check with bindery link list whether the change was applied.";
}
