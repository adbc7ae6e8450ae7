package bindery.kea;

import java.util.List;

/**
 * Holds the links parsed from a Kea configuration, and the problems that caused entries to be
 * skipped.
 *
 * @param links in configuration order, shared networks after standalone subnets
 * @param problems one message per skipped entry: its location, the error and what was expected
 * @param hasConfigBackend whether Kea has more subnets in a configuration database
 */
public record KeaConfigLinks(List<KeaLink> links, List<String> problems, boolean hasConfigBackend) {
  public static final String CONFIG_BACKEND_WARNING =
      "has config-databases: subnets that are in a database are not in this file (expected what Kea"
          + " itself prints, by its command config-get)";

  public KeaConfigLinks {
    links = List.copyOf(links);
    problems = List.copyOf(problems);
  }
}
