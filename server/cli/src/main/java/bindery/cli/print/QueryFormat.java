package bindery.cli.print;

/** Selects the output format of {@code bindery query}. */
public enum QueryFormat {
  /** Aligned columns that fit the terminal. */
  table,
  /** One JSON object per binding and line, with stable keys. */
  json,
  /** One line per lease, with stable columns. */
  csv,
  /** One {@code ip -6 route} command for each delegated prefix. */
  routes,
  /** A packet capture of the traffic. */
  pcap
}
