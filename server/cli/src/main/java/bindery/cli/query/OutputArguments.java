package bindery.cli.query;

import bindery.argument.ArgumentConverters;
import bindery.argument.ServerArguments;
import bindery.cli.print.QueryFormat;
import bindery.model.OptionCode;
import bindery.routes.kernel.RouteRules;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Holds and validates the options that control the output of {@code bindery query}. */
final class OutputArguments {

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FORMAT",
      defaultValue = "table",
      description = "Output format: ${COMPLETION-CANDIDATES}. Default: ${DEFAULT-VALUE}.")
  private QueryFormat format = QueryFormat.table;

  @Option(
      names = "--count",
      description = "Prints only the numbers of bindings, addresses and prefixes.")
  private boolean count;

  @Option(
      names = "--interface",
      paramLabel = "NAME",
      description = "With -o routes: the interface that leads to the clients.")
  private @Nullable String interfaceName;

  @Option(
      names = "--shortest",
      paramLabel = "LENGTH",
      description =
          "With -o routes: shortest prefix length that gets a route, 1..128. Default: "
              + RouteRules.SHORTEST_DEFAULT
              + ".")
  private @Nullable Integer shortest;

  QueryFormat format() {
    return format;
  }

  boolean count() {
    return count;
  }

  /** Returns the interface for routes, or an empty string for other formats. */
  String interfaceName() {
    return interfaceName == null ? "" : interfaceName;
  }

  RouteRules routeRules() {
    return new RouteRules(shortest == null ? RouteRules.SHORTEST_DEFAULT : shortest);
  }

  /** Returns the option codes that the output format needs in the answer. */
  Set<Integer> requiredOptionCodes() {
    return format == QueryFormat.routes ? Set.of(OptionCode.LQ_RELAY_DATA) : Set.of();
  }

  /**
   * Rejects invalid combinations of options.
   *
   * @param isTerminal whether standard output is a terminal
   * @throws IllegalArgumentException with an example of valid use
   */
  void validate(ServerArguments.Mode mode, boolean isTerminal) {
    var unused = routeRules();
    if (shortest != null && format != QueryFormat.routes) {
      throw new IllegalArgumentException(
          "--shortest requires -o routes (for example: -o routes --interface eth1 --shortest 40)");
    }
    if (format == QueryFormat.routes && !count) {
      if (interfaceName == null) {
        throw new IllegalArgumentException(
            "-o routes requires --interface (expected the interface that leads to the clients, for"
                + " example: -o routes --interface eth1)");
      }
      if (!ArgumentConverters.INTERFACE.matcher(interfaceName).matches()) {
        throw new IllegalArgumentException(
            "--interface: \""
                + interfaceName
                + "\" (expected 1..15 letters, digits or _.:@-, for example eth1)");
      }
    } else if (interfaceName != null) {
      throw new IllegalArgumentException(
          "--interface requires -o routes (for example: -o routes --interface eth1)");
    }
    if (mode == ServerArguments.Mode.DIFF
        && (format == QueryFormat.routes || format == QueryFormat.pcap)) {
      throw new IllegalArgumentException(
          "--diff cannot be used with -o " + format + " (expected table, json or csv)");
    }
    if (format == QueryFormat.pcap) {
      if (count) {
        throw new IllegalArgumentException("--count cannot be used with -o pcap");
      }
      if (isTerminal) {
        throw new IllegalArgumentException(
            "-o pcap writes binary data, but standard output is a terminal (expected a file, for"
                + " example: -o pcap > query.pcap)");
      }
    }
  }
}
