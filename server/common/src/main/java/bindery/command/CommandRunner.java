package bindery.command;

import bindery.base.FutureFailure;
import bindery.base.ProgramVersion;
import bindery.logging.JsonLog;
import bindery.logging.LogFormat;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import picocli.CommandLine;
import picocli.CommandLine.IVersionProvider;

/**
 * Gives a picocli command tree the behaviour that all Bindery programs share: error messages, exit
 * codes, warnings about unknown environment variables, and checked standard output.
 */
public final class CommandRunner {
  private CommandRunner() {}

  public static final class VersionProvider implements IVersionProvider {
    @Override
    public String[] getVersion() {
      return new String[] {"bindery " + ProgramVersion.get()};
    }
  }

  /**
   * Installs the execution strategy and the error handlers.
   *
   * @param warnings returns the warnings to print before a command runs
   * @param initializer runs before a command, but not before help is printed
   * @param translation may replace a command's failure by a {@link CommandException}
   */
  public static CommandLine install(
      CommandLine root,
      Supplier<List<String>> warnings,
      Runnable initializer,
      UnaryOperator<Throwable> translation) {
    CommandLine.IExecutionStrategy delegate = new CommandLine.RunLast();
    root.setExecutionStrategy(
        parsed -> {
          if (logFormat(parsed) == LogFormat.JSON) {
            JsonLog.enable();
            root.setErr(new PrintWriter(JsonLog.newMessageWriter(), true));
          }
          PrintWriter err = EscapingWriter.wrap(root.getErr());
          warnings.get().forEach(warning -> err.println("Warning: " + warning));
          // help uses its own ANSI codes
          Integer helpExitCode = CommandLine.executeHelpRequest(parsed);
          if (helpExitCode != null) {
            return helpExitCode;
          }
          initializer.run();
          EscapingWriter.install(root);
          return delegate.execute(parsed);
        });
    configureParser(root);
    root.setParameterExceptionHandler(CommandErrorHandler::handleUsageError);
    root.setExecutionExceptionHandler(
        (thrown, command, parsed) ->
            CommandErrorHandler.handleFailure(
                translation.apply(FutureFailure.cause(thrown)), command));
    return root;
  }

  /** Sets how the command and its subcommands read their arguments. */
  public static void configureParser(CommandLine root) {
    root.setExpandAtFiles(false); // a value may begin with @, as a time or a host name does
    root.setCaseInsensitiveEnumValuesAllowed(true);
  }

  private static LogFormat logFormat(CommandLine.ParseResult parsed) {
    List<CommandLine> path = parsed.asCommandLineList();
    return path.get(path.size() - 1).getCommandSpec().userObject() instanceof BaseCommand command
        ? command.logFormat()
        : LogFormat.TEXT;
  }

  /** Directs output to the stream, and fails a command whose output cannot be written. */
  public static CommandLine withOutput(StandardOutput output, CommandLine root) {
    root.setOut(new PrintWriter(new OutputStreamWriter(output, StandardCharsets.UTF_8), true));
    CommandLine.IExecutionStrategy delegate = root.getExecutionStrategy();
    root.setExecutionStrategy(
        parsed -> {
          int exitCode = delegate.execute(parsed);
          root.getOut().flush();
          Optional<IOException> failure = output.failure();
          if (failure.isEmpty()) {
            return exitCode;
          }
          if (output.isBrokenPipe()) {
            return exitCode == ExitCode.OK.number() ? ExitCode.READER_GONE.number() : exitCode;
          }
          root.getErr()
              .println("Error: cannot write to standard output: " + failure.get().getMessage());
          root.getErr().flush();
          return ExitCode.ERROR.number();
        });
    return root;
  }
}
