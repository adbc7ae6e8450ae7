package bindery.cli.admin;

import picocli.CommandLine.Option;

/** Holds the {@code --output} option that selects table or JSON output. */
final class FormatArguments {
  @Option(
      names = {"-o", "--output"},
      paramLabel = "table|json",
      defaultValue = "table",
      description = "Output format. Default: ${DEFAULT-VALUE}.")
  private OutputFormat format = OutputFormat.table;

  OutputFormat format() {
    return format;
  }
}
