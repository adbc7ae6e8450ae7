package bindery.cli;

import bindery.api.ApiException;
import bindery.bench.BenchCommand;
import bindery.cli.cert.CertCommands;
import bindery.node.DevCommand;
import bindery.node.Main;
import bindery.node.NodeCommand;
import bindery.node.RecoverCommand;
import bindery.node.Settings;
import bindery.node.SkipEntryCommand;
import bindery.node.SnapshotRestoreCommand;
import bindery.node.SnapshotVerifyCommand;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Builds the tree of subcommands of the {@code bindery} program. */
public final class Commands {
  private Commands() {}

  /** Builds the whole tree, for documentation and tests. */
  public static CommandLine root(Invocation invocation) {
    return root(invocation, name -> true, () -> {});
  }

  /**
   * Builds only the named subcommand, since building all takes longer than most of them run. Help
   * and unknown names get the whole tree, so that picocli can list or suggest commands.
   *
   * @param preparation runs before the command does
   */
  public static CommandLine forName(Invocation invocation, String name, Runnable preparation) {
    CommandLine root = root(invocation, name::equals, preparation);
    return root.getSubcommands().isEmpty() && !name.equals("--version")
        ? root(invocation, any -> true, preparation)
        : root;
  }

  private static CommandLine root(
      Invocation invocation, Predicate<String> wanted, Runnable preparation) {
    EnvironmentTwins defaults = new EnvironmentTwins(invocation.environment());
    CommandLine root = tree(invocation, defaults, wanted);
    CommandRunner.install(
        root,
        () -> unknownVariables(root, invocation, defaults),
        preparation,
        e -> e instanceof ApiException api ? ApiErrors.of(api) : e);
    // Added last, because their options take no defaults from the environment.
    Subcommands commands = new Subcommands(root, wanted);
    commands.add("recover", () -> new CommandLine(new RecoverCommand()));
    commands.add("skip-entry", () -> new CommandLine(new SkipEntryCommand()));
    commands.add("node", NodeCommand::create);
    commands.add("dev", () -> new CommandLine(new DevCommand(Main.class)));
    commands.add("bench", BenchCommand::create);
    return root;
  }

  private static List<String> unknownVariables(
      CommandLine root, Invocation invocation, EnvironmentTwins defaults) {
    // Each step knows more names than the one before, and loads more classes.
    return defaults.unknown(root, Set.of()).isEmpty()
            || defaults.unknown(root, Settings.environmentNames()).isEmpty()
        ? List.of()
        : defaults.unknown(tree(invocation, defaults, name -> true), Settings.environmentNames());
  }

  private static CommandLine tree(
      Invocation invocation, EnvironmentTwins twins, Predicate<String> wanted) {
    Subcommands commands = new Subcommands(new CommandLine(new Root()), wanted);
    commands.add(
        "feed",
        () ->
            new CommandLine(new FeedGroup())
                .addSubcommand(new FeedDhcpdCommand(invocation))
                .addSubcommand(new FeedJsonCommand(invocation))
                .addSubcommand(new FeedKeaCsvCommand(invocation))
                .addSubcommand(FeedKeaHaCommand.create(invocation)));
    commands.add(
        "link",
        () ->
            new CommandLine(new LinkGroup())
                .addSubcommand(new LinkListCommand())
                .addSubcommand(new LinkPutCommand())
                .addSubcommand(new LinkDeleteCommand())
                .addSubcommand(new LinkImportKeaCommand()));
    commands.add("query", () -> queries(invocation));
    commands.add("routes", () -> new CommandLine(new RoutesCommand(invocation)));
    commands.add(
        "source",
        () ->
            new CommandLine(new SourceGroup())
                .addSubcommand(new SourceListCommand())
                .addSubcommand(new SourceCommands.AcceptSweep())
                .addSubcommand(new SourceCommands.Remove()));
    commands.add(
        "member",
        () ->
            new CommandLine(new MemberGroup())
                .addSubcommand(new MemberListCommand())
                .addSubcommand(new MemberCommands.Add())
                .addSubcommand(new MemberCommands.Promote())
                .addSubcommand(new MemberCommands.Remove())
                .addSubcommand(new MemberCommands.Replace()));
    commands.add("move-leader", () -> new CommandLine(new MemberCommands.MoveLeader()));
    commands.add(
        "snapshot",
        () ->
            new CommandLine(new SnapshotGroup())
                .addSubcommand(new SnapshotSaveCommand())
                .addSubcommand(new SnapshotVerifyCommand())
                .addSubcommand(new SnapshotRestoreCommand()));
    commands.add(
        "settings",
        () -> new CommandLine(new SettingsGroup()).addSubcommand(new SettingsSetCommand()));
    commands.add("status", () -> new CommandLine(new StatusCommand()));
    commands.add("health", () -> new CommandLine(new HealthCommand()));
    commands.add("cert", CertCommands::group);
    commands.add("hash", () -> new CommandLine(new HashCommand()));
    commands.add(
        "upgrade",
        () -> new CommandLine(new UpgradeGroup()).addSubcommand(new UpgradeFinalizeCommand()));
    CommandsByTask.install(commands.root());
    Arguments.register(commands.root());
    twins.install(commands.root());
    return commands.root();
  }

  @Command(
      name = "bindery",
      description = "A replicated store of DHCPv6 bindings that answers bulk leasequery.",
      footer = {
        "",
        "An option that is left out is taken from the environment variable named beside it.",
        "Data goes to standard output, everything else to standard error.",
        "Exit codes: 0 ok, 1 error, 2 usage, 3 unhealthy, 4 nothing found, 5 refused by the"
            + " server,",
        "6 incomplete answer, or a change whose outcome is not known, 7 unreachable, 8 fed with"
            + " rejects,",
        "141 whoever read the output went away."
      },
      mixinStandardHelpOptions = true,
      versionProvider = CommandRunner.Version.class,
      synopsisSubcommandLabel = "COMMAND")
  private static final class Root implements Runnable {
    @Spec private CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
      throw new ParameterException(
          spec.commandLine(), "no command given (for example: bindery status)");
    }
  }

  private static CommandLine queries(Invocation invocation) {
    CommandLine group = new CommandLine(new QueryGroup());
    QueryCommand.all(invocation).forEach(group::addSubcommand);
    return group;
  }
}
