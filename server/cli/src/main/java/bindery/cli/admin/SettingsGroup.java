package bindery.cli.admin;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Groups the {@code bindery settings} subcommands, which manage cluster-wide settings. */
@Command(
    name = "settings",
    description = "Manages cluster-wide settings. bindery status shows their values.",
    footer = {"", "Example: bindery settings set --retain-ended 48h --server n1"},
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND")
public final class SettingsGroup implements Runnable {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(),
        "no command given (for example: bindery settings set --sweep-limit 20%)");
  }
}
