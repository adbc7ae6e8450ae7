package bindery.lookup;

import bindery.store.StoreView;
import bindery.store.row.StoredLease;
import bindery.store.scan.BindingCensus;
import bindery.store.scan.BindingDetails;
import bindery.store.scan.BindingSearch;
import bindery.store.scan.BytePattern;
import bindery.v1.ExportLeasesRequest;
import bindery.v1.FindLeasesRequest;
import bindery.v1.LeaseHistoryRequest;
import bindery.v1.LeaseHistoryResponse;
import bindery.v1.LeasesResponse;
import bindery.v1.ListRelaysRequest;
import bindery.v1.ListRelaysResponse;
import bindery.v1.ScanProgress;
import bindery.v1.UnknownInterval;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Implements the calls of lookup.proto without a transport, and writes each to the audit log.
 *
 * <p>Methods block, pass their responses to the consumer on the caller's thread, and throw {@link
 * LookupException} if they cannot finish. At most two scans and two exports run at a time; others
 * wait before they pin a snapshot. Thread-safe.
 */
public final class LeaseLookup implements AutoCloseable {
  /** Longer than the interval at which the feeders confirm that they have missed nothing. */
  public static final Duration CONFIRMATION_WAIT = Duration.ofSeconds(15);

  private static final long CONFIRMATION_POLL_MILLIS = 500;
  private static final int LIMIT_DEFAULT = 1_000;
  private static final int LIMIT_MAX = 10_000;
  private static final int SCANS_MAX = 2;
  private static final int EXPORTS_MAX = 2;
  private static final Duration QUEUE_TIMEOUT = Duration.ofMinutes(2);

  // While a snapshot is pinned, RocksDB cannot drop the rows that were overwritten since.
  private static final Duration SEARCH_TIMEOUT = Duration.ofMinutes(10);
  private static final Duration EXPORT_TIMEOUT = Duration.ofHours(1);

  private final LookupContext context;
  private final CensusCache censusCache = new CensusCache(System::nanoTime);

  // Separate, so that exports to slow clients do not block searches.
  private final Semaphore scans = new Semaphore(SCANS_MAX, true);
  private final Semaphore exports = new Semaphore(EXPORTS_MAX, true);

  private volatile boolean isClosed;

  public LeaseLookup(LookupContext context) {
    this.context = context;
  }

  /** Finds the leases that match any interpretation of the request's value, each once. */
  public void find(FindLeasesRequest request, LookupCaller caller, Consumer<LeasesResponse> out) {
    long limit =
        request.getLimit() == 0 ? LIMIT_DEFAULT : Integer.toUnsignedLong(request.getLimit());
    LeaseBatcher leases = new LeaseBatcher(out, limit, request.getIncludeExpired());
    LookupAudit.run(
        caller,
        "find",
        LookupAudit.describe(request),
        leases::count,
        () -> {
          if (limit > LIMIT_MAX) {
            throw LookupException.invalid(
                "the limit "
                    + limit
                    + " is too high (expected at most "
                    + LIMIT_MAX
                    + "); use bindery lease export for more");
          }
          List<SearchKey> keys = SearchKeyParser.parse(request);
          ScanPacer pacer = newPacer(SEARCH_TIMEOUT, caller.isCancelled(), leases::sendProgress);
          boolean needsScan = keys.stream().anyMatch(SearchKey.Scanned.class::isInstance);
          LeasesResponse.Builder first = LeasesResponse.newBuilder();
          keys.forEach(key -> first.addInterpretations(key.description()));
          out.accept(first.build());
          read(
              needsScan ? scans : null,
              pacer,
              snapshot -> {
                pacer.expectRows(needsScan ? snapshot.view().bindingsEstimate() : 0);
                search(
                    snapshot.view().search(pacer::onRow),
                    keys,
                    (binding, lease) -> leases.add(snapshot, binding, lease));
                leases.finish(snapshot);
                return leases;
              });
        });
  }

  // A lease is reported for the first key that matches it, so no set of results is needed.
  private static void search(
      BindingSearch search, List<SearchKey> keys, BindingSearch.Visitor visitor) {
    List<SearchKey> searched = new ArrayList<>();
    BindingSearch.Visitor once =
        (binding, lease) ->
            anyMatches(searched, binding, lease.stored()) || visitor.visit(binding, lease);
    List<SearchKey> scanned = new ArrayList<>();
    List<BytePattern> patterns = new ArrayList<>();
    for (SearchKey key : keys) {
      if (key instanceof SearchKey.Indexed indexed) {
        if (!indexed.search(search, once)) {
          return;
        }
        searched.add(key);
      } else if (key instanceof SearchKey.Scanned unindexed) {
        scanned.add(key);
        patterns.add(new BytePattern(unindexed.pattern()));
      }
    }
    if (!scanned.isEmpty()) {
      search.containing(
          patterns,
          (binding, lease) ->
              !anyMatches(scanned, binding, lease.stored()) || once.visit(binding, lease));
    }
  }

  private static boolean anyMatches(
      List<SearchKey> keys, BindingDetails binding, StoredLease lease) {
    return keys.stream().anyMatch(key -> key.matches(binding, lease));
  }

  /** Sends all leases of one snapshot, ordered by link and client. */
  public void export(
      ExportLeasesRequest request, LookupCaller caller, Consumer<LeasesResponse> out) {
    LeaseBatcher leases = new LeaseBatcher(out, Long.MAX_VALUE, request.getIncludeExpired());
    ScanPacer pacer = newPacer(EXPORT_TIMEOUT, caller.isCancelled(), leases::sendProgress);
    LookupAudit.run(
        caller,
        "export",
        "",
        leases::count,
        () ->
            read(
                exports,
                pacer,
                snapshot -> {
                  pacer.expectRows(snapshot.view().bindingsEstimate());
                  snapshot
                      .view()
                      .search(pacer::onRow)
                      .all((binding, lease) -> leases.add(snapshot, binding, lease));
                  leases.finish(snapshot);
                  return leases;
                }));
  }

  /** Lists the relays, and each requestor's last query on any node. */
  public void listRelays(
      ListRelaysRequest request, LookupCaller caller, Consumer<ListRelaysResponse> out) {
    AtomicLong results = new AtomicLong();
    ScanPacer pacer =
        newPacer(
            SEARCH_TIMEOUT,
            caller.isCancelled(),
            progress -> out.accept(ListRelaysResponse.newBuilder().setProgress(progress).build()));
    LookupAudit.run(
        caller,
        "relays",
        "",
        results::get,
        () -> {
          CensusCache.Count count =
              request.getAllowCached()
                  ? censusCache.get(() -> count(pacer))
                  : censusCache.refresh(() -> count(pacer));
          ListRelaysResponse response = RelayReport.build(count, context.lastQueries().get());
          results.set(response.getRelaysCount());
          out.accept(response);
        });
  }

  /**
   * Returns a recent count of the bindings in this node's store, for the console. It needs no
   * quorum. Blocks while it counts; see {@link CensusCache}.
   */
  public BindingCensus census() {
    ScanPacer pacer = newPacer(SEARCH_TIMEOUT, () -> false, progress -> {});
    return censusCache
        .get(
            () -> {
              try (LookupSnapshot snapshot = LookupSnapshot.openLocal(context)) {
                return count(snapshot, pacer);
              }
            })
        .census();
  }

  private CensusCache.Count count(ScanPacer pacer) {
    return read(scans, pacer, snapshot -> count(snapshot, pacer));
  }

  private static CensusCache.Count count(LookupSnapshot snapshot, ScanPacer pacer) {
    StoreView view = snapshot.view();
    pacer.expectRows(view.bindingsEstimate() * (view.hasCarriedRelayIds() ? 2 : 1));
    long start = System.nanoTime();
    BindingCensus census =
        view.search(pacer::onRow).census(view.revision(), snapshot.now(), Long.MAX_VALUE);
    return new CensusCache.Count(
        census,
        snapshot.summary().addAllWarnings(snapshot.warnings()).build(),
        System.nanoTime() - start);
  }

  /** Reports who held an address or prefix during a time range. */
  public LeaseHistoryResponse history(LeaseHistoryRequest request, LookupCaller caller) {
    LeaseHistoryResponse.Builder response = LeaseHistoryResponse.newBuilder();
    LookupAudit.run(
        caller,
        "history",
        LookupAudit.describe(request),
        response::getPeriodsCount,
        () -> {
          response.mergeFrom(confirmedHistory(request, caller));
        });
    return response.build();
  }

  // Feeders confirm every few seconds, so a short wait turns "unknown" into an answer.
  private LeaseHistoryResponse confirmedHistory(LeaseHistoryRequest request, LookupCaller caller) {
    LeaseHistoryResponse history = readHistory(request);
    // "now" must not move on while the lookup waits.
    LeaseHistoryRequest fixed =
        request.getAt().isEmpty()
            ? request.toBuilder()
                .setFrom(request.getFrom().isEmpty() ? "" : "@" + history.getFrom())
                .setTo("@" + history.getTo())
                .build()
            : request.toBuilder().setAt("@" + history.getTo()).build();
    long deadline = System.nanoTime() + context.confirmationWait().toNanos();
    while (history.getUnknownList().stream()
            .anyMatch(part -> part.getReason() == UnknownInterval.Reason.NOT_CONFIRMED)
        && System.nanoTime() - deadline < 0
        && !isClosed
        && !caller.isCancelled().getAsBoolean()) {
      try {
        Thread.sleep(CONFIRMATION_POLL_MILLIS);
      } catch (InterruptedException e) {
        throw LookupException.interrupted();
      }
      history = readHistory(fixed);
    }
    return history;
  }

  private LeaseHistoryResponse readHistory(LeaseHistoryRequest request) {
    try (LookupSnapshot snapshot = LookupSnapshot.openTimed(context)) {
      return new HistoryReport(snapshot).build(request);
    }
  }

  /** Runs the reader on a new snapshot, while it holds one of the permits if there are any. */
  @CanIgnoreReturnValue
  private <T> T read(
      @Nullable Semaphore permits, ScanPacer pacer, Function<LookupSnapshot, T> reader) {
    if (permits != null) {
      pacer.acquire(permits, QUEUE_TIMEOUT);
    }
    try (LookupSnapshot snapshot = LookupSnapshot.open(context)) {
      return reader.apply(snapshot);
    } finally {
      if (permits != null) {
        permits.release();
      }
    }
  }

  private ScanPacer newPacer(
      Duration timeout, BooleanSupplier isCancelled, Consumer<ScanProgress> onProgress) {
    Runnable checkCancelled =
        () -> {
          if (isClosed || Thread.currentThread().isInterrupted()) {
            throw LookupException.stopping();
          }
          if (isCancelled.getAsBoolean()) {
            throw LookupException.cancelled();
          }
        };
    return new ScanPacer(
        ScanPacer.Clock.SYSTEM, timeout, context.isBusy(), checkCancelled, onProgress);
  }

  /** Aborts the running scans, so that they release their snapshots. Does not wait for them. */
  @Override
  public void close() {
    isClosed = true;
  }
}
