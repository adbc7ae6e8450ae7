package bindery.deploy.fault;

import bindery.client.ChangeFollower;
import bindery.client.ChangeReceiver;
import bindery.client.ClientOptions;
import bindery.client.ExchangeObserver;
import bindery.client.FollowRefusedException;
import bindery.client.LeasequeryClient;
import bindery.client.QueryResult;
import bindery.client.RetryOptions;
import bindery.client.UnreachableException;
import bindery.deploy.testbed.network.SimulatedNetwork;
import bindery.deploy.testbed.process.FaultRunReport;
import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.HostPort;
import bindery.model.Ipv6Address;
import bindery.model.LeaseKey;
import bindery.model.RemoteId;
import bindery.wire.ClientData;
import bindery.wire.LeaseOption;
import bindery.wire.LeaseQuery;
import bindery.wire.QueryKey;
import bindery.wire.StatusCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Keeps a copy of one query's answer from one bulk answer and active leasequery, at whichever node
 * is up, and compares it with a fresh bulk answer. Thread-safe.
 */
final class QueryMirror implements Runnable, ChangeReceiver, AutoCloseable {
  private static final Duid REQUESTOR = Duid.parse("0003000102005e10000a");
  private static final ClientOptions OPTIONS =
      ClientOptions.DEFAULTS.withConnectTimeout(Duration.ofSeconds(2));
  private static final RetryOptions RETRIES =
      new RetryOptions(1, Duration.ofMillis(500), Duration.ofSeconds(2));
  private static final Duration CONVERGENCE_TIMEOUT = Duration.ofMinutes(4);
  private static final int MESSAGES_BETWEEN_PAUSES = 300;
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final LeaseQuery query;
  private final FaultRunReport report;
  private final List<HostPort> servers = new ArrayList<>();
  private final ChangeFollower follower;
  private final Map<LeaseKey, Duid> leases = Collections.synchronizedMap(new TreeMap<>());
  private boolean isLoaded;
  private long messages;

  private QueryMirror(LeaseQuery query, int firstHost, FaultRunReport report) {
    this.query = query;
    this.report = report;
    for (int host = firstHost;
        servers.size() < FaultCluster.HOSTS;
        host = FaultCluster.next(host)) {
      servers.add(new HostPort(SimulatedNetwork.address(host), FaultCluster.QUERY_PORT));
    }
    follower = new ChangeFollower(servers, OPTIONS, RETRIES, ExchangeObserver.NONE);
  }

  /** Returns a mirror for each query type, on the leases of the {@link RoamingFeeder}. */
  static List<QueryMirror> ofEachType(FaultRunReport report) {
    int place = RoamingFeeder.FIRST_PLACE;
    List<LeaseQuery> queries =
        List.of(
            LeaseQuery.byLink(1, REQUESTOR, Ipv6Address.of(GroupEncoding.linkAddress(place))),
            by(new QueryKey.ByRelayId(new Duid(Bytes.wrap(GroupEncoding.relayId(place))))),
            by(new QueryKey.ByRemoteId(new RemoteId(Bytes.wrap(GroupEncoding.remoteId(place, 0))))),
            by(new QueryKey.ByClientId(new Duid(Bytes.wrap(GroupEncoding.duid(place, 0, 0))))),
            by(new QueryKey.ByAddress(RoamingFeeder.prefix(0))));
    List<QueryMirror> mirrors = new ArrayList<>();
    for (LeaseQuery query : queries) {
      mirrors.add(new QueryMirror(query, 1 + mirrors.size() % FaultCluster.HOSTS, report));
    }
    return mirrors;
  }

  private static LeaseQuery by(QueryKey key) {
    return LeaseQuery.of(1, REQUESTOR, key);
  }

  @Override
  public void run() {
    try {
      follower.follow(query, this);
    } catch (FollowRefusedException e) {
      report.violation("mirror of " + query.words() + ": " + e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void begins(HostPort server) {
    if (isLoaded) {
      // A second bulk answer would hide whatever the active messages missed.
      report.violation(
          "mirror of " + query.words() + ": got DataMissing although the history is retained");
    }
    leases.clear();
  }

  @Override
  public void clientData(OptionalLong baseTime, ClientData data) {
    apply(data, leases);
    report.increment("mirror_messages");
    if (++messages % MESSAGES_BETWEEN_PAUSES == 0) {
      LockSupport.parkNanos(PAUSE_NANOS); // a slow reader
    }
  }

  private static void apply(ClientData data, Map<LeaseKey, Duid> leases) {
    for (LeaseOption lease : data.leases()) {
      if (lease.validLifetime() > 0) {
        leases.put(lease.key(), data.client());
      } else {
        leases.remove(lease.key(), data.client());
      }
    }
  }

  @Override
  public void complete() {
    isLoaded = true;
  }

  @Override
  public void follows(HostPort server) {
    report.increment("mirror_subscriptions");
  }

  @Override
  public void interrupted(String reason, Duration wait) {}

  /**
   * Reports a violation unless the mirror soon equals a bulk answer. The feed must have stopped.
   */
  void compare() throws Exception {
    Set<String> difference = new TreeSet<>();
    if (!report.await(
        "mirror of " + query.words(), CONVERGENCE_TIMEOUT, () -> isEqual(difference))) {
      report.violation("mirror of " + query.words() + " differs in " + difference);
    }
  }

  private boolean isEqual(Set<String> difference) {
    difference.clear();
    Map<LeaseKey, Duid> fresh = new TreeMap<>();
    try (LeasequeryClient client =
        LeasequeryClient.connect(servers, OPTIONS, ExchangeObserver.NONE)) {
      QueryResult result = client.ask(query, (sent, baseTime, data) -> apply(data, fresh));
      // An address that no link or lease contains is NotConfigured, not an empty answer.
      boolean isUnknownAddress = result.status().code().equals(StatusCode.NOT_CONFIGURED);
      if (!isUnknownAddress && (!result.status().isSuccess() || !result.reason().isEmpty())) {
        difference.add("no bulk answer: " + result);
        return false;
      }
    } catch (UnreachableException e) {
      difference.add("no bulk answer: " + e.getMessage());
      return false;
    }
    synchronized (leases) {
      Set<LeaseKey> all = new HashSet<>(leases.keySet());
      all.addAll(fresh.keySet());
      all.stream()
          .filter(lease -> !Objects.equals(leases.get(lease), fresh.get(lease)))
          .forEach(lease -> difference.add(lease + " of " + leases.get(lease)));
    }
    return difference.isEmpty();
  }

  @Override
  public void close() {
    follower.close();
  }
}
