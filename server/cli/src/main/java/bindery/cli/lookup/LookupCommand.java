package bindery.cli.lookup;

import bindery.apiclient.ApiException;
import bindery.apiclient.LookupClient;
import bindery.apiclient.ServerList;
import bindery.cli.api.ApiArguments;
import bindery.cli.api.ApiErrors;
import bindery.command.BaseCommand;
import bindery.command.CommandException;
import bindery.command.ExitCode;
import bindery.command.Invocation;
import bindery.command.ProgressLine;
import bindery.command.TableWriter;
import bindery.lookup.LeaseColumns;
import bindery.v1.LookupSummary;
import bindery.v1.ScanProgress;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Base class of the lookup commands: connects, shows the progress of a scan, and maps errors. */
@Command(mixinStandardHelpOptions = true, abbreviateSynopsis = true)
abstract class LookupCommand extends BaseCommand {
  @Mixin private ApiArguments api = new ApiArguments();

  private final Invocation invocation;

  interface Call<T> {
    T run(LookupClient client, Consumer<ScanProgress> onProgress)
        throws ApiException, InterruptedException;
  }

  LookupCommand(Invocation invocation) {
    this.invocation = invocation;
  }

  abstract ExitCode run() throws CommandException, IOException, InterruptedException;

  @Override
  public final Integer call() throws CommandException, IOException, InterruptedException {
    try {
      return run().number();
    } finally {
      out().flush();
      err().flush();
    }
  }

  final boolean isOutputTerminal() {
    return invocation.columns().isPresent();
  }

  /** Creates a table that wraps at the terminal's width, and never abbreviates an identifier. */
  final TableWriter table(String... headings) {
    return new TableWriter(out(), List.of(headings), invocation.columns(), -1);
  }

  /**
   * Makes the call.
   *
   * @param showsProgress false if the call writes to the terminal meanwhile
   */
  final <T> T request(boolean showsProgress, Call<T> call)
      throws CommandException, InterruptedException {
    AtomicReference<String> status = new AtomicReference<>("");
    try (ServerList servers = api.serversForReading();
        ProgressLine line =
            new ProgressLine(
                err(),
                showsProgress && invocation.terminal(),
                () -> String.valueOf(status.get()))) {
      line.start();
      return call.run(
          new LookupClient(servers, api.timeout()), progress -> status.set(describe(progress)));
    } catch (ApiException e) {
      throw LookupClient.findInvalidArgument(e)
          .map(message -> new CommandException(ExitCode.USAGE, message, e))
          .orElseGet(() -> ApiErrors.of(e));
    }
  }

  private static String describe(ScanProgress progress) {
    if (!progress.getQueued() && progress.getRowsTotal() == 0) {
      return "waiting for the feeders to confirm this time; Ctrl-C cancels";
    }
    return progress.getQueued()
        ? "waiting for other scans on the node; Ctrl-C cancels"
        : String.format(
            Locale.ROOT,
            "scanned %,d of about %,d rows; Ctrl-C cancels",
            progress.getRowsScanned(),
            progress.getRowsTotal());
  }

  final void printWarnings(LookupSummary summary) {
    LeaseColumns.warnings(summary).forEach(warning -> printMessage("Warning: " + warning));
  }
}
