package bindery.kea.check;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.URI;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Compares the TLS settings of one HA relationship with the feeder's, in both directions. It opens
 * no connection, so it also works before Kea has loaded its file. Each problem includes its remedy.
 */
final class HaTlsChecks {
  private static final String TRUST_ANCHOR = "trust-anchor";
  private static final String CERT_FILE = "cert-file";
  private static final int HTTP_PORT = 80;
  private static final int HTTPS_PORT = 443;

  private final JsonNode relationship;
  private final FeederTlsFiles feeder;

  HaTlsChecks(JsonNode relationship, FeederTlsFiles feeder) {
    this.relationship = relationship;
    this.feeder = feeder;
  }

  /**
   * Returns why Kea cannot send updates to the feeder. A peer at an address where the feeder does
   * not listen, such as a proxy, is skipped. If several peers can be the feeder, one without a
   * problem is enough.
   */
  Optional<String> checkUpdates(List<JsonNode> peers, InetSocketAddress listenAddress) {
    Optional<String> problem = Optional.empty();
    for (JsonNode peer : peers) {
      if (isAt(peer, address -> reaches(address, listenAddress))) {
        problem = checkUpdates(peer);
        if (problem.isEmpty()) {
          break;
        }
      }
    }
    return problem;
  }

  private Optional<String> checkUpdates(JsonNode peer) {
    if (!usesTls(peer)) {
      return feeder.certificate().isEmpty()
          ? Optional.empty()
          : Optional.of(
              "Kea connects without TLS, but the feeder has --kea-certificate"
                  + " (set trust-anchor, cert-file and key-file for the feeder's peer)");
    }
    if (feeder.certificate().isEmpty()) {
      return Optional.of(
          "Kea connects with TLS, but the feeder listens without it"
              + " (set --kea-certificate and --kea-key)");
    }
    if (CertificateList.read(feeder.clientCa()).rejects(chainOf(peer))) {
      return Optional.of(describeUntrusted(peer, "--client-authority"));
    }
    return checkFeederCertificate(peer);
  }

  /**
   * Returns why the feeder cannot read leases at this URL. A URL that is not in {@code peers}, such
   * as a proxy's, has no problem. May block to resolve a host name.
   *
   * @param hasListener false if a control agent, with its own TLS settings, answers for this server
   */
  Optional<String> checkReads(URI url, boolean hasListener) {
    for (JsonNode peer : relationship.path("peers")) {
      boolean isThisServer = peer.path("name").equals(relationship.path("this-server-name"));
      if ((hasListener || !isThisServer) && isAt(peer, address -> address.equals(addressOf(url)))) {
        if (usesTls(peer) != isHttps(url)) {
          return Optional.of(
              usesTls(peer)
                  ? "Kea uses TLS at " + url + " (write https in --kea)"
                  : "Kea uses no TLS at " + url + " (write http in --kea)");
        }
        // A partner's certificate is in its own configuration, which its own feeder checks.
        return isThisServer && usesTls(peer) ? checkListener(peer, url) : Optional.empty();
      }
    }
    return Optional.empty();
  }

  private Optional<String> checkListener(JsonNode server, URI url) {
    CertificateList trusted =
        feeder.keaCa().isPresent()
            ? CertificateList.read(feeder.keaCa())
            : CertificateList.ofJdkTrustStore();
    if (trusted.rejects(chainOf(server))) {
      return Optional.of(describeUntrusted(server, "--kea-authority"));
    }
    if (read(server, CERT_FILE).lacksAddress(url.getHost())) {
      return Optional.of(
          "Kea's TLS certificate %s does not name %s (use a host name of the certificate in --kea)"
              .formatted(setting(server, CERT_FILE), url.getHost()));
    }
    if (!relationship.path("require-client-certs").asBoolean(true)) {
      return Optional.empty();
    }
    return feeder.certificate().isEmpty()
        ? Optional.of("Kea requires a TLS client certificate (set --kea-certificate and --kea-key)")
        : checkFeederCertificate(server);
  }

  private Optional<String> checkFeederCertificate(JsonNode peer) {
    return read(peer, TRUST_ANCHOR).rejects(CertificateList.read(feeder.certificate()))
        ? Optional.of(
            "Kea does not trust the feeder's TLS certificate (set --kea-certificate to one from the CA in %s)"
                .formatted(setting(peer, TRUST_ANCHOR)))
        : Optional.empty();
  }

  private String describeUntrusted(JsonNode peer, String option) {
    return "the feeder does not trust Kea's TLS certificate %s (set %s to its CA)"
        .formatted(setting(peer, CERT_FILE), option);
  }

  // Kea uses TLS whenever a peer has the files, even if its URL says http.
  private boolean usesTls(JsonNode peer) {
    return !setting(peer, TRUST_ANCHOR).isEmpty();
  }

  // A peer inherits each setting from the relationship, and an empty string turns it off.
  private String setting(JsonNode peer, String name) {
    return (peer.has(name) ? peer : relationship).path(name).asText();
  }

  // OpenSSL completes the chain with intermediate CAs from the trust anchor.
  private CertificateList chainOf(JsonNode peer) {
    return read(peer, CERT_FILE).plus(read(peer, TRUST_ANCHOR));
  }

  private CertificateList read(JsonNode peer, String name) {
    try {
      // A relative path depends on Kea's working directory.
      return CertificateList.read(
          Optional.of(Path.of(setting(peer, name))).filter(Path::isAbsolute));
    } catch (InvalidPathException e) {
      return CertificateList.read(Optional.empty());
    }
  }

  // A wildcard stands for the addresses of this host only.
  private static boolean reaches(InetSocketAddress target, InetSocketAddress listenAddress) {
    if (target.isUnresolved()
        || listenAddress.isUnresolved()
        || !listenAddress.getAddress().isAnyLocalAddress()) {
      return target.equals(listenAddress);
    }
    return target.getPort() == listenAddress.getPort() && isOnThisHost(target.getAddress());
  }

  private static boolean isOnThisHost(InetAddress address) {
    try {
      return address.isLoopbackAddress()
          || address.isAnyLocalAddress()
          || NetworkInterface.getByInetAddress(address) != null;
    } catch (SocketException e) {
      return false; // The check fails only for a known mismatch.
    }
  }

  private static boolean isAt(JsonNode peer, Predicate<InetSocketAddress> isWanted) {
    try {
      return isWanted.test(addressOf(URI.create(peer.path("url").asText())));
    } catch (IllegalArgumentException e) {
      return false; // Kea does not start with this peer
    }
  }

  private static InetSocketAddress addressOf(URI url) {
    int defaultPort = isHttps(url) ? HTTPS_PORT : HTTP_PORT;
    return new InetSocketAddress(url.getHost(), url.getPort() < 0 ? defaultPort : url.getPort());
  }

  private static boolean isHttps(URI url) {
    return "https".equals(url.getScheme());
  }
}
