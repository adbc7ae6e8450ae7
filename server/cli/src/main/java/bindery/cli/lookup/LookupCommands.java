package bindery.cli.lookup;

import bindery.command.Invocation;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Builds the {@code bindery lease} and {@code bindery relay} command groups. */
public final class LookupCommands {
  private LookupCommands() {}

  public static CommandLine lease(Invocation invocation) {
    return new CommandLine(new LeaseGroup())
        .addSubcommand(new LeaseFindCommand(invocation))
        .addSubcommand(new LeaseHistoryCommand(invocation))
        .addSubcommand(new LeaseExportCommand(invocation));
  }

  public static CommandLine relay(Invocation invocation) {
    return new CommandLine(new RelayGroup()).addSubcommand(new RelayListCommand(invocation));
  }

  @Command(
      name = "lease",
      description = "Finds current and past leases, and exports all leases.",
      footer = {"", "Example: bindery lease find 02:00:5e:20:00:0b --server n1"},
      mixinStandardHelpOptions = true,
      synopsisSubcommandLabel = "COMMAND")
  private static final class LeaseGroup {}

  @Command(
      name = "relay",
      description = "Shows the relays and their last leasequeries.",
      footer = {"", "Example: bindery relay list --server n1"},
      mixinStandardHelpOptions = true,
      synopsisSubcommandLabel = "COMMAND")
  private static final class RelayGroup {}
}
