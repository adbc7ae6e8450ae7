package bindery.cli.print;

/** Selects the output format of a command that prints a report. */
public enum OutputFormat {
  table,
  /** One JSON object per line, with stable keys. */
  json
}
