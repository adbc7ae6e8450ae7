package bindery.lookup;

import bindery.store.StoreView;
import bindery.store.scan.BindingCensus;
import bindery.v1.ExportLeasesRequest;
import bindery.v1.FindLeasesRequest;
import bindery.v1.HoldingPeriod;
import bindery.v1.LeaseHistoryRequest;
import bindery.v1.LeaseHistoryResponse;
import bindery.v1.LeasesResponse;
import bindery.v1.ListRelaysRequest;
import bindery.v1.ListRelaysResponse;
import bindery.v1.LookupSummary;
import bindery.v1.ScanProgress;
import bindery.v1.UnknownInterval;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Implements the calls of lookup.proto without a transport, and writes each to the audit log.
 *
 * <p>Methods block, pass their responses to the consumer on the caller's thread, and throw {@link
 * LookupException} if they cannot finish. They wait for the {@link LookupLimits}. A result counts
 * against those only until the method returns, so the consumer must have sent it by then.
 * Thread-safe.
 */
public final class LeaseLookup implements AutoCloseable {
  /** Longer than the interval at which the feeders confirm that they have missed nothing. */
  public static final Duration CONFIRMATION_WAIT = Duration.ofSeconds(15);

  private static final long CONFIRMATION_POLL_MILLIS = 500;
  private static final int LIMIT_DEFAULT = 1_000;
  private static final int LIMIT_MAX = 10_000;

  // While a snapshot is pinned, RocksDB cannot drop the rows that were overwritten since.
  private static final Duration SEARCH_TIMEOUT = Duration.ofMinutes(10);
  private static final Duration EXPORT_TIMEOUT = Duration.ofHours(1);

  private final LookupContext context;
  private final LookupLimits limits;
  private final BindingCounter counter;
  private final MissingRelayDataWarning missingRelayData;
  private volatile boolean isClosed;

  // The requestors of a relay list are known only when they are already in memory. So a list
  // expects as many as the previous one had, and the first expects the worst.
  private volatile int expectedRequestors = Integer.MAX_VALUE;

  public LeaseLookup(LookupContext context) {
    this(context, new LookupLimits());
  }

  LeaseLookup(LookupContext context, LookupLimits limits) {
    this.limits = limits;
    this.context = context;
    counter =
        new BindingCounter(
            context, limits.scans, () -> newPacer(SEARCH_TIMEOUT, () -> false, progress -> {}));
    missingRelayData = new MissingRelayDataWarning(context, counter);
  }

  /** Finds the leases that match any interpretation of the request's value, each once. */
  public void find(FindLeasesRequest request, LookupCaller caller, Consumer<LeasesResponse> out) {
    find(request, /* waitsForCount= */ request.getIncludeLast(), caller, out);
  }

  /**
   * Finds the matching leases.
   *
   * @param waitsForCount true if the caller derives a verdict from the warning about leases without
   *     relay data. Without a search index, any search then waits for a recent count
   */
  public void find(
      FindLeasesRequest request,
      boolean waitsForCount,
      LookupCaller caller,
      Consumer<LeasesResponse> out) {
    LeaseBatcher leases = new LeaseBatcher(out, limit(request), request.getIncludeExpired());
    List<HoldingPeriod> last = new ArrayList<>();
    ScanPacer pacer = newPacer(SEARCH_TIMEOUT, caller.isCancelled(), leases::sendProgress);
    run(
        caller,
        pacer,
        "find",
        LookupAudit.describe(request),
        () -> leases.count() + last.size(),
        () -> {
          LeaseSearch search = parse(request);
          Optional<ValueWithTime> timed = findTime(request, pacer);
          if (timed.isPresent()) {
            throw timed.get().refuseCurrentSearch();
          }
          out.accept(
              LeasesResponse.newBuilder().addAllInterpretations(search.interpretations()).build());
          Found found =
              read(
                  limits.scans,
                  search.needsScan(),
                  pacer,
                  snapshot -> {
                    pacer.expectRows(search.needsScan() ? snapshot.view().bindingsEstimate() : 0);
                    SearchMatches matches =
                        search.visit(
                            snapshot.view().search(pacer::onRow),
                            (binding, lease) ->
                                leases.add(snapshot, binding, lease, pacer::reserveMemory));
                    if (leases.count() == 0
                        && request.getIncludeLast()
                        && SearchKeyParser.isExact(request)) {
                      LeaseSearch.History history = wholeHistory(search, matches, snapshot, pacer);
                      last.addAll(new HistoryReport(snapshot).lastPeriods(history.timeline()));
                      matches = history.matches();
                    }
                    if (matches.isEmpty()) {
                      SearchKeyParser.refuseBadAddress(request.getAny());
                    }
                    return new Found(matches, leases.summary(snapshot));
                  });
          boolean mayScan = search.needsScan() || waitsForCount;
          missingRelayData.addTo(found.summary(), search, found.matches(), mayScan, pacer);
          leases.addOutcome(found.matches().descriptions(), last);
          leases.finish(found.summary());
        });
  }

  private record Found(SearchMatches matches, LookupSummary.Builder summary) {}

  private static long limit(FindLeasesRequest request) {
    return request.getLimit() == 0 ? LIMIT_DEFAULT : Integer.toUnsignedLong(request.getLimit());
  }

  private LeaseSearch parse(FindLeasesRequest request) {
    if (limit(request) > LIMIT_MAX) {
      throw LookupException.invalid(
          "the limit %s is too high (expected at most %s); use bindery lease export for more"
              .formatted(limit(request), LIMIT_MAX));
    }
    List<SearchKey> keys = SearchKeyParser.parse(request);
    try (StoreView view = context.views().get()) {
      return LeaseSearch.plan(keys, view.search(() -> {}), request.hasAny());
    }
  }

  private Optional<ValueWithTime> findTime(FindLeasesRequest request, ScanPacer pacer) {
    return ValueWithTime.find(request.getAny(), value -> isStored(value, pacer));
  }

  private boolean isStored(String value, ScanPacer pacer) {
    LeaseSearch search = parse(FindLeasesRequest.newBuilder().setAny(value).build());
    return read(
        limits.scans,
        search.needsScan(),
        pacer,
        snapshot -> {
          SearchMatches current =
              search.visit(snapshot.view().search(pacer::onRow), (binding, lease) -> false);
          return !current.isEmpty()
              || !wholeHistory(search, current, snapshot, pacer).matches().isEmpty();
        });
  }

  private LeaseSearch.History wholeHistory(
      LeaseSearch search, SearchMatches current, LookupSnapshot snapshot, ScanPacer pacer) {
    snapshot.view().setTimelineMemory(pacer::reserveMemory);
    if (search.needsHistoryScan()) {
      pacer.beginScan();
    }
    return search.history(current, snapshot.view(), 0, snapshot.now(), pacer);
  }

  /** Sends the leases of one snapshot, ordered by link and client. The consumer must keep none. */
  public void export(
      ExportLeasesRequest request, LookupCaller caller, Consumer<LeasesResponse> out) {
    LeaseBatcher leases = new LeaseBatcher(out, request);
    ScanPacer pacer = newPacer(EXPORT_TIMEOUT, caller.isCancelled(), leases::sendProgress);
    run(
        caller,
        pacer,
        "export",
        request.getRelay(),
        leases::count,
        () -> {
          List<SearchKey> relays =
              request.getRelay().isEmpty()
                  ? List.of()
                  : SearchKeyParser.parse(
                      FindLeasesRequest.newBuilder().setRelay(request.getRelay()).build());
          if (!relays.isEmpty()) {
            List<String> interpretations = relays.stream().map(SearchKey::description).toList();
            out.accept(LeasesResponse.newBuilder().addAllInterpretations(interpretations).build());
          }
          var unused =
              read(
                  limits.exports,
                  /* isScan= */ true,
                  pacer,
                  snapshot -> {
                    new ExportScan(request, relays, snapshot, leases).run(pacer);
                    return leases;
                  });
        });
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
    run(
        caller,
        pacer,
        "relays",
        "",
        results::get,
        () -> {
          Consumer<CensusCache.Count> reserve =
              counted -> pacer.reserveMemory(RelayReport.heapBytes(counted, expectedRequestors));
          CensusCache.Count count =
              request.getAllowCached() ? counter.cached(pacer) : counter.fresh(pacer, reserve);
          reserve.accept(count);
          ListRelaysResponse response =
              RelayReport.build(count, context.lastQueries().get(), context.views());
          expectedRequestors = response.getLastQueriesCount();
          results.set(response.getRelaysCount());
          out.accept(response);
        });
  }

  /**
   * Returns a recent count of the bindings in this node's store, for the console. It needs no
   * quorum. Blocks while it counts; see {@link CensusCache}.
   */
  public BindingCensus census() {
    return counter.local().census();
  }

  /**
   * Reports who held an address or prefix, or what a subscriber held, during a time range. Sends
   * the progress, and then the history.
   */
  public void history(
      LeaseHistoryRequest request, LookupCaller caller, Consumer<LeaseHistoryResponse> out) {
    AtomicLong results = new AtomicLong();
    ScanPacer pacer =
        newPacer(
            SEARCH_TIMEOUT,
            caller.isCancelled(),
            progress ->
                out.accept(LeaseHistoryResponse.newBuilder().setProgress(progress).build()));
    run(
        caller,
        pacer,
        "history",
        LookupAudit.describe(request),
        results::get,
        () -> {
          if (!SearchKeyParser.isExact(request.getSearch())) {
            throw LookupException.invalid(
                "history needs an exact value, not a part or a relay; find the lease first, and then"
                    + " ask for the history of its address or DUID");
          }
          LeaseSearch search =
              request.hasSearch()
                  ? parse(request.getSearch())
                  : LeaseSearch.ofAddress(SearchKeyParser.parseAddress(request.getAddress()));
          Optional<ValueWithTime> timed = findTime(request.getSearch(), pacer);
          if (timed.isPresent()) {
            // A second lookup, because the audit log may have cut the address off a long text.
            pacer.releaseMemory();
            history(timed.get().applyTo(request), caller, out);
            return;
          }
          HistoryReport.Result result = confirmedHistory(request, search, pacer);
          LeaseHistoryResponse.Builder history = result.response();
          missingRelayData.addTo(
              history.getSummaryBuilder(), search, result.matches(), /* mayScan= */ true, pacer);
          results.set(history.getPeriodsCount());
          out.accept(history.build());
        });
  }

  // Feeders confirm every few seconds, so a short wait turns "unknown" into an answer.
  private HistoryReport.Result confirmedHistory(
      LeaseHistoryRequest request, LeaseSearch search, ScanPacer pacer) {
    HistoryReport.Result first = readHistory(request, search, pacer);
    LeaseHistoryResponse.Builder history = first.response();
    if (isConfirmed(history) || context.confirmationWait().isZero()) {
      return first;
    }
    // "now" must not move on while the lookup waits.
    boolean hasStart = !request.getAt().isEmpty() || !request.getFrom().isEmpty();
    LeaseHistoryRequest fixed =
        request.toBuilder()
            .clearAt()
            .setFrom(hasStart ? "@" + history.getFrom() : "")
            .setTo("@" + history.getTo())
            .build();
    long deadline = System.nanoTime() + context.confirmationWait().toNanos();
    boolean isSubscriber = search.address().isEmpty();
    while (!isConfirmed(history) && System.nanoTime() - deadline < 0) {
      history.clear(); // frees the memory for the next read
      pacer.reportProgress();
      try {
        Thread.sleep(CONFIRMATION_POLL_MILLIS);
      } catch (InterruptedException e) {
        throw LookupException.interrupted();
      }
      history =
          isSubscriber
              ? readCoverage(fixed, search, first.matches(), pacer)
              : readHistory(fixed, search, pacer).response();
    }
    return isSubscriber
        ? readHistory(fixed, search, pacer)
        : new HistoryReport.Result(history, first.matches());
  }

  private static boolean isConfirmed(LeaseHistoryResponse.Builder history) {
    return history.getUnknownList().stream()
        .noneMatch(part -> part.getReason() == UnknownInterval.Reason.NOT_CONFIRMED);
  }

  private LeaseHistoryResponse.Builder readCoverage(
      LeaseHistoryRequest request, LeaseSearch search, SearchMatches matches, ScanPacer pacer) {
    try (LookupSnapshot snapshot = LookupSnapshot.openTimed(context)) {
      snapshot.view().setTimelineMemory(pacer::reserveMemory);
      return new HistoryReport(snapshot)
          .build(request, (from, to) -> search.coverage(matches, snapshot.view(), from, to))
          .clearPeriods();
    }
  }

  private HistoryReport.Result readHistory(
      LeaseHistoryRequest request, LeaseSearch search, ScanPacer pacer) {
    return pacer.withPermit(
        limits.scans,
        search.needsHistoryScan(),
        () -> {
          try (LookupSnapshot snapshot = LookupSnapshot.openTimed(context)) {
            snapshot.view().setTimelineMemory(pacer::reserveMemory);
            HistoryReport report = new HistoryReport(snapshot);
            return search
                .address()
                .map(address -> report.ofAddress(request, address))
                .orElseGet(
                    () ->
                        report.ofSubscriber(
                            request, search, (int) limit(request.getSearch()), pacer));
          }
        });
  }

  private static void run(
      LookupCaller caller,
      ScanPacer pacer,
      String call,
      String search,
      LongSupplier results,
      Runnable lookup) {
    try {
      LookupAudit.run(caller, call, search, results, lookup);
    } finally {
      pacer.releaseMemory();
    }
  }

  /** Runs the reader on a new snapshot, with one of the permits if it scans or takes long. */
  @CanIgnoreReturnValue
  private <T> T read(
      Semaphore permits, boolean isScan, ScanPacer pacer, Function<LookupSnapshot, T> reader) {
    return pacer.withPermit(
        permits,
        isScan,
        () -> {
          try (LookupSnapshot snapshot = LookupSnapshot.open(context)) {
            return reader.apply(snapshot);
          }
        });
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
        ScanPacer.Clock.SYSTEM, limits, timeout, context.isBusy(), checkCancelled, onProgress);
  }

  /** Aborts the running scans, so that they release their snapshots. Does not wait for them. */
  @Override
  public void close() {
    isClosed = true;
    counter.close();
  }
}
