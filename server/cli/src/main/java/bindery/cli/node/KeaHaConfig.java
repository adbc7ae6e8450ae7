package bindery.cli.node;

import bindery.kea.config.KeaRequirement;
import bindery.kea.ha.options.CommitWait;
import bindery.kea.ha.options.HaOptions;
import bindery.kea.ha.options.HaSecurity;
import bindery.node.config.ConfigProblems;
import bindery.node.config.ConfigValues;
import bindery.node.config.NodeConfig;
import bindery.node.config.NodeSettings;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Holds the configuration of the endpoint that acts as a backup server in Kea's high availability.
 *
 * @param access credential files for authentication between Kea and this node; not yet read
 */
record KeaHaConfig(
    InetSocketAddress listen,
    List<URI> urls,
    String source,
    Optional<Path> config,
    Optional<Path> controlSocket,
    Set<KeaRequirement> accepted,
    CommitWait commitWait,
    Duration ackWithin,
    Duration reconcileEvery,
    int pageLeases,
    HaSecurity.SecuritySettings access) {
  private static final String SECTION = "kea-ha.";

  /** Returns the configuration, or empty if the endpoint is disabled. */
  static Optional<KeaHaConfig> of(NodeConfig config) {
    return config
        .find(KeaHaSettings.LISTEN)
        .map(
            listen ->
                new KeaHaConfig(
                    listen,
                    config.list(KeaHaSettings.KEA_URLS),
                    config.get(KeaHaSettings.SOURCE),
                    config.find(KeaHaSettings.CONFIG),
                    config.find(KeaHaSettings.CONTROL_SOCKET),
                    config.find(KeaHaSettings.ACCEPT).orElse(Set.of()),
                    config.get(KeaHaSettings.WAIT_FOR_COMMIT),
                    config.get(KeaHaSettings.ACK_WITHIN),
                    config.get(KeaHaSettings.RECONCILE_EVERY),
                    config.get(KeaHaSettings.PAGE),
                    access(config)));
  }

  private static HaSecurity.SecuritySettings access(NodeConfig config) {
    return new HaSecurity.SecuritySettings(
        config.find(KeaHaSettings.INBOUND_USER),
        config.find(KeaHaSettings.INBOUND_PASSWORD_FILE),
        config.find(KeaHaSettings.OUTBOUND_USER),
        config.find(KeaHaSettings.OUTBOUND_PASSWORD_FILE),
        config.find(KeaHaSettings.CERTIFICATE),
        config.find(KeaHaSettings.KEY),
        config.find(KeaHaSettings.CLIENT_CA),
        config.find(KeaHaSettings.KEA_CA));
  }

  static void check(ConfigValues values, ConfigProblems problems) {
    InetSocketAddress listen = values.find(KeaHaSettings.LISTEN);
    if (listen == null) {
      return;
    }
    if (values.find(KeaHaSettings.KEA_URLS) == null && !values.isSet(KeaHaSettings.KEA_URLS)) {
      problems.add(
          values.origin(KeaHaSettings.LISTEN)
              + ": kea-ha.urls must also be set (expected the URL on which Kea listens for its HA"
              + " peers, such as http://127.0.0.1:8005/)");
    }
    if (!listen.getAddress().isLoopbackAddress()
        && !Boolean.TRUE.equals(values.find(NodeSettings.INSECURE))) {
      HaSecurity.findMissingProtection(
              option -> KeaHaSettings.isSet(option, values), KeaHaSettings::key)
          .ifPresent(
              missing ->
                  problems.add(
                      String.format(
                          "%s: %s is not a loopback address, and %s; set them, use a loopback"
                              + " address, or set insecure: true on a closed network",
                          values.origin(KeaHaSettings.LISTEN),
                          NodeConfig.formatAddress(listen),
                          missing)));
    }
  }

  static List<String> warnings(ConfigValues values) {
    List<String> warnings = new ArrayList<>();
    InetSocketAddress listen = values.find(KeaHaSettings.LISTEN);
    if (listen == null) {
      KeaHaSettings.GROUP.all().stream()
          .filter(values::isSet)
          .findFirst()
          .ifPresent(
              setting ->
                  warnings.add(
                      setting.key()
                          + " has no effect because kea-ha.listen is not set; this node does not"
                          + " listen for Kea"));
    } else if (!listen.getAddress().isLoopbackAddress()) {
      warnings.add("kea-ha.listen is not a loopback address; " + HaOptions.REMOTE_RISK);
    } else {
      warnings.add(
          "kea-ha.listen makes Kea depend on this node; while the node is frozen, Kea queues every"
              + " lease update in memory without limit, and no watchdog restarts a node; in"
              + " production, run the service bindery-kea-ha on Kea's host");
    }
    return warnings;
  }

  /**
   * Reads the credential files and builds the connector's options.
   *
   * @param data the node's data directory
   * @param problems receives every problem with the files
   */
  HaOptions options(String node, Path data, List<String> problems) {
    return new HaOptions(
        source,
        node,
        listen,
        access.load(name -> SECTION + name, problems),
        urls,
        commitWait,
        ackWithin,
        reconcileEvery,
        pageLeases,
        data.resolve("kea-ha"),
        config,
        controlSocket,
        accepted);
  }
}
