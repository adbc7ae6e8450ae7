package bindery.cli.node;

import bindery.apiclient.ApiException;
import bindery.apiclient.ApiSecurity;
import bindery.apiclient.ServerList;
import bindery.kea.check.FindingReporter;
import bindery.kea.ha.HaCheckFactory;
import bindery.kea.ha.HaConnector;
import bindery.kea.ha.options.HaOptions;
import bindery.model.HostPort;
import bindery.node.config.EmbeddedFeeder;
import bindery.node.config.NodeEndpoint;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the Kea high-availability connector inside a node, feeding the node's own API like any other
 * feeder. If the cluster rejects it permanently, the connector stops and the node keeps running.
 * Thread-safe.
 *
 * <p>Using the API costs a trip over loopback, but leaves only one path into the log, and lets the
 * node and the command share one connector.
 */
final class EmbeddedKeaConnector implements EmbeddedFeeder {
  private static final Logger LOG = LoggerFactory.getLogger(EmbeddedKeaConnector.class);

  private final ServerList servers;
  private final ServerList auxiliaryServers;
  private final HaConnector connector;
  private final FindingReporter findings;
  private volatile String failure = "";

  private EmbeddedKeaConnector(
      ServerList servers,
      ServerList auxiliaryServers,
      HaConnector connector,
      FindingReporter findings) {
    this.servers = servers;
    this.auxiliaryServers = auxiliaryServers;
    this.connector = connector;
    this.findings = findings;
  }

  /**
   * Starts listening for Kea.
   *
   * @param api the address of this node's API
   * @param security TLS settings for that API; null if it has no TLS
   * @throws IOException if the address cannot be bound or the state directory cannot be used
   */
  static EmbeddedKeaConnector start(
      HaOptions options,
      InetSocketAddress api,
      @Nullable ApiSecurity security,
      PrometheusRegistry metrics)
      throws IOException {
    HostPort ownApi = NodeEndpoint.connectAddress(api);
    ServerList servers = ServerList.forLocalNode(ownApi, security);
    ServerList auxiliaryServers = ServerList.forLocalNode(ownApi, security);
    CompletableFuture<ApiException> fatalError = new CompletableFuture<>();
    HaConnector connector;
    try {
      connector = HaConnector.start(options, servers, auxiliaryServers, fatalError::complete);
    } catch (IOException | RuntimeException e) {
      servers.close();
      auxiliaryServers.close();
      throw e;
    }
    metrics.register((MultiCollector) connector::metrics);
    FindingReporter findings = HaCheckFactory.create(options, connector, auxiliaryServers);
    findings.start();
    EmbeddedKeaConnector endpoint =
        new EmbeddedKeaConnector(servers, auxiliaryServers, connector, findings);
    // Not on the feed thread, because closing the connector waits for that thread.
    var unused =
        fatalError.thenAcceptAsync(
            e -> endpoint.disable(e, options), task -> new Thread(task, "kea-ha-off").start());
    LOG.info(
        "event=kea_ha_listening on={} source={} listening for lease updates from Kea, as"
            + " its HA backup server",
        connector.address(),
        options.source());
    return endpoint;
  }

  private void disable(ApiException reason, HaOptions options) {
    String advice =
        reason.kind() == ApiException.Kind.FENCED
            ? " (another feeder is connected as source "
                + options.source()
                + ", feeder "
                + options.feeder()
                + "; stop it or change kea-ha.source, then restart this node)"
            : " (fix the cause, then restart this node)";
    failure = "the Kea HA listener has stopped: " + reason.getMessage() + advice;
    LOG.error(
        "event=kea_ha_off {}; the node keeps running but receives no lease updates on this"
            + " listener",
        failure);
    findings.close();
    connector.close();
  }

  @Override
  public boolean requestReconciliation() {
    if (failure.isEmpty()) {
      connector.requestReconciliation();
    }
    return failure.isEmpty();
  }

  @Override
  public Optional<String> failure() {
    return Optional.of(failure).filter(text -> !text.isEmpty());
  }

  @Override
  public void close() {
    findings.close();
    connector.close();
    servers.close();
    auxiliaryServers.close();
  }
}
