package bindery.cli.admin;

import picocli.CommandLine.Command;

/** Groups the {@code bindery link} subcommands, which list and change links. */
@Command(
    name = "link",
    description = "Shows and changes the links that link-addresses are matched with.",
    footer = {"", "Example: bindery link import-kea /etc/kea/kea-dhcp6.conf --server n1"},
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND")
public final class LinkGroup {
  static final String UNKNOWN_OUTCOME_HELP =
      "Exit code 6: no answer came in time, so that the change may or may not have been made;"
          + " bindery link list shows which.";
}
