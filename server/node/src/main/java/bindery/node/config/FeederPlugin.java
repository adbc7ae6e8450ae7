package bindery.node.config;

import bindery.apiclient.ApiSecurity;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Adds a feeder and its options to a node. The {@code bindery} command supplies the implementation,
 * so that the node does not depend on any connector. The default methods add nothing.
 */
public interface FeederPlugin {
  /** The plugin of a node that cannot run a feeder. */
  FeederPlugin NONE = new FeederPlugin() {};

  /** Returns the feeder's options, in the order of the sample file. */
  default List<Setting<?>> settings() {
    return List.of();
  }

  /** Returns those options whose ports must differ from the node's other ports. */
  default List<Setting<InetSocketAddress>> listenSettings() {
    return List.of();
  }

  /** Validates constraints between options. An option that could not be parsed has no value. */
  default void check(ConfigValues values, ConfigProblems problems) {}

  /** Returns one sentence per setting that is allowed but not recommended. */
  default List<String> warnings(ConfigValues values) {
    return List.of();
  }

  /** Reads the files that the options name, and describes each problem that prevents startup. */
  default List<String> fileProblems(NodeConfig config) {
    return List.of();
  }

  /**
   * Starts the feeder, after the node's API has started. The node closes it.
   *
   * @param security TLS settings for the node's API; null if it has no TLS
   * @param metrics the node's registry, which also serves the feeder's metrics
   * @return empty if the configuration does not enable the feeder
   * @throws IOException if the feeder cannot start; the node then stops
   */
  default Optional<EmbeddedFeeder> start(
      NodeConfig config, @Nullable ApiSecurity security, PrometheusRegistry metrics)
      throws IOException {
    return Optional.empty();
  }
}
