package bindery.cli.admin;

/** Selects the output format of the administration commands. */
enum OutputFormat {
  table,
  /** One JSON object per line, with stable keys. */
  json
}
