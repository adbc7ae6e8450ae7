package bindery.routes;

import bindery.model.DhcpTime;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.routes.kernel.CompactRouteMap;
import bindery.routes.kernel.KernelRoute;
import bindery.routes.kernel.Route;
import bindery.routes.kernel.RouteChange;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.function.Predicate;

/**
 * Compares the routes that the kernel should have with those that it has, and yields the changes.
 *
 * <ul>
 *   <li>A route stays until its lease ends, even if no server answers.
 *   <li>Routes from an earlier run are adopted, and removed once complete answers lack them.
 *   <li>If answers lack too many routes, those stay until their leases expire, except inside a
 *       reported prefix.
 *   <li>Neither a refusal nor a listing proves that a route is absent. So the end of a lease
 *       removes every route that the kernel was ever sent, or was seen to have.
 *   <li>No route is installed beside a foreign route for the same prefix in the same table.
 *   <li>The routes to addresses of {@link AddressRouting#SEPARATE} have their own route limit and
 *       remove limit, so they never decide about the route to a prefix.
 * </ul>
 *
 * <p>Thread-safe. Times are seconds on the clock given to the constructor.
 */
public final class RoutePlan {
  /** This many routes may always be removed, regardless of the remove limit. */
  static final int REMOVALS_ALWAYS_ALLOWED = 20;

  /** The maximum number of conflicting prefixes that are reported individually. */
  static final int REPORTED_MAX = 10;

  /** The expiry of a permanent route. */
  private static final int NEVER = Integer.MAX_VALUE;

  /**
   * Expiries this close count as equal: servers report whole seconds from the time of the answer.
   */
  private static final int SLACK_SECONDS = 3;

  // Linux caps the expiry that it reports at 2^31 hundredths of a second.
  private static final int KERNEL_EXPIRY_MAX = 21_474_000;

  // A lease needs about 500 bytes, and more while its port is probed.
  private static final int HEAP_BYTES_PER_LEASE = 1_024;

  // Row flags.
  private static final int CLAIMED = 1; // a server reports the prefix
  private static final int ENDED = 2;
  private static final int INSTALLED = 4; // the kernel has the route
  private static final int STALE = 8; // installed, but with another next hop, interface or expiry
  private static final int FOREIGN = 16; // a foreign route exists for the prefix
  private static final int REFUSED = 32; // by the kernel, since its routes were last read
  private static final int ADOPTED = 64; // its next hop comes from an earlier run or lease
  private static final int HELD = 128; // kept only because of the remove limit
  private static final int UNLISTED = 256; // was installed, but the last listing lacks it
  private static final int UNCHECKED = 512; // may be lost, so a check must add it again
  private static final int IN_CHECK = 1_024; // the running check has yet to add it
  private static final int SUBMITTED =
      2_048; // the kernel may have the route, even if not INSTALLED
  private static final int DOUBTED = 4_096; // INSTALLED, but a refused check may have found it lost
  private static final int FAILING = 8_192; // REFUSED, or the result of the retry is not known yet
  private static final int ADDRESS = 16_384; // a route of AddressRouting.SEPARATE

  private final int protocol;
  private final int routesMax;
  private final AddressRouting addresses;
  private final int addressesMax;
  private final int removeLimitPermille;
  private final Predicate<Route> isManaged;
  private final IntSupplier seconds;

  @GuardedBy("this") private final CompactRouteMap table = new CompactRouteMap();

  @GuardedBy("this") private final PrefixLengths lengths = new PrefixLengths();

  // The number of ADDRESS rows.
  @GuardedBy("this") private int addressCount;

  @GuardedBy("this") private boolean hasNewClaims;

  // Removes this program's routes that have the wrong routing table or protocol number.
  @GuardedBy("this") private final Deque<RouteChange> misplaced = new ArrayDeque<>();

  @GuardedBy("this") private ForeignRouteScan foreign = new ForeignRouteScan();

  @GuardedBy("this") private boolean hasForeignRoutes;

  @GuardedBy("this") private boolean needsReread;

  // Whether a row may be FAILING or DOUBTED.
  @GuardedBy("this") private boolean hasRefusals;

  @GuardedBy("this") private int heldBack;

  @GuardedBy("this") private boolean hasHeldRoutes;

  @GuardedBy("this") private long added;

  @GuardedBy("this") private long replaced;

  @GuardedBy("this") private long removed;

  @GuardedBy("this") private long refused;

  /**
   * Statistics for metrics and the log. The last four are totals since startup. Only they and
   * {@code addresses} include the routes of {@link AddressRouting#SEPARATE}.
   *
   * @param routes routes known to be in the kernel; never those that are failing
   * @param addresses routes to addresses that are known to be in the kernel
   * @param wanted routes that the kernel should have
   * @param conflicts prefixes with a foreign route that points elsewhere
   * @param failing routes whose addition or replacement the kernel refused, until a retry succeeds
   * @param heldBack routes that the last full answer lacked, kept because of the remove limit
   * @param replaced routes whose next hop, interface or expiry was changed
   * @param refused changes that the kernel refused
   */
  record Stats(
      int routes,
      int addresses,
      int wanted,
      int conflicts,
      int failing,
      int heldBack,
      long added,
      long replaced,
      long removed,
      long refused) {}

  /**
   * Creates an empty plan.
   *
   * @param protocol the routing protocol number of this program's routes
   * @param routesMax the maximum number of routes; further prefixes are skipped
   * @param addressesMax the maximum number of further routes of {@link AddressRouting#SEPARATE}
   * @param removeLimitPermille the share of all routes that a full answer may remove
   * @param isManaged whether a kernel route is in a table that this program manages
   * @param seconds a monotonic clock that starts at 0
   */
  public RoutePlan(
      int protocol,
      int routesMax,
      AddressRouting addresses,
      int addressesMax,
      int removeLimitPermille,
      Predicate<Route> isManaged,
      IntSupplier seconds) {
    this.isManaged = isManaged;
    this.protocol = protocol;
    this.routesMax = routesMax;
    this.addresses = addresses;
    this.addressesMax = addressesMax;
    this.removeLimitPermille = removeLimitPermille;
    this.seconds = seconds;
  }

  /** Returns an empty plan for a service's options. */
  static RoutePlan of(RouteOptions options, RouteCalculator calculator, IntSupplier seconds) {
    return new RoutePlan(
        options.protocol(),
        options.routesMax(),
        options.addresses(),
        addressesMax(options.routesMax(), Runtime.getRuntime().maxMemory()),
        options.removeLimitPermille(),
        calculator::isInManagedTable,
        seconds);
  }

  /**
   * Returns the route limit for addresses. They get only the heap that the prefixes cannot need,
   * because a service that runs out of memory updates no route.
   */
  static int addressesMax(int routesMax, long heapBytes) {
    return (int) Math.max(0, Math.min(routesMax, heapBytes / HEAP_BYTES_PER_LEASE - routesMax));
  }

  private int expiryOf(long lifetime) {
    return lifetime >= DhcpTime.INFINITY
        ? NEVER
        : (int) Math.min(seconds.getAsInt() + lifetime, NEVER - 1);
  }

  /** Returns the route limit for addresses or for prefixes. */
  int capacity(boolean ofAddresses) {
    return ofAddresses ? addressesMax : routesMax;
  }

  AddressRouting addresses() {
    return addresses;
  }

  @GuardedBy("this") private boolean isFull(boolean isAddress) {
    return (isAddress ? addressCount : table.size() - addressCount) >= capacity(isAddress);
  }

  @GuardedBy("this") private boolean isAddress(int row) {
    return table.hasFlag(row, ADDRESS);
  }

  @GuardedBy("this") private int addRow(Route route, boolean isAddress) {
    int row = table.add(route.prefix());
    table.setTarget(row, route);
    if (isAddress) {
      table.setFlags(row, ADDRESS);
      addressCount++;
    }
    return row;
  }

  @GuardedBy("this") private void removeRow(int row) {
    addressCount -= isAddress(row) ? 1 : 0;
    table.remove(row);
  }

  private static RouteChange removal(Route route, boolean isAddress) {
    return new RouteChange(RouteChange.Kind.REMOVE, route, 0, isAddress);
  }

  /** Adds or updates the route to a prefix; returns false if the route limit is reached. */
  public boolean put(Route route, long validLifetime) {
    return put(route, validLifetime, /* isAddress= */ false);
  }

  /** Adds or updates a route; returns false if the route limit of its kind is reached. */
  synchronized boolean put(Route route, long validLifetime, boolean isAddress) {
    int row = table.find(route.prefix());
    if (row < 0 || isAddress(row) != isAddress) {
      if (isFull(isAddress)) {
        return false;
      }
      if (row >= 0) { // --addresses has changed since the earlier run.
        misplaced.add(removal(table.route(row), !isAddress));
        removeRow(row);
      }
      row = addRow(route, isAddress);
      table.setExpiry(row, expiryOf(validLifetime));
      checkForeign(row, route);
    } else if (!table.hasSameTarget(row, route)) {
      if (table.table(row) != route.table()) {
        if (table.hasFlag(row, SUBMITTED)) {
          misplaced.add(removal(table.route(row), isAddress));
        }
        table.clearFlags(row, INSTALLED | SUBMITTED | FOREIGN);
        checkForeign(row, route);
      }
      table.setTarget(row, route);
      table.setFlags(row, STALE);
      table.clearFlags(row, REFUSED);
    }
    table.clearFlags(row, ADOPTED);
    claim(row, validLifetime);
    return true;
  }

  @GuardedBy("this") private void checkForeign(int row, Route route) {
    if (foreign.routes().contains(route)) {
      table.setFlags(row, FOREIGN);
      needsReread = true;
    }
  }

  @GuardedBy("this") private void claim(int row, long validLifetime) {
    int expiry = expiryOf(validLifetime);
    if (Math.abs((long) expiry - table.expiry(row)) > SLACK_SECONDS) {
      table.setExpiry(row, expiry);
      table.setFlags(row, STALE);
    }
    if (!table.hasFlag(row, CLAIMED)) {
      lengths.add(table.prefix(row));
      hasNewClaims = true;
    }
    table.clearFlags(row, ENDED | HELD);
    table.setFlags(row, CLAIMED);
  }

  /**
   * Keeps the route from an earlier run, or one that the remove limit holds, for a prefix whose
   * next hop the server does not know. Returns whether there is one. The next hop must be
   * link-local: a leased address may belong to another client by now.
   */
  synchronized boolean keepAdopted(Ipv6Prefix prefix, long validLifetime) {
    int row = table.find(prefix);
    if (row < 0
        || !table.hasFlag(row, ADOPTED | HELD)
        || table.hasFlag(row, ENDED)
        || !table.route(row).nextHop().isLinkLocal()) {
      return false;
    }
    table.setFlags(row, ADOPTED);
    claim(row, validLifetime);
    return true;
  }

  synchronized boolean hasRoute(Ipv6Prefix prefix, Ipv6Address nextHop, String device) {
    int row = table.find(prefix);
    return row >= 0
        && !table.hasFlag(row, ENDED)
        && table.hasSameTarget(row, new Route(prefix, nextHop, device, table.table(row)));
  }

  /** Notes that a prefix went to another client, so its adopted or held route is wrong. */
  synchronized void invalidateAdopted(Ipv6Prefix prefix) {
    int row = table.find(prefix);
    if (row >= 0) {
      table.clearFlags(row, ADOPTED | HELD);
    }
  }

  synchronized boolean contains(Ipv6Prefix prefix) {
    return table.find(prefix) >= 0;
  }

  /** Removes the route of a prefix, and returns whether there is one. */
  @CanIgnoreReturnValue
  synchronized boolean remove(Ipv6Prefix prefix) {
    int row = table.find(prefix);
    if (row >= 0) {
      table.setFlags(row, ENDED);
    }
    return row >= 0;
  }

  /**
   * Notes that a complete answer lacks a prefix; {@link #removeMissing} decides about its route.
   */
  synchronized void markMissing(Ipv6Prefix prefix) {
    int row = table.find(prefix);
    if (row >= 0) {
      table.clearFlags(row, CLAIMED);
    }
  }

  /**
   * Removes the routes that complete answers lack, unless they are too many.
   *
   * @param isCovered whether the answers cover all clients behind an interface
   * @return how many routes to prefixes are held back; 0 if none is
   */
  synchronized int removeMissing(Predicate<String> isCovered) {
    int now = seconds.getAsInt();
    int missingPrefixes = 0;
    int missingAddresses = 0;
    for (int row = table.next(-1); row >= 0; row = table.next(row)) {
      if (isLive(row, now) && isMissing(row, isCovered)) {
        missingPrefixes += isAddress(row) ? 0 : 1;
        missingAddresses += isAddress(row) ? 1 : 0;
      }
    }
    boolean holdsPrefixes = exceedsRemoveLimit(missingPrefixes, /* ofAddresses= */ false);
    boolean holdsAddresses = exceedsRemoveLimit(missingAddresses, /* ofAddresses= */ true);
    for (int row = table.next(-1); row >= 0; row = table.next(row)) {
      table.clearFlags(row, HELD);
      if (isMissing(row, isCovered)) {
        table.setFlags(row, (isAddress(row) ? holdsAddresses : holdsPrefixes) ? HELD : ENDED);
      }
    }
    endShadowingRoutes(now);
    return heldBack;
  }

  /** Returns whether one answer may not remove this many routes of one kind. */
  synchronized boolean exceedsRemoveLimit(int count, boolean ofAddresses) {
    if (count <= REMOVALS_ALWAYS_ALLOWED) {
      return false;
    }
    int now = seconds.getAsInt();
    long live = 0;
    for (int row = table.next(-1); row >= 0; row = table.next(row)) {
      live += isLive(row, now) && isAddress(row) == ofAddresses ? 1 : 0;
    }
    return count * 1_000L > live * removeLimitPermille;
  }

  @GuardedBy("this") private boolean isLive(int row, int now) {
    return !table.hasFlag(row, ENDED) && table.expiry(row) > now;
  }

  // The longest match wins, so a held route inside a reported prefix would take that client's
  // traffic.
  @GuardedBy("this") private void endShadowingRoutes(int now) {
    CompactRouteMap rows = table;
    hasNewClaims = false;
    hasHeldRoutes = false;
    heldBack = 0;
    for (int row = rows.next(-1); row >= 0; row = rows.next(row)) {
      if (rows.hasFlag(row, HELD) && !rows.hasFlag(row, ENDED) && rows.expiry(row) > now) {
        long routingTable = rows.table(row);
        if (lengths.anyEnclosing(
            rows.prefix(row), outer -> isReported(rows, outer, routingTable))) {
          rows.setFlags(row, ENDED);
        } else {
          hasHeldRoutes = true;
          heldBack += isAddress(row) ? 0 : 1;
        }
      }
    }
  }

  private static boolean isReported(CompactRouteMap rows, Ipv6Prefix prefix, long routingTable) {
    int row = rows.find(prefix);
    return row >= 0
        && rows.hasFlag(row, CLAIMED)
        && !rows.hasFlag(row, ENDED)
        && rows.table(row) == routingTable;
  }

  /** Returns the interfaces of the routes from an earlier run that no answer has covered. */
  synchronized Set<String> devicesOfAdopted() {
    Set<String> devices = new HashSet<>();
    for (int row = table.next(-1); row >= 0; row = table.next(row)) {
      if (table.hasFlag(row, ADOPTED) && !table.hasFlag(row, CLAIMED | ENDED | HELD)) {
        devices.add(table.device(row));
      }
    }
    return devices;
  }

  @GuardedBy("this") private boolean isMissing(int row, Predicate<String> isCovered) {
    return !table.hasFlag(row, CLAIMED)
        && (!table.hasFlag(row, ADOPTED) || isCovered.test(table.device(row)));
  }

  /** Returns true if the kernel must be reread to report a new conflict with a foreign route. */
  synchronized boolean needsReread() {
    return needsReread;
  }

  /** Returns whether the last scan found a foreign route for a delegated prefix. */
  synchronized boolean hasForeignRoutes() {
    return hasForeignRoutes;
  }

  boolean isOwn(KernelRoute route) {
    return isOwn(route, /* isAddress= */ false) || isOwn(route, /* isAddress= */ true);
  }

  private boolean isOwn(KernelRoute route, boolean isAddress) {
    return route.protocol() == RouteChange.protocol(protocol, isAddress)
        && route.metric() == RouteChange.metric(protocol, isAddress);
  }

  /** Returns whether the plan has a route with the same prefix and table. */
  synchronized boolean hasPrefixOf(Route route) {
    return findInTable(route) >= 0;
  }

  /** Returns whether the addition or deletion of one of this program's routes was not planned. */
  synchronized boolean isUnexpected(Route route, boolean isDeleted) {
    int row = findInTable(route);
    boolean isInstalled = row >= 0 && table.hasFlag(row, INSTALLED);
    return isDeleted
        ? isInstalled
        : !(isInstalled && table.hasSameTarget(row, route)) && isManaged.test(route);
  }

  @GuardedBy("this") private int findInTable(Route route) {
    int row = table.find(route.prefix());
    return row >= 0 && table.table(row) == route.table() ? row : -1;
  }

  /** Starts a scan for foreign routes. The last scan stays in effect until {@link #endScan}. */
  synchronized ForeignRouteScan beginScan() {
    needsReread = false;
    return new ForeignRouteScan();
  }

  /** Adds a route to the scan, unless it is one of this program's. */
  synchronized void recordForeignRoute(ForeignRouteScan scan, KernelRoute kernelRoute) {
    if (isOwn(kernelRoute)) {
      return;
    }
    scan.routes().add(kernelRoute.route());
    int row = findInTable(kernelRoute.route());
    if (row >= 0 && !isAddress(row) && !table.hasSameTarget(row, kernelRoute.route())) {
      scan.addConflict(kernelRoute);
    }
    if (row >= 0 && kernelRoute.metric() == RouteChange.metric(protocol, isAddress(row))) {
      // It has replaced this program's route, and a renewal must not overwrite it.
      table.clearFlags(row, INSTALLED);
      table.setFlags(row, FOREIGN);
    }
  }

  synchronized void endScan(ForeignRouteScan scan) {
    scan.routes().sort();
    foreign = scan;
    hasForeignRoutes = false;
    table.clearFlagsInAllRows(FOREIGN);
    for (int row = table.next(-1); row >= 0; row = table.next(row)) {
      if (scan.routes().contains(table.route(row))) {
        table.setFlags(row, FOREIGN);
        hasForeignRoutes = true;
      }
    }
  }

  /** Includes a route in the next check. */
  synchronized void markUnchecked(Route route) {
    int row = findInTable(route);
    if (row >= 0) {
      table.setFlags(row, UNCHECKED);
    }
  }

  /**
   * Starts a check that also has all routes of some interfaces, and allows refused changes again.
   * Routes that are marked later wait for the next check. If one check added a route twice, a
   * refusal of the first attempt would hide the success of the second.
   */
  synchronized void beginCheck(Predicate<String> devices) {
    table.clearFlagsInAllRows(REFUSED);
    flagInstalledRows(IN_CHECK, devices);
    for (int row = table.next(-1); row >= 0; row = table.next(row)) {
      if (table.hasFlag(row, UNCHECKED)) {
        table.setFlags(row, IN_CHECK);
      }
    }
    table.clearFlagsInAllRows(UNCHECKED);
  }

  /** Takes at most {@code count} additions of installed routes; only those of lost ones succeed. */
  synchronized List<RouteChange> takeChecks(int count) {
    int now = seconds.getAsInt();
    List<RouteChange> checks = new ArrayList<>();
    for (int row = table.next(-1); row >= 0 && checks.size() < count; row = table.next(row)) {
      if (table.hasFlag(row, IN_CHECK)
          && table.hasFlag(row, INSTALLED)
          && !table.hasFlag(row, STALE | ENDED)
          && table.expiry(row) > now) {
        checks.add(
            new RouteChange(
                RouteChange.Kind.ADD, table.route(row), secondsLeft(row, now), isAddress(row)));
      }
      table.clearFlags(row, IN_CHECK);
    }
    return checks;
  }

  synchronized void countReinstalled(int count) {
    added += count;
  }

  @GuardedBy("this") private long secondsLeft(int row, int now) {
    return table.expiry(row) == NEVER ? KernelRoute.NEVER : table.expiry(row) - now;
  }

  /** Starts a listing of this program's routes. Take no changes until {@link #endListing}. */
  synchronized void beginListing() {
    table.clearFlagsInAllRows(REFUSED | UNLISTED);
    misplaced.clear();
    flagInstalledRows(UNLISTED, device -> true);
  }

  @GuardedBy("this") private void flagInstalledRows(int flag, Predicate<String> devices) {
    for (int row = table.next(-1); row >= 0; row = table.next(row)) {
      if (table.hasFlag(row, INSTALLED) && devices.test(table.device(row))) {
        table.setFlags(row, flag);
      }
    }
  }

  /** Records that the kernel has a route, unless it is a foreign one. */
  public synchronized void recordOwnRoute(KernelRoute kernelRoute) {
    if (!isOwn(kernelRoute)) {
      return;
    }
    Route route = kernelRoute.route();
    int row = table.find(route.prefix());
    boolean isAddress = isOwn(kernelRoute, /* isAddress= */ true);
    if ((row >= 0 && (table.table(row) != route.table() || isAddress(row) != isAddress))
        || (isAddress && addresses == AddressRouting.OFF)) {
      if (isManaged.test(route)) {
        misplaced.add(removal(route, isAddress));
      }
      return;
    }
    int expiry =
        kernelRoute.expires() == KernelRoute.NEVER
            ? NEVER
            : expiryOf(Math.max(0, kernelRoute.expires()));
    if (row < 0) {
      if (route.prefix().length() == 0 || isFull(isAddress) || !isManaged.test(route)) {
        return;
      }
      row = addRow(route, isAddress);
      table.setExpiry(row, expiry);
      table.setFlags(row, ADOPTED);
    } else if (!table.hasSameTarget(row, route) || expiryDiffers(expiry, table.expiry(row))) {
      table.setFlags(row, STALE);
    } else {
      table.clearFlags(row, STALE);
    }
    table.setFlags(row, INSTALLED | SUBMITTED);
    table.clearFlags(row, UNLISTED | DOUBTED);
  }

  synchronized void endListing() {
    for (int row = table.next(-1); row >= 0; row = table.next(row)) {
      if (table.hasFlag(row, UNLISTED)) {
        table.clearFlags(row, INSTALLED);
      }
    }
  }

  /** Returns whether a route was added again, unchanged, because the last listing lacked it. */
  synchronized boolean wasUnlisted(Ipv6Prefix prefix) {
    int row = table.find(prefix);
    return row >= 0 && table.hasFlag(row, UNLISTED);
  }

  private boolean expiryDiffers(int actual, int wanted) {
    if (actual == NEVER || wanted == NEVER) {
      return actual != wanted;
    }
    int now = seconds.getAsInt();
    return Math.abs(
            Math.min(actual - now, KERNEL_EXPIRY_MAX) - Math.min(wanted - now, KERNEL_EXPIRY_MAX))
        > SLACK_SECONDS;
  }

  /**
   * Takes pending changes. They count as applied unless {@link #markRefused} is called.
   *
   * @return at most {@code count} changes; empty if none is left
   */
  public synchronized List<RouteChange> takeChanges(int count) {
    int now = seconds.getAsInt();
    if (hasHeldRoutes && hasNewClaims) {
      endShadowingRoutes(now);
    }
    List<RouteChange> changes = new ArrayList<>();
    while (changes.size() < count && !misplaced.isEmpty()) {
      changes.add(misplaced.remove());
      removed++;
    }
    for (int row = table.next(-1); row >= 0 && changes.size() < count; row = table.next(row)) {
      if (table.hasFlag(row, ENDED) || table.expiry(row) <= now) {
        if (table.hasFlag(row, SUBMITTED)) {
          changes.add(removal(table.route(row), isAddress(row)));
          removed++;
        }
        removeRow(row);
      } else if (!table.hasFlag(row, REFUSED)
          && (table.hasFlag(row, INSTALLED)
              ? table.hasFlag(row, STALE)
                  && !(table.hasFlag(row, DOUBTED) && table.hasFlag(row, FOREIGN))
              : !table.hasFlag(row, FOREIGN))) {
        changes.add(change(row, now));
        table.setFlags(row, INSTALLED | SUBMITTED);
        if (table.hasFlag(row, STALE)) {
          table.clearFlags(row, STALE | UNLISTED);
        }
      }
    }
    return changes;
  }

  @GuardedBy("this") private RouteChange change(int row, int now) {
    boolean isInstalled = table.hasFlag(row, INSTALLED);
    if (isInstalled) {
      replaced++;
    } else {
      added++;
    }
    return new RouteChange(
        isInstalled ? RouteChange.Kind.REPLACE : RouteChange.Kind.ADD,
        table.route(row),
        secondsLeft(row, now),
        isAddress(row));
  }

  /**
   * Records that the kernel refused a change. It is retried after the next check or listing. After
   * a refused replacement, the kernel still has the old route.
   */
  synchronized void markRefused(RouteChange.Kind kind, Ipv6Prefix prefix) {
    refused++;
    int row = table.find(prefix);
    if (row < 0 || kind == RouteChange.Kind.REMOVE) {
      return;
    }
    if (kind == RouteChange.Kind.ADD) {
      table.clearFlags(row, INSTALLED);
    }
    table.setFlags(row, STALE | REFUSED | FAILING);
    hasRefusals = true;
  }

  /**
   * Records that the refusals of all taken changes are marked, so the other retries have succeeded.
   * Until then a retried route counts as failing, or each retry would reset the timers of alerts.
   */
  synchronized void endChanges() {
    if (!hasRefusals) {
      return;
    }
    hasRefusals = false;
    for (int row = table.next(-1); row >= 0; row = table.next(row)) {
      if (!table.hasFlag(row, REFUSED)) {
        table.clearFlags(row, table.hasFlag(row, STALE) ? FAILING : FAILING | DOUBTED);
      }
      hasRefusals |= table.hasFlag(row, FAILING | DOUBTED);
    }
  }

  /**
   * Records that the kernel refused a check for another reason than a duplicate. Linux validates
   * the next hop before it looks for a duplicate, so the route may still exist. The retry is
   * therefore a replacement, which succeeds either way. Like an addition, it waits while there is a
   * foreign route.
   */
  synchronized void markCheckRefused(Ipv6Prefix prefix) {
    markRefused(RouteChange.Kind.REPLACE, prefix);
    int row = table.find(prefix);
    if (row >= 0) {
      table.setFlags(row, DOUBTED);
    }
  }

  /** Returns whether a refused check has left it unknown if the kernel has a route. */
  synchronized boolean hasDoubtedRoutes() {
    for (int row = table.next(-1); row >= 0; row = table.next(row)) {
      if (table.hasFlag(row, INSTALLED) && table.hasFlag(row, DOUBTED)) {
        return true;
      }
    }
    return false;
  }

  /** Returns the first prefixes that have a conflicting foreign route, each with its next hop. */
  synchronized List<String> conflicts() {
    return foreign.describeConflicts();
  }

  public synchronized long changeCount() {
    return added + replaced + removed;
  }

  synchronized Stats stats() {
    int installed = 0;
    int installedAddresses = 0;
    int failing = 0;
    for (int row = table.next(-1); row >= 0; row = table.next(row)) {
      boolean isInstalled = table.hasFlag(row, INSTALLED) && !table.hasFlag(row, FAILING | DOUBTED);
      if (isAddress(row)) {
        installedAddresses += isInstalled ? 1 : 0;
      } else {
        installed += isInstalled ? 1 : 0;
        failing += table.hasFlag(row, FAILING) ? 1 : 0;
      }
    }
    return new Stats(
        installed,
        installedAddresses,
        table.size() - addressCount,
        foreign.conflictCount(),
        failing,
        heldBack,
        added,
        replaced,
        removed,
        refused);
  }
}
