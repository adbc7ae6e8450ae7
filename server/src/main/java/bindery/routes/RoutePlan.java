package bindery.routes;

import bindery.model.DhcpTime;
import bindery.model.Ipv6Prefix;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.function.Predicate;

/**
 * Compares the routes that the kernel should have with those that it has, and yields the changes.
 *
 * <ul>
 *   <li>A route stays until its lease ends, even if no server answers.
 *   <li>Routes from an earlier run are adopted, and removed once complete answers lack them.
 *   <li>If answers lack too many routes, those stay until their leases expire.
 *   <li>No route is set beside a foreign route for the same prefix in the same table.
 * </ul>
 *
 * <p>Any thread. Times are seconds of the clock that it is created with.
 */
final class RoutePlan {
  /** As many routes may always go unasked. */
  static final int UNASKED = 20;

  /** The most prefixes with a foreign route that are named. */
  static final int NAMED_MAX = 10;

  /** Of a route that does not end. */
  private static final int NEVER = Integer.MAX_VALUE;

  /** Ends as far apart count as one: servers tell whole seconds, counted from when they answer. */
  private static final int SLACK = 3;

  // Beyond it Linux tells a route's end no further off than this: 2^31 hundredths of a second.
  private static final int TOLD_MAX = 21_474_000;

  // What is known of a row.
  private static final int CLAIMED = 1; // a server reports the prefix
  private static final int ENDED = 2;
  private static final int SET = 4; // the kernel has it
  private static final int STALE = 8; // but with another next hop, interface or end
  private static final int TAKEN = 16; // somebody else has a route for the prefix
  private static final int REFUSED = 32; // by the kernel, since its routes were read last
  private static final int ADOPTED = 64; // its next hop comes from an earlier run

  private final int protocol;
  private final int most;
  private final int removeLimitPermille;
  private final Predicate<Route> isManaged;
  private final IntSupplier seconds;

  @GuardedBy("this") private final RouteTable table = new RouteTable();

  // Routes of this program that are in the wrong routing table.
  @GuardedBy("this") private final Deque<Route> misplaced = new ArrayDeque<>();

  @GuardedBy("this") private final Map<Ipv6Prefix, String> taken = new LinkedHashMap<>();

  @GuardedBy("this") private int takenCount;

  @GuardedBy("this") private OtherRoutes others = new OtherRoutes();

  @GuardedBy("this") private OtherRoutes othersRead = others;

  @GuardedBy("this") private boolean isDoubtful;

  @GuardedBy("this") private int heldBack;

  @GuardedBy("this") private long added;

  @GuardedBy("this") private long replaced;

  @GuardedBy("this") private long removed;

  @GuardedBy("this") private long refused;

  /**
   * What there is, for metrics and the log.
   *
   * @param routes that the kernel has, as far as is known
   * @param wanted that it should have
   * @param taken prefixes for which somebody else has a route that leads elsewhere
   * @param failing routes that are missing because the kernel refused them
   * @param heldBack routes that the last whole answer did not have, and that stay since they are
   *     too many
   * @param added routes set so far
   * @param replaced routes that were led elsewhere or given another end so far
   * @param removed routes removed so far
   * @param refused changes that the kernel refused so far
   */
  record Figures(
      int routes,
      int wanted,
      int taken,
      int failing,
      int heldBack,
      long added,
      long replaced,
      long removed,
      long refused) {}

  /**
   * An empty one.
   *
   * @param protocol the number of this program's routes
   * @param most routes that are kept; further prefixes are left out
   * @param removeLimitPermille the part of all routes that a whole answer may end
   * @param isManaged whether a kernel route is in a table that this program manages
   * @param seconds a clock that no one sets, from 0 on
   */
  RoutePlan(
      int protocol,
      int most,
      int removeLimitPermille,
      Predicate<Route> isManaged,
      IntSupplier seconds) {
    this.isManaged = isManaged;
    this.protocol = protocol;
    this.most = most;
    this.removeLimitPermille = removeLimitPermille;
    this.seconds = seconds;
  }

  private int end(long lifetime) {
    return lifetime >= DhcpTime.INFINITY
        ? NEVER
        : (int) Math.min(seconds.getAsInt() + lifetime, NEVER - 1);
  }

  /** Returns the maximum number of routes. */
  int capacity() {
    return most;
  }

  /** Adds or updates a route; returns false if there is no room for it. */
  synchronized boolean route(Route route, long validLifetime) {
    int row = table.find(route.prefix());
    if (row < 0) {
      if (table.size() >= most) {
        return false;
      }
      row = table.add(route.prefix());
      table.lead(row, route);
      table.setEnd(row, end(validLifetime));
      checkForeign(row, route);
    } else if (!table.leadsAs(row, route)) {
      if (table.table(row) != route.table()) {
        if (table.is(row, SET)) {
          misplaced.add(table.route(row));
        }
        table.unmark(row, SET | TAKEN);
        checkForeign(row, route);
      }
      table.lead(row, route);
      table.mark(row, STALE);
      table.unmark(row, REFUSED);
    }
    table.unmark(row, ADOPTED);
    claim(row, validLifetime);
    return true;
  }

  @GuardedBy("this") private void checkForeign(int row, Route route) {
    if (others.has(route)) {
      table.mark(row, TAKEN);
      isDoubtful = true;
    }
  }

  @GuardedBy("this") private void claim(int row, long validLifetime) {
    int end = end(validLifetime);
    if (Math.abs((long) end - table.end(row)) > SLACK) {
      table.setEnd(row, end);
      table.mark(row, STALE);
    }
    table.unmark(row, ENDED);
    table.mark(row, CLAIMED);
  }

  /**
   * Keeps the route from an earlier run for a prefix whose next hop the server does not know, and
   * returns whether there is one. The next hop must be link-local: a leased address may belong to
   * another client by now.
   */
  synchronized boolean keepAdopted(Ipv6Prefix prefix, long validLifetime) {
    int row = table.find(prefix);
    if (row < 0
        || !table.is(row, ADOPTED)
        || table.is(row, ENDED)
        || !RouteRules.isLinkLocal(table.route(row).nextHop())) {
      return false;
    }
    claim(row, validLifetime);
    return true;
  }

  /** Notes that a prefix went to another client, so its route from an earlier run is wrong. */
  synchronized void distrust(Ipv6Prefix prefix) {
    int row = table.find(prefix);
    if (row >= 0) {
      table.unmark(row, ADOPTED);
    }
  }

  /** Removes the route of a prefix, and returns whether there is one. */
  @CanIgnoreReturnValue
  synchronized boolean ended(Ipv6Prefix prefix) {
    int row = table.find(prefix);
    if (row >= 0) {
      table.mark(row, ENDED);
    }
    return row >= 0;
  }

  /** Notes that a complete answer lacks a prefix; {@link #complete} decides about its route. */
  synchronized void missing(Ipv6Prefix prefix) {
    int row = table.find(prefix);
    if (row >= 0) {
      table.unmark(row, CLAIMED);
    }
  }

  /**
   * Removes the routes that complete answers lack, unless they are too many.
   *
   * @param isCovered whether the answers cover all clients behind an interface
   * @return how many routes are held back; 0 if none is
   */
  synchronized int complete(Predicate<String> isCovered) {
    int now = seconds.getAsInt();
    long live = 0;
    int missing = 0;
    for (int row = table.next(-1); row >= 0; row = table.next(row)) {
      if (!table.is(row, ENDED) && table.end(row) > now) {
        live++;
        missing += isMissing(row, isCovered) ? 1 : 0;
      }
    }
    boolean isTooMuch = missing > UNASKED && missing * 1_000L > live * removeLimitPermille;
    heldBack = isTooMuch ? missing : 0;
    for (int row = isTooMuch ? -1 : table.next(-1); row >= 0; row = table.next(row)) {
      if (isMissing(row, isCovered)) {
        table.mark(row, ENDED);
      }
    }
    return heldBack;
  }

  @GuardedBy("this") private boolean isMissing(int row, Predicate<String> isCovered) {
    return !table.is(row, CLAIMED)
        && (!table.is(row, ADOPTED) || isCovered.test(table.device(row)));
  }

  /** Whether somebody else's route was met that has to be read once more, to tell of it. */
  synchronized boolean isDoubtful() {
    return isDoubtful;
  }

  /** The kernel's routes are read from now on: each is given to {@link #held}. */
  synchronized void beginReading() {
    isDoubtful = false;
    othersRead = new OtherRoutes();
    table.unmarkAll(SET | STALE | TAKEN | REFUSED);
    misplaced.clear();
    taken.clear();
    takenCount = 0;
  }

  /** The kernel has that route. */
  synchronized void held(HeldRoute held) {
    Route route = held.route();
    int row = route.prefix().length() == 0 ? -1 : table.find(route.prefix());
    if (held.protocol() != protocol || held.metric() != RouteChange.METRIC) {
      othersRead.add(route);
      if (row >= 0 && table.table(row) == route.table()) {
        table.mark(row, TAKEN);
        if (!table.leadsAs(row, route)) {
          takenCount++;
          if (taken.size() < NAMED_MAX) {
            taken.put(route.prefix(), held.isPlain() ? "via " + route.nextHop() : "elsewhere");
          }
        }
      }
      return;
    }
    if (row >= 0 && table.table(row) != route.table()) {
      if (isManaged.test(route)) {
        misplaced.add(route);
      }
      return;
    }
    int end = held.expires() == HeldRoute.NEVER ? NEVER : end(Math.max(0, held.expires()));
    if (row < 0) {
      if (route.prefix().length() == 0 || table.size() >= most || !isManaged.test(route)) {
        return;
      }
      row = table.add(route.prefix());
      table.lead(row, route);
      table.setEnd(row, end);
      table.mark(row, ADOPTED);
    } else if (!table.leadsAs(row, route) || isElsewhen(end, table.end(row))) {
      table.mark(row, STALE);
    }
    table.mark(row, SET);
  }

  /** All were read. */
  synchronized void endReading() {
    othersRead.sort();
    others = othersRead;
  }

  private boolean isElsewhen(int held, int wanted) {
    if (held == NEVER || wanted == NEVER) {
      return held != wanted;
    }
    int now = seconds.getAsInt();
    return Math.abs(Math.min(held - now, TOLD_MAX) - Math.min(wanted - now, TOLD_MAX)) > SLACK;
  }

  /**
   * Takes what is to be changed. It counts as done from then on, unless {@link #refuse} says
   * otherwise.
   *
   * @param count at most so many; empty once nothing is left
   */
  synchronized List<RouteChange> take(int count) {
    int now = seconds.getAsInt();
    List<RouteChange> changes = new ArrayList<>();
    while (changes.size() < count && !misplaced.isEmpty()) {
      changes.add(new RouteChange(RouteChange.Kind.REMOVE, misplaced.remove(), 0));
      removed++;
    }
    for (int row = table.next(-1); row >= 0 && changes.size() < count; row = table.next(row)) {
      if (table.is(row, ENDED) || table.end(row) <= now) {
        if (table.is(row, SET)) {
          changes.add(new RouteChange(RouteChange.Kind.REMOVE, table.route(row), 0));
          removed++;
        }
        table.remove(row);
      } else if (table.is(row, SET) ? table.is(row, STALE) : !table.is(row, TAKEN | REFUSED)) {
        changes.add(change(row, now));
        table.mark(row, SET);
        table.unmark(row, STALE);
      }
    }
    return changes;
  }

  @GuardedBy("this") private RouteChange change(int row, int now) {
    boolean isSet = table.is(row, SET);
    if (isSet) {
      replaced++;
    } else {
      added++;
    }
    return new RouteChange(
        isSet ? RouteChange.Kind.REPLACE : RouteChange.Kind.ADD,
        table.route(row),
        table.end(row) == NEVER ? HeldRoute.NEVER : table.end(row) - now);
  }

  /**
   * The kernel refused what was taken for that prefix. It is tried again once the kernel's routes
   * were read, which then say what is in the way.
   */
  synchronized void refuse(Ipv6Prefix prefix) {
    refused++;
    int row = table.find(prefix);
    if (row >= 0) {
      table.unmark(row, SET);
      table.mark(row, REFUSED);
    }
  }

  /** Prefixes that somebody else has a route for, each with where it leads; the first of them. */
  synchronized List<String> taken() {
    return taken.entrySet().stream().map(entry -> entry.getKey() + " " + entry.getValue()).toList();
  }

  /** How many changes were taken so far. */
  synchronized long changes() {
    return added + replaced + removed;
  }

  /** What there is now. */
  synchronized Figures figures() {
    int set = 0;
    int failing = 0;
    for (int row = table.next(-1); row >= 0; row = table.next(row)) {
      set += table.is(row, SET) ? 1 : 0;
      failing += table.is(row, REFUSED) ? 1 : 0;
    }
    return new Figures(
        set, table.size(), takenCount, failing, heldBack, added, replaced, removed, refused);
  }
}
