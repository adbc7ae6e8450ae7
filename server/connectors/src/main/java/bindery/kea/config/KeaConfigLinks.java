package bindery.kea.config;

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
      "uses config-databases, so subnets stored in the database are missing from this file; use the"
          + " output of Kea's config-get command instead";

  public KeaConfigLinks {
    links = List.copyOf(links);
    problems = List.copyOf(problems);
  }
}
