package bindery.cli.lookup;

import bindery.command.CommandException;
import bindery.command.ExitCode;
import bindery.v1.FoundLease;
import bindery.v1.LeasesResponse;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Counts the leases in the export of one source. */
final class SourceExportCounter {
  private final String source;
  private final Set<String> otherSources = new TreeSet<>();
  private long exported;

  SourceExportCounter(String source) {
    this.source = source;
  }

  List<FoundLease> count(LeasesResponse response) {
    otherSources.addAll(response.getOmittedSourcesList());
    exported += response.getLeasesCount();
    return response.getLeasesList();
  }

  /**
   * Returns the number of exported leases. None is an error, so that a mistyped name gives no empty
   * lease file.
   */
  long finish() throws CommandException {
    if (exported == 0) {
      throw new CommandException(
          ExitCode.ERROR,
          "source %s has no leases to export (%s); see bindery source list"
              .formatted(
                  source,
                  otherSources.isEmpty()
                      ? "no source has any"
                      : "expected one of: " + String.join(", ", otherSources)));
    }
    return exported;
  }
}
