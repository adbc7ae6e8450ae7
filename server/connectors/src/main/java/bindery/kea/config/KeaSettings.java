package bindery.kea.config;

import bindery.util.Plural;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Holds the settings of one Kea server, with the inheritance and the defaults that Kea applies. */
public final class KeaSettings {
  private static final Pattern VERSION = Pattern.compile("(\\d{1,3})\\.(\\d{1,3})\\.\\d+");
  private static final int EXAMPLES_MAX = 3;

  private final KeaConfig config;
  private final String version;
  private final boolean isLoaded;
  private final Optional<String> reportedLeaseFile;
  private final boolean hasLeftDataDirectory;

  /** The version is one such as 3.0.4, or empty if it is unknown. */
  KeaSettings(
      KeaConfig config,
      String version,
      boolean isLoaded,
      Optional<String> reportedLeaseFile,
      boolean hasLeftDataDirectory) {
    this.config = config;
    this.version = version;
    this.isLoaded = isLoaded;
    this.reportedLeaseFile = reportedLeaseFile;
    this.hasLeftDataDirectory = hasLeftDataDirectory;
  }

  /** Returns the absolute path of the lease file as Kea sees it, if Kea or systemd shows it. */
  public Optional<String> reportedLeaseFile() {
    return reportedLeaseFile;
  }

  /** Returns whether Kea's files show that it has another data directory than the feeder. */
  public boolean hasLeftDataDirectory() {
    return hasLeftDataDirectory;
  }

  /** Returns whether Kea is known to run these settings. If not, it may still run older ones. */
  public boolean isLoaded() {
    return isLoaded;
  }

  public JsonNode global() {
    return config.global();
  }

  /** Returns false if the version is unknown, so that the defaults of the newest Kea apply. */
  public boolean isOlderThan(int major, int minor) {
    Matcher number = VERSION.matcher(version);
    return number.lookingAt()
        && Integer.parseInt(number.group(1)) * 1_000 + Integer.parseInt(number.group(2))
            < major * 1_000 + minor;
  }

  /** Returns the entry of a hook library, such as {@code ha}. */
  public Optional<JsonNode> hook(String name) {
    return config.hook(name);
  }

  /** Says why another server serves clients while this one is stopped; empty if none does. */
  public Optional<String> describePartner() {
    return config.describePartner();
  }

  /** Names the subnets that match. Without any subnet, the global settings are tested. */
  public Optional<String> describeSubnets(Predicate<SubnetSettings> test) {
    SubnetSettings global = SubnetSettings.of(global());
    List<String> names = new ArrayList<>();
    int total = config.subnets().size();
    addMatching(config.subnets(), global, test, names);
    for (KeaConfig.Network network : config.networks()) {
      total += network.subnets().size();
      addMatching(network.subnets(), network.settings().inheriting(global), test, names);
    }
    if (total == 0 ? !test.test(global) : names.isEmpty()) {
      return Optional.empty();
    }
    if (names.size() == total) {
      return Optional.of("all subnets");
    }
    int more = names.size() - EXAMPLES_MAX;
    return Optional.of(
        names.stream().sorted().limit(EXAMPLES_MAX).collect(Collectors.joining(", "))
            + (more > 0 ? " and " + Plural.of(more, "more subnet") : ""));
  }

  private static void addMatching(
      List<KeaConfig.Subnet> subnets,
      SubnetSettings parent,
      Predicate<SubnetSettings> test,
      List<String> names) {
    for (KeaConfig.Subnet subnet : subnets) {
      if (test.test(subnet.settings().inheriting(parent))) {
        names.add(subnet.text());
      }
    }
  }

  /** Checks the settings that both feeders need. */
  public void check(Map<KeaRequirement, String> problems) {
    describeSubnets(subnet -> !subnet.storeExtendedInfo().asBoolean())
        .ifPresent(
            where ->
                problems.put(
                    KeaRequirement.STORE_EXTENDED_INFO,
                    "store-extended-info is off in "
                        + where
                        + (global().path("store-extended-info").asBoolean()
                            ? ", where a subnet or shared network overrides it"
                            : "")));
    describeSubnets(this::cachesLeases)
        .ifPresent(
            where ->
                problems.put(
                    KeaRequirement.LEASE_CACHE,
                    "the lease cache is on in "
                        + where
                        + (config.isFromServer() || VERSION.matcher(version).lookingAt()
                            ? ""
                            : " (assuming Kea 3, because the version is unknown)")));
    if (config.sendsOutdatedVariables()) {
      problems.put(KeaRequirement.HOOK_ORDER, "Kea loads the ha hook before the lease_cmds hook");
    }
    if (VERSION.matcher(version).lookingAt()
        && !isOlderThan(3, 0)
        && config.definedVariables().isEmpty()) {
      problems.put(
          KeaRequirement.BINDING_VARIABLES, "Kea has no binding variables for the relay data");
    }
    if (config.isTruncated()) {
      problems.put(KeaRequirement.CONFIG_SIZE, KeaConfigParser.describeLimit());
    }
    if (config.hasConfigDatabase() && !config.isFromServer()) {
      problems.put(
          KeaRequirement.CONFIG_DATABASE,
          "Kea uses config-databases, but the feeder has only its file");
    }
  }

  // Either setting enables the cache, and a zero in either disables it.
  private boolean cachesLeases(SubnetSettings subnet) {
    JsonNode threshold = subnet.cacheThreshold();
    JsonNode maxAge = subnet.cacheMaxAge();
    if (threshold.isMissingNode() && maxAge.isMissingNode()) {
      return !config.isFromServer() && !isOlderThan(2, 7); // config-get includes the default
    }
    return threshold.asDouble(1) > 0 && maxAge.asLong(1) > 0;
  }
}
