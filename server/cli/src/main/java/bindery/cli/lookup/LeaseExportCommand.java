package bindery.cli.lookup;

import bindery.argument.ArgumentConverters.Name;
import bindery.base.DurableFiles;
import bindery.base.FutureFailure;
import bindery.command.CommandException;
import bindery.command.ExitCode;
import bindery.command.Invocation;
import bindery.command.StopHook;
import bindery.kea.config.SubnetFinder;
import bindery.kea.syntax.KeaFormatException;
import bindery.lookup.LeaseColumns;
import bindery.lookup.LeaseWorkbook;
import bindery.util.Plural;
import bindery.v1.ExportLeasesRequest;
import bindery.v1.FoundLease;
import bindery.v1.LeasesResponse;
import bindery.v1.LookupSummary;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.dhatim.fastexcel.Worksheet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code bindery lease export}, which streams all leases to a file or a pipe. */
@Command(
    name = "export",
    description = {
      "Exports all leases from one consistent snapshot, as CSV, JSON lines or an Excel workbook. Times are in UTC. Use xlsx for spreadsheets, which change some values in CSV.",
      "With --output kea-csv, writes a lease file for a Kea server that has lost its own. It has the IAIDs, lifetimes and relay data. Leases that match no subnet are listed and omitted.",
      "FILE appears only when the export is complete, and only its owner can read it. On standard"
          + " output, a failed export ends with a line that is not valid CSV or JSON."
    },
    footer = {
      "",
      "Exit codes: 0 complete, 6 leases may be missing because a source is disconnected, silent or in its first resync, or because Kea cannot load them.",
      "",
      "Example: bindery lease export leases.csv --server n2",
      "         bindery lease export leases6.csv -o kea-csv --source kea1 --kea-config kea-dhcp6.conf"
    })
final class LeaseExportCommand extends LookupCommand {
  /** Ends a failed export. The unclosed quote makes CSV and JSON parsers fail. */
  static final String INCOMPLETE_MARKER = "\"INCOMPLETE EXPORT: leases are missing";

  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

  enum Format {
    csv,
    json,
    xlsx,
    kea_csv;

    @Override
    public String toString() {
      return name().replace('_', '-');
    }
  }

  private interface LeaseSink {
    void add(List<FoundLease> leases) throws IOException;
  }

  @Parameters(
      paramLabel = "FILE",
      arity = "0..1",
      description = "File to create (must not exist). Default: standard output.")
  private Path file = Path.of("-");

  @Option(
      names = {"-o", "--output"},
      paramLabel = "csv|json|xlsx|kea-csv",
      description =
          "Output format. Default: by FILE's extension (.json, .jsonl, .xlsx), otherwise csv.")
  private @Nullable Format format;

  @Option(names = "--expired", description = "Also exports expired leases that are still stored.")
  private boolean includesExpired;

  @Option(
      names = "--source",
      paramLabel = "NAME",
      description =
          "Exports only the leases that this source holds, and fails if there are none. Required for kea-csv; other formats ignore the environment variable.")
  private @Nullable Name source;

  @Option(
      names = "--relay",
      paramLabel = "RELAY",
      description =
          "Exports only the leases behind this relay-ID or link-address, as bindery relay list shows it. The environment variable is ignored.")
  private String relay = "";

  @Option(
      names = "--kea-config",
      paramLabel = "FILE",
      description =
          "Configuration of the Kea that will load the leases, or a saved response to config-get. It supplies the subnet IDs. Required for kea-csv.")
  private @Nullable Path keaConfig;

  private ExportRows rows =
      new ExportRows.Complete(LeaseFields.CSV_HEADER + "\n", LeaseFields::csv);

  LeaseExportCommand(Invocation invocation) {
    super(invocation);
  }

  @Override
  ExitCode run() throws CommandException, IOException, InterruptedException {
    if (format() == Format.xlsx && file.toString().equals("-")) {
      throw usageError("-o xlsx cannot write to standard output (expected a FILE)");
    }
    if (format() == Format.kea_csv) {
      rows = readKeaConfig();
    } else if (isOnCommandLine("--kea-config")) {
      throw usageError(
          "--kea-config is valid only with --output kea-csv (expected both or neither)");
    } else if (format() == Format.json) {
      rows = new ExportRows.Complete("", LeaseFields::json);
    }
    // After a signal, the command still has to remove its file or write the marker.
    try (StopHook hook = new StopHook(Thread.currentThread()::interrupt, STOP_TIMEOUT, ok -> {})) {
      hook.start();
      return file.toString().equals("-") ? exportToStandardOutput() : exportToFile();
    }
  }

  // A feeder's host may set BINDERY_SOURCE and BINDERY_KEA_CONFIG, which must not narrow a full
  // export.
  private boolean isOnCommandLine(String option) {
    return commandLine().getParseResult().hasMatchedOption(option);
  }

  private ExportRows readKeaConfig() throws CommandException, IOException {
    if (source == null || keaConfig == null) {
      throw usageError(
          "--output kea-csv lacks an option (expected --source NAME and --kea-config FILE)");
    }
    try {
      SubnetFinder subnets = SubnetFinder.read(keaConfig, source.text());
      subnets.problems().forEach(problem -> printMessage("Warning: " + problem));
      return new KeaExportRows(source.text(), keaConfig, subnets);
    } catch (KeaFormatException e) {
      throw new CommandException(ExitCode.ERROR, String.valueOf(e.getMessage()), e);
    }
  }

  private ExitCode exportToStandardOutput() throws CommandException, InterruptedException {
    boolean isComplete = false;
    try {
      LookupSummary summary = exportText(out(), !isOutputTerminal());
      isComplete = true;
      return report(summary);
    } catch (IOException e) {
      return ExitCode.OK; // CommandRunner reports the write error and sets the exit code
    } finally {
      if (!isComplete && !isOutputTerminal()) {
        out().println(INCOMPLETE_MARKER);
      }
    }
  }

  private ExitCode exportToFile() throws CommandException, IOException, InterruptedException {
    requireNewFile();
    Path directory = Objects.requireNonNull(file.toAbsolutePath().getParent());
    if (!Files.isDirectory(directory)) {
      throw new CommandException(
          ExitCode.ERROR, "cannot create " + file + ": " + directory + " is not a directory");
    }
    // A temporary file has mode 0600.
    Path partial = Files.createTempFile(directory, file.getFileName() + ".", ".part");
    partial.toFile().deleteOnExit(); // after a signal, the JVM may exit before the finally block
    try {
      LookupSummary summary;
      try {
        summary = format() == Format.xlsx ? exportWorkbook(partial) : exportText(partial);
      } catch (IOException e) {
        throw new CommandException(
            ExitCode.ERROR, "cannot write " + file + ": " + FutureFailure.rootText(e), e);
      }
      DurableFiles.sync(partial);
      requireNewFile(); // another program may have created it meanwhile
      DurableFiles.move(partial, file);
      return report(summary);
    } finally {
      Files.deleteIfExists(partial);
    }
  }

  private void requireNewFile() throws CommandException {
    if (Files.exists(file)) {
      throw new CommandException(
          ExitCode.ERROR,
          file + " already exists and is not overwritten (expected a new file name)");
    }
  }

  private Format format() {
    if (format != null) {
      return format;
    }
    if (file.toString().matches("(?is).*\\.xlsx")) {
      return Format.xlsx;
    }
    return file.toString().matches("(?is).*\\.jsonl?") ? Format.json : Format.csv;
  }

  private LookupSummary exportWorkbook(Path target)
      throws CommandException, IOException, InterruptedException {
    try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(target))) {
      LeaseWorkbook workbook = new LeaseWorkbook(out, Worksheet.MAX_ROWS);
      LookupSummary summary = export(workbook::add, true);
      workbook.finish();
      return summary;
    }
  }

  private LookupSummary exportText(Path target)
      throws CommandException, IOException, InterruptedException {
    try (Writer writer = Files.newBufferedWriter(target, StandardCharsets.UTF_8)) {
      return exportText(writer, true);
    }
  }

  private LookupSummary exportText(Writer writer, boolean showsProgress)
      throws CommandException, IOException, InterruptedException {
    // The header is written with the first response, so that a refused export has none.
    StringBuilder text = new StringBuilder(rows.header());
    LookupSummary summary =
        export(
            leases -> {
              leases.forEach(lease -> rows.append(lease, text));
              writer.write(text.toString());
              text.setLength(0);
              if (writer instanceof PrintWriter printer && printer.checkError()) {
                throw new IOException("cannot write to standard output");
              }
            },
            showsProgress);
    rows.finish();
    return summary;
  }

  private LookupSummary export(LeaseSink sink, boolean showsProgress)
      throws CommandException, IOException, InterruptedException {
    ExportLeasesRequest.Builder request =
        ExportLeasesRequest.newBuilder()
            .setIncludeExpired(includesExpired)
            .setRelay(isOnCommandLine("--relay") ? relay : "")
            .setIncludeServerData(format() == Format.kea_csv);
    if (source == null || (format() != Format.kea_csv && !isOnCommandLine("--source"))) {
      return export(request.build(), LeasesResponse::getLeasesList, sink, showsProgress);
    }
    SourceExportCounter counter = new SourceExportCounter(source.text());
    LookupSummary summary =
        export(request.setSource(source.text()).build(), counter::count, sink, showsProgress);
    return summary.toBuilder().setResults(counter.finish()).build();
  }

  private LookupSummary export(
      ExportLeasesRequest request,
      Function<LeasesResponse, List<FoundLease>> select,
      LeaseSink sink,
      boolean showsProgress)
      throws CommandException, IOException, InterruptedException {
    try {
      return request(
          showsProgress,
          (client, onProgress) ->
              client.export(
                  request,
                  response -> {
                    if (response.hasProgress()) {
                      onProgress.accept(response.getProgress());
                    }
                    try {
                      sink.add(select.apply(response));
                    } catch (IOException e) {
                      throw new UncheckedIOException(e);
                    }
                  }));
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  private ExitCode report(LookupSummary summary) {
    printMessage(
        "exported %s as of %s (revision %s, node %s)"
            .formatted(
                Plural.of(summary.getResults() - rows.omitted(), "lease"),
                LeaseColumns.time(summary.getTime()),
                summary.getRevision(),
                summary.getNode()));
    rows.messages().forEach(this::printMessage);
    printWarnings(summary);
    return summary.getWarningsCount() > 0 || rows.omitted() > 0 ? ExitCode.INCOMPLETE : ExitCode.OK;
  }
}
