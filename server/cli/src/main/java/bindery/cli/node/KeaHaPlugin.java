package bindery.cli.node;

import bindery.apiclient.ApiSecurity;
import bindery.kea.ha.options.HaOptions;
import bindery.node.config.ConfigProblems;
import bindery.node.config.ConfigValues;
import bindery.node.config.EmbeddedFeeder;
import bindery.node.config.FeederPlugin;
import bindery.node.config.NodeConfig;
import bindery.node.config.NodeSettings;
import bindery.node.config.Setting;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Adds the {@code kea-ha} options to a node, and runs Kea's HA connector if they enable it. */
public final class KeaHaPlugin implements FeederPlugin {
  public static final KeaHaPlugin INSTANCE = new KeaHaPlugin();

  private KeaHaPlugin() {}

  @Override
  public List<Setting<?>> settings() {
    return KeaHaSettings.GROUP.all();
  }

  @Override
  public List<Setting<InetSocketAddress>> listenSettings() {
    return List.of(KeaHaSettings.LISTEN);
  }

  @Override
  public void check(ConfigValues values, ConfigProblems problems) {
    KeaHaConfig.check(values, problems);
  }

  @Override
  public List<String> warnings(ConfigValues values) {
    return KeaHaConfig.warnings(values);
  }

  @Override
  public List<String> fileProblems(NodeConfig config) {
    List<String> problems = new ArrayList<>();
    var unused = readOptions(config, problems);
    return problems;
  }

  @Override
  public Optional<EmbeddedFeeder> start(
      NodeConfig config, @Nullable ApiSecurity security, PrometheusRegistry metrics)
      throws IOException {
    List<String> problems = new ArrayList<>();
    Optional<HaOptions> options = readOptions(config, problems);
    if (!problems.isEmpty()) {
      throw new IOException(String.join("; ", problems));
    }
    if (options.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        EmbeddedKeaConnector.start(
            options.get(), config.get(NodeSettings.API_LISTEN), security, metrics));
  }

  private static Optional<HaOptions> readOptions(NodeConfig config, List<String> problems) {
    return KeaHaConfig.of(config)
        .map(
            endpoint ->
                endpoint.options(
                    config.identity().node(), config.identity().dataDirectory(), problems));
  }
}
