package bindery.cli;

import bindery.cli.cert.CertCommands;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The tree of commands that talk to nodes over the network. */
public final class Commands {
  private Commands() {}

  /** What the program has beside the commands of this package. */
  public interface Others {
    /** Makes the process ready, once a command is to run: help needs nothing of it. */
    void prepare();

    /** The variables of the environment that it takes. */
    Set<String> variables();

    /** The commands about snapshots that work on data folders, which these here never touch. */
    List<Callable<Integer>> ofFolders();
  }

  /**
   * The {@code bindery} command for this process. The caller may add subcommands of its own, then
   * executes it once and exits with what that returns.
   *
   * @param wanted which of the commands right beneath it are made: to make them all takes longer
   *     than most of them run
   */
  public static CommandLine root(Others others, Predicate<String> wanted) {
    StandardOutput output = new StandardOutput();
    return writingTo(output, root(Invocation.ofProcess(output), others, wanted));
  }

  /** Has commands write there, and fail if what they wrote did not get there. */
  static CommandLine writingTo(StandardOutput output, CommandLine root) {
    root.setOut(new PrintWriter(new OutputStreamWriter(output, StandardCharsets.UTF_8), true));
    CommandLine.IExecutionStrategy runs = root.getExecutionStrategy();
    root.setExecutionStrategy(
        parsed -> {
          int exitCode = runs.execute(parsed);
          root.getOut().flush();
          Optional<IOException> failure = output.failure();
          if (failure.isEmpty()) {
            return exitCode;
          }
          if (output.isReaderGone()) {
            return exitCode == ExitCode.OK.number() ? ExitCode.READER_GONE.number() : exitCode;
          }
          root.getErr()
              .println("Error: cannot write to standard output: " + failure.get().getMessage());
          root.getErr().flush();
          return ExitCode.ERROR.number();
        });
    return root;
  }

  /** The whole of it, for another environment and standard input. */
  public static CommandLine root(
      Invocation invocation, Set<String> variables, List<Callable<Integer>> ofFolders) {
    return root(invocation, new Given(variables, ofFolders), name -> true);
  }

  /** What the program has beside them, for a process that needs no preparation. */
  record Given(Set<String> variables, List<Callable<Integer>> ofFolders) implements Others {
    @Override
    public void prepare() {}
  }

  /** The commands that are wanted, for another environment and standard input. */
  static CommandLine root(Invocation invocation, Others others, Predicate<String> wanted) {
    EnvironmentTwins twins = new EnvironmentTwins(invocation.environment());
    return running(
        tree(invocation, twins, others, wanted),
        () -> tree(invocation, twins, others, name -> true),
        twins,
        others);
  }

  /**
   * {@code bindery routes} as a program of its own, for hosts that have nothing else of this one.
   *
   * @param preparation makes the process ready, once the command is to run
   */
  public static CommandLine routes(Runnable preparation) {
    StandardOutput output = new StandardOutput();
    Invocation invocation = Invocation.ofProcess(output);
    EnvironmentTwins twins = new EnvironmentTwins(invocation.environment());
    CommandLine root = new CommandLine(new RoutesCommand(invocation));
    root.setCommandName("bindery-routes");
    root.getCommandSpec().versionProvider(new Version());
    Arguments.register(root);
    twins.install(root);
    Others none =
        new Others() {
          @Override
          public void prepare() {
            preparation.run();
          }

          @Override
          public Set<String> variables() {
            return Set.of();
          }

          @Override
          public List<Callable<Integer>> ofFolders() {
            return List.of();
          }
        };
    return writingTo(output, running(root, () -> root, twins, none));
  }

  private static CommandLine running(
      CommandLine root, Supplier<CommandLine> whole, EnvironmentTwins twins, Others others) {
    CommandLine.IExecutionStrategy runs = new CommandLine.RunLast();
    root.setExecutionStrategy(
        parsed -> {
          PrintWriter err = VisibleWriter.to(root.getErr());
          // Each look knows more names than the one before, and takes longer.
          if (!twins.unknown(root, Set.of()).isEmpty()
              && !twins.unknown(root, others.variables()).isEmpty()) {
            twins
                .unknown(whole.get(), others.variables())
                .forEach(warning -> err.println("Warning: " + warning));
          }
          Integer helped = CommandLine.executeHelpRequest(parsed); // has codes of its own
          if (helped != null) {
            return helped;
          }
          others.prepare();
          VisibleWriter.install(root);
          return runs.execute(parsed);
        });
    root.setCaseInsensitiveEnumValuesAllowed(true);
    root.setParameterExceptionHandler(ErrorLines::ofUsage);
    root.setExecutionExceptionHandler(ErrorLines::ofFailure);
    return root;
  }

  private static CommandLine tree(
      Invocation invocation, EnvironmentTwins twins, Others others, Predicate<String> wanted) {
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
    commands.add("snapshot", () -> snapshots(others.ofFolders()));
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

  private static CommandLine snapshots(List<Callable<Integer>> ofFolders) {
    CommandLine group =
        new CommandLine(new SnapshotGroup()).addSubcommand(new SnapshotSaveCommand());
    ofFolders.forEach(group::addSubcommand);
    return group;
  }

  /**
   * This program's version; {@code unpackaged} where it does not run from its package.
   *
   * @throws UncheckedIOException if the package's own note of it cannot be read
   */
  public static String version() {
    try (InputStream in =
        Commands.class.getResourceAsStream("/META-INF/maven/bindery/server/pom.properties")) {
      if (in == null) {
        return "unpackaged";
      }
      Properties properties = new Properties();
      properties.load(in);
      return properties.getProperty("version", "unpackaged");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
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
      versionProvider = Version.class,
      synopsisSubcommandLabel = "COMMAND")
  private static final class Root implements Runnable {
    @Spec private CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
      throw new ParameterException(
          spec.commandLine(), "no command given (for example: bindery status)");
    }
  }

  /** Tells picocli the version. */
  static final class Version implements IVersionProvider {
    @Override
    public String[] getVersion() {
      return new String[] {"bindery " + version()};
    }
  }

  private static CommandLine queries(Invocation invocation) {
    CommandLine group = new CommandLine(new QueryGroup());
    QueryCommand.all(invocation).forEach(group::addSubcommand);
    return group;
  }
}
