package bindery.leasequery;

import bindery.base.LocalUsers;
import bindery.leasequery.active.ActiveQueryOptions;
import bindery.leasequery.admission.LeasequeryLimits;
import bindery.leasequery.admission.RequestorRule;
import bindery.leasequery.tcp.LeasequeryTlsOptions;
import bindery.leasequery.udp.UdpOptions;
import bindery.query.QueryScope;
import bindery.query.ReadMode;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Holds the configuration of the leasequery server.
 *
 * @param listen at least one address. The standard port is 547 (S-01, S-02); 0 picks a free one
 * @param readMode how queries are handled without a quorum
 * @param barrierTimeout how long a query waits for a quorum, or for the re-homing of its link; at
 *     least 10 ms
 * @param scanThreads threads that read the store for answers, 1..256
 * @param requestors the access list; empty allows loopback only (S-04)
 * @param proxies the addresses or prefixes of the peers that send a PROXY header
 * @param sensitiveOptions option codes that are never returned, even if requested (S-53)
 * @param udp empty if UDP is not offered
 * @param tls empty if TLS is not offered
 * @param localUsers who on this host may query without TLS
 */
public record LeasequeryOptions(
    List<InetSocketAddress> listen,
    ReadMode readMode,
    Duration barrierTimeout,
    LeasequeryLimits limits,
    int scanThreads,
    List<RequestorRule> requestors,
    List<String> proxies,
    Set<Integer> sensitiveOptions,
    Optional<UdpOptions> udp,
    Optional<LeasequeryTlsOptions> tls,
    ActiveQueryOptions active,
    LocalUsers localUsers) {
  public LeasequeryOptions {
    listen = List.copyOf(listen);
    requestors = List.copyOf(requestors);
    proxies = List.copyOf(proxies);
    sensitiveOptions = Set.copyOf(sensitiveOptions);
    if (listen.isEmpty()) {
      throw new IllegalArgumentException("no address to listen on (expected at least one)");
    }
    if (active.allowsStartTls() && tls.isEmpty()) {
      throw new IllegalArgumentException(
          "STARTTLS is enabled, but TLS is not configured (expected leasequery.tls-listen to be set"
              + " too)");
    }
    LeasequeryLimits.checkTimeout("barrier-timeout", barrierTimeout);
    LeasequeryLimits.checkRange("scan-threads", scanThreads, 1, 256);
    for (int code : sensitiveOptions) {
      LeasequeryLimits.checkRange("sensitive option code", code, 0, 65_535);
      QueryScope.checkHidden(code);
    }
  }

  /** Returns true if any port listens on an address other than loopback. */
  boolean listensBeyondLoopback() {
    return Stream.of(
            listen.stream(),
            udp.map(UdpOptions::listen).stream(),
            tls.map(LeasequeryTlsOptions::listen).stream())
        .flatMap(addresses -> addresses)
        .anyMatch(address -> !address.getAddress().isLoopbackAddress());
  }

  /** Returns the most memory, in bytes, that all answers together can use. */
  public long answerBytesMax() {
    long answers = (long) limits.maxConnections() * limits.maxQueriesPerConnection();
    long pages = answers * LeasequeryLimits.PAGES_PER_ANSWER + active.maxSubscriptions();
    return (pages + scanThreads) * limits.pageBytes();
  }
}
