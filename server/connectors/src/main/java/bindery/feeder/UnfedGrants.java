package bindery.feeder;

import bindery.v1.Exchange;
import bindery.v1.LeaseUpdate;
import bindery.v1.SessionGrants;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Compares the grants of a waiting feeder's server with those that the other feeder has sent, to
 * find out which of the two servers serves the clients.
 *
 * <p>It compares CLTs, in seconds since 1970. So a lease that the other feeder has sent never
 * counts in a copy of its file, whatever the copy's clock says. An instance serves one wait, and
 * remembers at most twice {@value #CLIENTS_MIN} clients. Thread-safe.
 */
public final class UnfedGrants {
  /** More clients than an operator uses to test a copy of a server. */
  static final int CLIENTS_MIN = 10;

  // Grants after which the other server keeps serving for this long were a test, or its own.
  private static final long FORGET_SECONDS = 300;
  private static final long NONE = Long.MAX_VALUE;

  // The clients with the latest grants, and the CLTs of these.
  @GuardedBy("this") private final Map<ByteString, Long> latest = new HashMap<>();

  @GuardedBy("this") private final Set<ByteString> liveClients = new HashSet<>();

  @GuardedBy("this") private long firstLive = NONE;

  @GuardedBy("this") private long lastLive;

  @GuardedBy("this") private long firstStored = NONE;

  @GuardedBy("this") private boolean isFileCopied;

  // When this server reached CLIENTS_MIN clients during the wait.
  @GuardedBy("this") private long servingSince = NONE;

  @GuardedBy("this") private long otherNewest;

  @GuardedBy("this") private long otherObservedSince = NONE;

  @GuardedBy("this") private boolean haveBothServed;

  @GuardedBy("this") private long servedTogetherSince = NONE;

  UnfedGrants() {}

  /** Notes an exchange that the server has just made. Only grants and renewals count. */
  public synchronized void addLive(Exchange exchange) {
    if (isGrant(exchange)) {
      remember(exchange);
      firstLive = Math.min(firstLive, exchange.getCltt());
      lastLive = Math.max(lastLive, exchange.getCltt());
      if (liveClients.size() < CLIENTS_MIN
          && liveClients.add(exchange.getClient())
          && liveClients.size() == CLIENTS_MIN) {
        servingSince = exchange.getCltt();
      }
    }
  }

  /** Notes an exchange from the server's file, which may have been copied from the other server. */
  public synchronized void addStored(Exchange exchange) {
    if (isGrant(exchange) && exchange.getCltt() > otherLastGrant()) {
      remember(exchange);
      firstStored = Math.min(firstStored, exchange.getCltt());
    }
  }

  /**
   * Notes that the file has changed in a way that its server would not change it. While the other
   * feeder is down, a copy can have later grants, so only a live grant then shows a running server.
   */
  public synchronized void onFileCopied() {
    isFileCopied = true;
  }

  private static boolean isGrant(Exchange exchange) {
    return exchange.getLeasesList().stream()
        .anyMatch(lease -> lease.getOperation() == LeaseUpdate.Operation.PUT);
  }

  @GuardedBy("this") private void remember(Exchange grant) {
    latest.merge(grant.getClient(), grant.getCltt(), Math::max);
    if (latest.size() > CLIENTS_MIN) {
      latest.remove(Collections.min(latest.entrySet(), Map.Entry.comparingByValue()).getKey());
    }
  }

  synchronized void onOtherGrants(SessionGrants other) {
    // Both conditions are needed: its clock may be ahead, and its feeder may have a backlog.
    haveBothServed |= other.getNewestCltt() > otherNewest && other.getNewestCltt() > servingSince;
    otherNewest = Math.max(otherNewest, other.getNewestCltt());
    otherObservedSince = Math.min(otherObservedSince, other.getObservedSince());
    if (haveBothServed) {
      servedTogetherSince = Math.min(servedTogetherSince, firstLive);
    }
    if (otherNewest - FORGET_SECONDS > firstLive) {
      firstLive = lastLive > otherNewest - FORGET_SECONDS ? otherNewest - FORGET_SECONDS : NONE;
    }
    if (otherNewest - FORGET_SECONDS > lastLive) {
      liveClients.clear();
    }
  }

  /** Returns the latest time at which the other server may have made a grant; NONE if unknown. */
  @GuardedBy("this") private long otherLastGrant() {
    return Math.max(otherNewest, otherObservedSince);
  }

  /** Returns whether the other feeder's grants are known, which {@link #addStored} needs. */
  public synchronized boolean knowsOtherGrants() {
    return otherObservedSince != NONE;
  }

  /**
   * Returns whether this server has served {@value #CLIENTS_MIN} clients since the other's last
   * grant, and the two have not both served during the wait.
   */
  synchronized boolean servesAlone() {
    return !haveBothServed
        && (!isFileCopied || lastLive > otherLastGrant())
        && latest.size() == CLIENTS_MIN
        && Collections.min(latest.values()) > otherLastGrant();
  }

  synchronized boolean haveBothServed() {
    return haveBothServed;
  }

  /** Forgets that both servers have served, because an operator has chosen this one. */
  synchronized void onReload() {
    haveBothServed = false;
    liveClients.clear();
    servingSince = NONE;
  }

  /** Returns since when both servers have served, even if an operator has reloaded since. */
  synchronized OptionalLong servedTogetherSince() {
    return servedTogetherSince == NONE
        ? OptionalLong.empty()
        : OptionalLong.of(servedTogetherSince);
  }

  /** Returns whether the wait has left no grant to report. */
  public synchronized boolean isEmpty() {
    return first().isEmpty() && servedTogetherSince == NONE;
  }

  /**
   * Returns the time of the first grant that the other feeder may not have sent. It is at most five
   * minutes before that feeder's last grant, because reporting it makes all later history unknown.
   */
  synchronized OptionalLong first() {
    long other = otherLastGrant();
    boolean hasLaterGrant = latest.values().stream().anyMatch(cltt -> cltt > other);
    long first = Math.min(firstLive, hasLaterGrant ? Math.max(firstStored, other + 1) : NONE);
    return first == NONE ? OptionalLong.empty() : OptionalLong.of(first);
  }
}
