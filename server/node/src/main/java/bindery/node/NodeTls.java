package bindery.node;

import bindery.admin.health.HealthCheck;
import bindery.admin.health.HealthCheck.CheckType;
import bindery.base.BackgroundRunner;
import bindery.grpc.ApiTls;
import bindery.leasequery.tcp.LeasequeryTlsOptions;
import bindery.metric.CallbackMetrics;
import bindery.node.config.TlsConfig;
import bindery.raft.model.PeerTls;
import bindery.tls.CertificateAuthenticator;
import bindery.tls.CertificatePrincipal;
import bindery.tls.ReloadingTls;
import bindery.tls.Role;
import bindery.tls.TlsFiles;
import bindery.tls.TlsRefusals;
import bindery.tls.ValidityPolicy;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Provides a node's TLS configuration for its Raft, API, leasequery and HTTP ports. The certificate
 * must name this node. The files are checked for changes every two seconds. Thread-safe.
 */
final class NodeTls implements AutoCloseable {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

  private final String cluster;
  private final String node;
  private final ReloadingTls live;
  private final BackgroundRunner runner = new BackgroundRunner("tls-watch");
  private volatile Predicate<String> isMember = name -> false;

  private NodeTls(String cluster, String node, ReloadingTls live) {
    this.cluster = cluster;
    this.node = node;
    this.live = live;
  }

  void registerMetrics(PrometheusRegistry registry) {
    CallbackMetrics metrics = new CallbackMetrics(registry, "bindery_tls_");
    metrics.gauge(
        "certificate_end_seconds",
        "Expiry time of this node's certificate, in Unix seconds.",
        () -> live.expiry().getEpochSecond());
    metrics.gauge(
        "authority_end_seconds",
        "Expiry time of the CA certificate that signed this node's certificate, in Unix seconds.",
        () -> live.caExpiry().getEpochSecond());
    metrics.gauge(
        "revocations_next_update_seconds",
        "Time at which the next CRL update is due, in Unix seconds.",
        () -> {
          Instant due = live.crlNextUpdate();
          return due.equals(Instant.MAX) ? Double.NaN : (double) due.getEpochSecond();
        });
  }

  /** Reads and starts polling the TLS files; throws for any {@link TlsConfig#problems}. */
  static NodeTls start(TlsFiles files, String cluster, String node) throws IOException {
    List<String> problems = TlsConfig.problems(files, cluster, node, ValidityPolicy.WARN);
    if (!problems.isEmpty()) {
      throw new IOException(String.join("; ", problems));
    }
    NodeTls tls =
        new NodeTls(
            cluster,
            node,
            ReloadingTls.openForNode(
                files, TlsConfig.requireNodeName(cluster, node), ValidityPolicy.WARN));
    tls.live.logValidityChange();
    tls.runner.repeat("tls-reload", POLL_INTERVAL, POLL_INTERVAL, tls.live::reloadIfChanged);
    return tls;
  }

  /** Starts accepting the certificates of nodes whose names pass the test. */
  void setMembership(Predicate<String> membership) {
    isMember = membership;
  }

  // The node's own certificate is always accepted, even before it is a member: the
  // commands on its host use it.
  CertificateAuthenticator authenticator() {
    return new CertificateAuthenticator(
        live, cluster, name -> name.equals(node) || isMember.test(name));
  }

  ApiTls apiServerTls() {
    return new ApiTls(authenticator());
  }

  LeasequeryTlsOptions leasequeryTls(InetSocketAddress listen) {
    return new LeasequeryTlsOptions(listen, authenticator());
  }

  PeerTls peerTls() {
    return new MemberTls();
  }

  private final class MemberTls implements PeerTls {
    @Override
    public X509ExtendedKeyManager keyManager() {
      return live.keyManager();
    }

    @Override
    public X509ExtendedTrustManager trustManager(ExpectedMembers expected) {
      return live.trustManager(
          (certificate, endpoint) -> {
            certificate.checkValidity();
            String name = nodeName(certificate);
            Set<String> members = endpoint.isEmpty() ? Set.of() : expected.at(endpoint);
            if (!members.isEmpty() && !members.contains(name)) {
              throw new CertificateException(
                  String.format(
                      "the node at %s presented the certificate of %s (expected the"
                          + " certificate of %s, according to the member list)",
                      endpoint, name, String.join(" or ", members)));
            }
          },
          this::logRefusal);
    }

    @Override
    public Optional<String> revocationReason(SSLSession session) {
      return live.revocationReason(session);
    }

    @Override
    public void onRevocationsChanged(Runnable listener) {
      live.addRevocationListener(listener);
    }

    @Override
    public String nodeName(X509Certificate certificate) throws CertificateException {
      live.checkRevoked(certificate);
      CertificatePrincipal principal = TlsConfig.principal(certificate, cluster);
      if (principal.role() != Role.NODE) {
        throw new CertificateException(
            "the certificate of "
                + principal
                + " is not a node certificate of cluster "
                + cluster
                + " (expected one created by bindery cert node)");
      }
      return principal.name();
    }

    @Override
    public void logRefusal(String from, String reason) {
      TlsRefusals.log("raft", from.isEmpty() ? "unknown" : from, reason);
    }
  }

  HealthCheck healthCheck() {
    List<String> warnings = live.warnings();
    return warnings.isEmpty()
        ? HealthCheck.ok(
            CheckType.TLS,
            "the certificate is valid until %s, and the CA certificate until %s"
                .formatted(live.expiry(), live.caExpiry()))
        : HealthCheck.warning(CheckType.TLS, String.join("; ", warnings));
  }

  List<String> warnings() {
    return live.warnings();
  }

  @Override
  public void close() {
    runner.close();
  }
}
