package bindery.node;

import bindery.admin.HealthCheck;
import bindery.admin.HealthCheck.Subject;
import bindery.api.ApiSecurity;
import bindery.grpc.ApiTls;
import bindery.leasequery.SecureListen;
import bindery.metric.ReadMetrics;
import bindery.model.DaemonThreads;
import bindery.raft.PeerTls;
import bindery.tls.Authenticator;
import bindery.tls.Holder;
import bindery.tls.LiveTls;
import bindery.tls.RefusalLog;
import bindery.tls.Role;
import bindery.tls.TlsFiles;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * A node's part in TLS: its own certificate, which must name it, read again every two seconds if it
 * has changed. Any thread.
 */
final class NodeTls implements AutoCloseable {
  private static final Duration LOOK_EVERY = Duration.ofSeconds(2);

  private final String cluster;
  private final String node;
  private final LiveTls live;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(new DaemonThreads("tls-watch"));
  private volatile Predicate<String> isMember = name -> false;

  private NodeTls(String cluster, String node, LiveTls live) {
    this.cluster = cluster;
    this.node = node;
    this.live = live;
  }

  /** Registers when the certificate in force ends, and its authority. */
  void register(PrometheusRegistry registry) {
    ReadMetrics own = new ReadMetrics(registry, "bindery_tls_");
    own.gauge(
        "certificate_end_seconds",
        "When this node's certificate ends, in seconds since 1970.",
        () -> live.until().getEpochSecond());
    own.gauge(
        "authority_end_seconds",
        "When the authority ends that vouches for it, in seconds since 1970.",
        () -> live.authorityUntil().getEpochSecond());
    if (live.files().crl().isPresent()) {
      own.gauge(
          "revocations_next_update_seconds",
          "When a newer list of revoked certificates was to follow, in seconds since 1970.",
          () -> live.revocationsUntil().getEpochSecond());
    }
  }

  /**
   * Reads the files and begins to look after them.
   *
   * @throws IOException as of {@link TlsConfig#problems}
   */
  static NodeTls start(TlsFiles files, String cluster, String node) throws IOException {
    List<String> problems = TlsConfig.problems(files, cluster, node);
    if (!problems.isEmpty()) {
      throw new IOException(String.join("; ", problems));
    }
    NodeTls tls = new NodeTls(cluster, node, LiveTls.open(files, TlsConfig.named(cluster, node)));
    var unused =
        tls.thread.scheduleWithFixedDelay(
            tls.live::look, LOOK_EVERY.toMillis(), LOOK_EVERY.toMillis(), TimeUnit.MILLISECONDS);
    return tls;
  }

  /**
   * From now on the certificates of nodes are taken that are members.
   *
   * @param known whether a node of that name is one
   */
  void admit(Predicate<String> known) {
    isMember = known;
  }

  // Whoever has this node's own key has this node. Its endpoint for Kea comes by it, and commands
  // on
  // its host do, also before it is a member.
  private Authenticator callers() {
    return new Authenticator(live, cluster, name -> name.equals(node) || isMember.test(name));
  }

  /** What the API takes. */
  ApiTls api() {
    return new ApiTls(callers());
  }

  /** To this node's own API, which is known by its name, whatever its address. */
  ApiSecurity ownApi() {
    return ApiSecurity.of(live, TlsConfig.named(cluster, node));
  }

  /** Leasequery over TLS at that address. */
  SecureListen leasequery(InetSocketAddress listen) {
    return new SecureListen(listen, callers());
  }

  /** What the other members are shown, and how they are known. */
  PeerTls peers() {
    return new OfMembers();
  }

  private final class OfMembers implements PeerTls {
    private final RefusalLog refusals = new RefusalLog("raft");

    @Override
    public X509ExtendedKeyManager keys() {
      return live.keys();
    }

    @Override
    public X509ExtendedTrustManager trust(Expected expected) {
      return live.trust(
          (certificate, end) -> {
            certificate.checkValidity();
            String name = nodeIn(certificate);
            Set<String> members = end.isEmpty() ? Set.of() : expected.at(end);
            if (!members.isEmpty() && !members.contains(name)) {
              throw new CertificateException(
                  "at "
                      + end
                      + " answers the node with the certificate of "
                      + name
                      + " (expected that of "
                      + String.join(" or ", members)
                      + ", by the members of this cluster)");
            }
          },
          this::refused);
    }

    @Override
    public Optional<String> revoked(SSLSession session) {
      return live.revoked(session);
    }

    @Override
    public void whenRevocationsChange(Runnable look) {
      live.whenRevocationsChange(look);
    }

    @Override
    public String nodeIn(X509Certificate certificate) throws CertificateException {
      live.checkRevoked(certificate);
      Holder holder = TlsConfig.holder(certificate, cluster);
      if (holder.role() != Role.NODE) {
        throw new CertificateException(
            holder + " is no node of cluster " + cluster + " (expected the certificate of one)");
      }
      return holder.name();
    }

    @Override
    public void refused(String from, String reason) {
      refusals.write(from.isEmpty() ? "a caller" : from, reason);
    }
  }

  /** How its certificate, its authority and their files are. */
  HealthCheck check() {
    List<String> warnings = live.warnings();
    return warnings.isEmpty()
        ? HealthCheck.ok(
            Subject.TLS,
            "the certificate is valid until "
                + live.until()
                + ", its authority until "
                + live.authorityUntil())
        : HealthCheck.warning(Subject.TLS, String.join("; ", warnings));
  }

  /** What to warn of now, a sentence each. */
  List<String> warnings() {
    return live.warnings();
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
