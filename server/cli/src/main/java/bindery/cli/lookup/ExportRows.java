package bindery.cli.lookup;

import bindery.command.CommandException;
import bindery.v1.FoundLease;
import java.util.List;
import java.util.function.Function;

/** Converts the leases of one export to the lines of a text format. */
interface ExportRows {
  /** Returns the first line with its line end; empty if the format has no header. */
  String header();

  /** Appends the lease's line, unless the format cannot represent the lease. */
  void append(FoundLease lease, StringBuilder text);

  /** Ends the export, and throws if its lines are unusable. */
  default void finish() throws CommandException {}

  /** Returns the number of leases that got no line. */
  default long omitted() {
    return 0;
  }

  /** Returns messages about what the lines lack. */
  default List<String> messages() {
    return List.of();
  }

  /** A format that has a line for every lease. */
  record Complete(String header, Function<FoundLease, String> line) implements ExportRows {
    @Override
    public void append(FoundLease lease, StringBuilder text) {
      text.append(line.apply(lease)).append('\n');
    }
  }
}
