package bindery.cli;

import bindery.apiclient.ApiException;
import bindery.argument.ArgumentConverters;
import bindery.bench.BenchCommand;
import bindery.cli.admin.HashCommand;
import bindery.cli.admin.HealthCommand;
import bindery.cli.admin.LinkDeleteCommand;
import bindery.cli.admin.LinkGroup;
import bindery.cli.admin.LinkImportKeaCommand;
import bindery.cli.admin.LinkListCommand;
import bindery.cli.admin.LinkPutCommand;
import bindery.cli.admin.MemberCommands;
import bindery.cli.admin.MemberGroup;
import bindery.cli.admin.MemberListCommand;
import bindery.cli.admin.SettingsGroup;
import bindery.cli.admin.SettingsSetCommand;
import bindery.cli.admin.SnapshotGroup;
import bindery.cli.admin.SourceCommands;
import bindery.cli.admin.SourceGroup;
import bindery.cli.admin.SourceListCommand;
import bindery.cli.admin.StatusCommand;
import bindery.cli.admin.UpgradeFinalizeCommand;
import bindery.cli.admin.UpgradeGroup;
import bindery.cli.api.ApiErrors;
import bindery.cli.cert.CertCommands;
import bindery.cli.feed.FeedDhcpdCommand;
import bindery.cli.feed.FeedGroup;
import bindery.cli.feed.FeedJsonCommand;
import bindery.cli.feed.FeedKeaCsvCommand;
import bindery.cli.feed.FeedKeaHaCommand;
import bindery.cli.hosts.HostsCommand;
import bindery.cli.lookup.LookupCommands;
import bindery.cli.node.DevCommand;
import bindery.cli.node.NodeCommand;
import bindery.cli.node.RecoverCommand;
import bindery.cli.node.SkipEntryCommand;
import bindery.cli.node.SnapshotRestoreCommand;
import bindery.cli.node.SnapshotSaveCommand;
import bindery.cli.node.SnapshotVerifyCommand;
import bindery.cli.query.QueryCommand;
import bindery.cli.query.QueryGroup;
import bindery.command.CommandRunner;
import bindery.command.EnvDefaultProvider;
import bindery.command.HelpWord;
import bindery.command.Invocation;
import bindery.node.config.NodeSettings;
import bindery.routes.command.RoutesCommand;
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
   * @param initializer runs before the command does
   */
  public static CommandLine forName(Invocation invocation, String name, Runnable initializer) {
    CommandLine root = root(invocation, name::equals, initializer);
    return root.getSubcommands().isEmpty() && !name.equals("--version")
        ? root(invocation, any -> true, initializer)
        : root;
  }

  private static CommandLine root(
      Invocation invocation, Predicate<String> filter, Runnable initializer) {
    EnvDefaultProvider defaults = new EnvDefaultProvider(invocation.environment());
    CommandLine root = buildTree(invocation, defaults, filter);
    CommandRunner.install(
        root,
        () -> unknownVariables(root, invocation, defaults),
        initializer,
        e -> e instanceof ApiException api ? ApiErrors.of(api) : e);
    // Added last, because their options take no defaults from the environment.
    Subcommands commands = new Subcommands(root, filter);
    commands.add("recover", () -> new CommandLine(new RecoverCommand()));
    commands.add("skip-entry", () -> new CommandLine(new SkipEntryCommand()));
    commands.add("node", NodeCommand::create);
    commands.add("dev", () -> new CommandLine(new DevCommand(Main.class)));
    commands.add("bench", BenchCommand::create);
    HelpWord.install(root);
    return root;
  }

  private static List<String> unknownVariables(
      CommandLine root, Invocation invocation, EnvDefaultProvider defaults) {
    // Each step knows more names than the one before, and loads more classes.
    return defaults.unknownVariableWarnings(root, Set.of()).isEmpty()
            || defaults.unknownVariableWarnings(root, nodeVariables()).isEmpty()
        ? List.of()
        : defaults.unknownVariableWarnings(
            buildTree(invocation, defaults, name -> true), nodeVariables());
  }

  private static Set<String> nodeVariables() {
    return NodeSettings.environmentVariables();
  }

  private static CommandLine buildTree(
      Invocation invocation, EnvDefaultProvider envDefaults, Predicate<String> filter) {
    Subcommands commands = new Subcommands(new CommandLine(new Root()), filter);
    commands.add(
        "feed",
        () ->
            new CommandLine(new FeedGroup())
                .addSubcommand(new FeedDhcpdCommand(invocation))
                .addSubcommand(new FeedJsonCommand(invocation))
                .addSubcommand(new FeedKeaCsvCommand(invocation))
                .addSubcommand(new FeedKeaHaCommand(invocation)));
    commands.add(
        "link",
        () ->
            new CommandLine(new LinkGroup())
                .addSubcommand(new LinkListCommand())
                .addSubcommand(new LinkPutCommand(invocation))
                .addSubcommand(new LinkDeleteCommand(invocation))
                .addSubcommand(new LinkImportKeaCommand(invocation)));
    commands.add("query", () -> queryGroup(invocation));
    commands.add("lease", () -> LookupCommands.lease(invocation));
    commands.add("relay", () -> LookupCommands.relay(invocation));
    commands.add("routes", () -> new CommandLine(new RoutesCommand(invocation)));
    commands.add(
        "source",
        () ->
            new CommandLine(new SourceGroup())
                .addSubcommand(new SourceListCommand())
                .addSubcommand(new SourceCommands.AcceptSweep(invocation))
                .addSubcommand(new SourceCommands.Remove(invocation))
                .addSubcommand(new SourceCommands.RemoveFeeder()));
    commands.add(
        "member",
        () ->
            new CommandLine(new MemberGroup())
                .addSubcommand(new MemberListCommand())
                .addSubcommand(new MemberCommands.Add())
                .addSubcommand(new MemberCommands.Promote())
                .addSubcommand(new MemberCommands.Remove(invocation))
                .addSubcommand(new MemberCommands.Replace(invocation)));
    commands.add("move-leader", () -> new CommandLine(new MemberCommands.MoveLeader()));
    commands.add(
        "snapshot",
        () ->
            new CommandLine(new SnapshotGroup())
                .addSubcommand(new SnapshotSaveCommand(invocation))
                .addSubcommand(new SnapshotVerifyCommand())
                .addSubcommand(new SnapshotRestoreCommand()));
    commands.add(
        "settings",
        () ->
            new CommandLine(new SettingsGroup()).addSubcommand(new SettingsSetCommand(invocation)));
    commands.add("status", () -> new CommandLine(new StatusCommand(invocation)));
    commands.add("health", () -> new CommandLine(new HealthCommand(invocation)));
    commands.add("cert", CertCommands::group);
    commands.add("hosts", () -> new CommandLine(new HostsCommand()));
    commands.add("hash", () -> new CommandLine(new HashCommand()));
    commands.add(
        "upgrade",
        () -> new CommandLine(new UpgradeGroup()).addSubcommand(new UpgradeFinalizeCommand()));
    CommandListRenderer.install(commands.root());
    ArgumentConverters.register(commands.root());
    envDefaults.install(commands.root());
    return commands.root();
  }

  @Command(
      name = "bindery",
      description = "A replicated store of DHCPv6 bindings that answers bulk leasequery.",
      footer = {
        "",
        "bindery help COMMAND shows a command's options. Write them after the command.",
        "An omitted option is read from the environment variable shown next to it.",
        "Data goes to standard output; messages go to standard error.",
        "Exit codes: 0 ok, 1 error, 2 usage, 3 unhealthy, 4 nothing found, 5 refused by the"
            + " server,",
        "6 incomplete answer or unknown result of a change, 7 unreachable, 8 some input rejected,",
        "141 output pipe closed."
      },
      mixinStandardHelpOptions = true,
      versionProvider = CommandRunner.VersionProvider.class,
      synopsisSubcommandLabel = "COMMAND")
  private static final class Root implements Runnable {
    @Spec private CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
      throw new ParameterException(
          spec.commandLine(), "no command given (for example: bindery status)");
    }
  }

  private static CommandLine queryGroup(Invocation invocation) {
    CommandLine group = new CommandLine(new QueryGroup());
    QueryCommand.all(invocation).forEach(group::addSubcommand);
    return group;
  }
}
