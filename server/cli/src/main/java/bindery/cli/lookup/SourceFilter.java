package bindery.cli.lookup;

import bindery.command.CommandException;
import bindery.command.ExitCode;
import bindery.v1.FoundLease;
import bindery.v1.LeasesResponse;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Selects the leases of one source from an export. A node before 2.0.0 sends all leases. */
final class SourceFilter {
  private final String source;
  private final Set<String> seen = new TreeSet<>();
  private long selected;

  SourceFilter(String source) {
    this.source = source;
  }

  List<FoundLease> select(LeasesResponse response) {
    List<FoundLease> leases = response.getLeasesList();
    seen.addAll(response.getOmittedSourcesList());
    leases.forEach(lease -> seen.addAll(lease.getSourcesList()));
    List<FoundLease> held =
        leases.stream().filter(lease -> lease.getSourcesList().contains(source)).toList();
    selected += held.size();
    return held;
  }

  /**
   * Returns the number of selected leases. None is an error, so that a mistyped name gives no empty
   * lease file.
   */
  long finish() throws CommandException {
    if (selected == 0) {
      throw new CommandException(
          ExitCode.ERROR,
          "source %s has no leases to export (%s); see bindery source list"
              .formatted(
                  source,
                  seen.isEmpty()
                      ? "no source has any"
                      : "expected one of: " + String.join(", ", seen)));
    }
    return selected;
  }
}
