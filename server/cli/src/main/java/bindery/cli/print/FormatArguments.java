package bindery.cli.print;

import picocli.CommandLine.Option;

/** Holds the {@code --output} option that selects table or JSON output. */
public final class FormatArguments {
  @Option(
      names = {"-o", "--output"},
      paramLabel = "table|json",
      defaultValue = "table",
      description = "Output format. Default: ${DEFAULT-VALUE}.")
  private OutputFormat format = OutputFormat.table;

  public OutputFormat format() {
    return format;
  }
}
