package bindery.kea.csv;

/** Lists the reasons why a valid Kea lease is ignored instead of being fed to the cluster. */
public enum IgnoreReason {
  /** A temporary address (lease type 1), which Kea never grants. */
  TEMPORARY_ADDRESS("IA_TA"),
  /** One of the {@link RewrittenRows}. */
  REWRITTEN("rewritten by Kea");

  private final String label;

  IgnoreReason(String label) {
    this.label = label;
  }

  public String label() {
    return label;
  }
}
