package bindery.kea.ha;

import bindery.feeder.ClientLimit;
import bindery.feeder.FeedStream;
import bindery.kea.InvalidClientException;
import bindery.kea.KeaLease;
import bindery.kea.LeaseJson;
import bindery.kea.MalformedRowException;
import bindery.kea.ha.KeaServers.Survey;
import bindery.model.LeaseKey;
import bindery.v1.EndSync;
import bindery.v1.Exchange;
import bindery.v1.Item;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the cluster with Kea in full: tells every lease that a client holds, page by page, as a
 * copy within a sync, so that what Kea does not hold is let go of at its end. Of a pair both are
 * read, as {@link KeaServers} says. Updates that arrive meanwhile count as told. Kea is never made
 * to stop for it. One thread.
 */
final class Reconciler {
  private static final Logger LOG = LoggerFactory.getLogger(Reconciler.class);
  private static final int PAGES_MAX = 1_000_000;
  private static final int FAULTS_TOLD_MAX = 20;
  private static final int MARKERS_MAX = 100_000;

  private final LiveFeed feed;
  private final int pageLeases;
  private final int endedMax;
  private final InstantSource keaClock;
  private final HaMetrics metrics;
  private final Overtakings overtakings;
  private final Reports reports;
  private final UnreportedLeases unreported;
  private final OwnLeases ownLeases;
  private final RefusedCopies refusedCopies;
  private final YoungLeases young;
  private long longestSeconds; // of the leases that the comparison has found

  /**
   * Into that feed.
   *
   * @param pageLeases how many leases to ask for at a time; Kea answers nobody else meanwhile
   * @param endedMax of how many leases that one server has ended are kept until all are read
   * @param keaClock by which Kea's leases run
   * @param known told of the leases that are found
   */
  Reconciler(
      LiveFeed feed,
      int pageLeases,
      int endedMax,
      InstantSource keaClock,
      HaMetrics metrics,
      KnownLeases known) {
    this.feed = feed;
    this.pageLeases = pageLeases;
    this.endedMax = endedMax;
    this.keaClock = keaClock;
    this.metrics = metrics;
    overtakings = known.overtakings();
    reports = known.reports();
    unreported = known.unreported();
    ownLeases = known.ownLeases();
    refusedCopies = known.refusedCopies();
    young = known.young();
  }

  /** Counts what could not be told, and tells of the first ones. */
  private static final class Faults {
    private final AtomicLong count = new AtomicLong();
    private final AtomicLong skipped = new AtomicLong();
    private final Queue<Item> markers = new LinkedBlockingQueue<>(MARKERS_MAX);

    /** Reports a lease that is skipped because of its client; the resync stays complete. */
    void skip(String address, String reason) {
      if (skipped.incrementAndGet() <= FAULTS_TOLD_MAX) {
        LOG.warn("event=kea_lease_refused {}: {}; skipped", address, reason);
      }
    }

    /** Sorts the rejects of a lease's copy into skipped leases and faults. */
    void note(String address, Exchange copy, Delivery delivery) {
      for (String reason : delivery.rejects().values()) {
        if (!delivery.overLimit().isEmpty() && markers.offer(ClientLimit.marker(copy))) {
          skip(address, reason);
        } else {
          add(address, reason);
        }
      }
    }

    void add(String what, String reason) {
      if (count.incrementAndGet() <= FAULTS_TOLD_MAX) {
        LOG.warn("event=kea_lease_refused {}: {}", what, reason);
      }
    }

    long count() {
      return count.get();
    }
  }

  /** How a comparison ended. */
  enum Outcome {
    /** Every lease was told: the cluster holds now what Kea does. */
    WHOLE,
    /** All were read, and some refused: nothing is let go of. */
    REFUSED,
    /** A server was read, and another that may know of leases was not: nothing is let go of. */
    INCOMPLETE,
    /** None was read, or the cluster went away: nothing is let go of. */
    BROKEN_OFF
  }

  /** How long after a comparison the next one begins by itself. Any thread. */
  Duration every() {
    return unreported.every();
  }

  /**
   * Compares once; blocks for all of it. If not everything could be told, the sync ends as
   * incomplete, which ends a source's first sync all the same: relays are answered with what is
   * known, and only what would be empty is withheld from them.
   *
   * @param survey whom to read, and who is missed
   * @param isAfterGap whether updates may have been missed, so that leases may be new to the
   *     cluster
   */
  Outcome run(Survey survey, boolean isAfterGap) throws InterruptedException {
    long begun = System.nanoTime();
    Faults faults = new Faults();
    List<String> read = new ArrayList<>();
    List<String> missed = survey.doubts();
    longestSeconds = 0;
    unreported.begin(keaClock.instant().getEpochSecond(), isAfterGap);
    reports.begin();
    young.begin();
    refusedCopies.begin(survey.ahead(), System.currentTimeMillis() / 1_000);
    boolean isOver = false;
    try {
      long stream = feed.awaitStream();
      put(stream, LiveFeed.BEGIN_SYNC, faults);
      EndedLeases ended = new EndedLeases(endedMax);
      for (KeaServer kea : survey.toRead()) {
        try {
          boolean isNew = refusedCopies.isDue(kea);
          long told = readPages(kea, lease -> tell(lease, isNew, stream, faults, ended));
          read.add(kea.uri() + ": " + told + " leases held");
        } catch (IOException e) {
          LOG.warn("event=kea_reconcile_broken {}", e.getMessage());
          missed.add(String.valueOf(e.getMessage()));
        }
      }
      if (missed.isEmpty() && read.size() > 1) {
        tellEnded(survey.toRead(), ended, stream, missed);
      }
      feed.awaitCopies(stream);
      for (Item marker : faults.markers) {
        put(stream, marker, faults);
      }
      feed.awaitCopies(stream);
      if (missed.isEmpty() && refusedCopies.isAny()) {
        lookIntoRefused(survey.toRead(), stream, missed);
      }
      boolean isIncomplete = !missed.isEmpty() || faults.count() > 0;
      EndSync end = EndSync.newBuilder().setIncomplete(isIncomplete).build();
      put(stream, Item.newBuilder().setEndSync(end).build(), faults);
      feed.awaitCopies(stream);
      isOver = !read.isEmpty();
    } catch (BrokenOffException e) {
      LOG.warn("event=kea_reconcile_broken {}", e.getMessage());
    }
    Outcome outcome = Outcome.BROKEN_OFF;
    if (isOver && !missed.isEmpty()) {
      outcome = Outcome.INCOMPLETE;
    } else if (isOver) {
      outcome = faults.count() > 0 ? Outcome.REFUSED : Outcome.WHOLE;
    }
    if (outcome == Outcome.WHOLE) {
      overtakings.compared();
      refusedCopies.end(survey.toRead());
      ownLeases.longest(longestSeconds);
      young.end();
      unreported.end();
    }
    metrics.reconciled(outcome);
    long millis = (System.nanoTime() - begun) / 1_000_000;
    log(outcome, String.join("; ", read), String.join("; ", missed), faults.count(), millis);
    return outcome;
  }

  private static void log(Outcome outcome, String read, String missed, long refused, long millis) {
    switch (outcome) {
      case WHOLE -> LOG.info("event=kea_reconciled {}; {} ms", read, millis);
      case REFUSED ->
          LOG.warn(
              "event=kea_reconcile_refused {}; {} of them refused; {} ms: nothing is let go of",
              read,
              refused,
              millis);
      case INCOMPLETE ->
          LOG.warn(
              "event=kea_reconcile_incomplete {}; not read: {}; {} ms: nothing is let go of, and it is"
                  + " tried again",
              read,
              missed,
              millis);
      case BROKEN_OFF ->
          LOG.warn(
              "event=kea_reconcile_broken {}; {} ms: nothing is let go of, and it is tried again",
              missed.isEmpty() ? "the cluster went away" : missed,
              millis);
    }
  }

  /** What is done with each lease of a server. */
  private interface Reader {
    /** Whether a client holds it. */
    boolean read(JsonNode lease) throws BrokenOffException, InterruptedException;
  }

  private long readPages(KeaServer kea, Reader reader)
      throws IOException, BrokenOffException, InterruptedException {
    long held = 0;
    String from = KeaServer.START;
    for (int page = 0; page < PAGES_MAX; page++) {
      List<JsonNode> leases = kea.page(from, pageLeases);
      for (JsonNode lease : leases) {
        held += reader.read(lease) ? 1 : 0;
      }
      if (leases.size() < pageLeases) {
        return held;
      }
      String last = leases.get(leases.size() - 1).path("ip-address").asText("");
      if (last.isEmpty() || last.equals(from)) {
        throw new IOException(kea.uri() + ": a page behind " + from + " that ends with no other");
      }
      from = last;
    }
    throw new IOException(kea.uri() + ": more than " + PAGES_MAX + " pages (name a larger --page)");
  }

  private void tellEnded(List<KeaServer> keas, EndedLeases ended, long stream, List<String> missed)
      throws BrokenOffException, InterruptedException {
    if (!ended.isFull()) {
      for (Item item : ended.items()) {
        putEnd(stream, item);
      }
      return;
    }
    for (KeaServer kea : keas) {
      try {
        readPages(kea, lease -> tellEnded(lease, stream));
      } catch (IOException e) {
        missed.add(String.valueOf(e.getMessage()));
      }
    }
  }

  private void lookIntoRefused(List<KeaServer> keas, long stream, List<String> missed)
      throws BrokenOffException, InterruptedException {
    long now = keaClock.instant().getEpochSecond();
    for (KeaServer kea : keas) {
      try {
        readPages(kea, this::hear);
      } catch (IOException e) {
        missed.add(String.valueOf(e.getMessage()));
      }
    }
    for (Map.Entry<LeaseKey, Item> again : refusedCopies.again().entrySet()) {
      feed.putCopy(
          stream,
          again.getValue(),
          told -> {
            if (!told.stale().isEmpty()) {
              // A server's clock may be ahead of the other's.
              long cltt = again.getValue().getExchange().getCltt();
              reports.keptOut(again.getKey(), Math.max(now, cltt));
            }
          });
    }
    feed.awaitCopies(stream);
  }

  private boolean hear(JsonNode lease) {
    try {
      KeaLease read = LeaseJson.read(lease);
      if (isHeld(read)) {
        refusedCopies.heard(read.exchange());
      }
    } catch (MalformedRowException e) {
      LOG.debug("event=kea_lease_refused {}", e.getMessage()); // told when it was read first
    }
    return false;
  }

  private boolean tellEnded(JsonNode lease, long stream)
      throws BrokenOffException, InterruptedException {
    try {
      KeaLease read = LeaseJson.read(lease);
      Optional<Item> end = isHeld(read) ? Optional.empty() : EndedLeases.item(read);
      if (end.isPresent()) {
        putEnd(stream, end.get());
      }
    } catch (MalformedRowException e) {
      LOG.debug("event=kea_lease_refused {}", e.getMessage()); // told when it was read first
    }
    return false;
  }

  private void putEnd(long stream, Item end) throws BrokenOffException, InterruptedException {
    feed.putCopy(
        stream,
        end,
        told -> {
          if (told.isNews()) { // one that the cluster refuses held nothing there
            reports.ended(end.getExchange());
          }
        });
  }

  private boolean isHeld(KeaLease lease) {
    return lease.isActive(keaClock.instant().getEpochSecond());
  }

  // Only what a client holds may be told as a copy; whatever else stands there is let go of. Of a
  // server that is read for the first time it is looked whether the cluster takes its leases.
  private boolean tell(
      JsonNode lease, boolean isNewServer, long stream, Faults faults, EndedLeases ended)
      throws BrokenOffException, InterruptedException {
    String address = lease.path("ip-address").asText("a lease without ip-address");
    try {
      KeaLease read = LeaseJson.read(lease);
      if (!isHeld(read)) {
        ended.add(read);
        return false;
      }
      longestSeconds = Math.max(longestSeconds, read.valid());
      reports.found(read.key(), read.cltt());
      Exchange held = read.exchange();
      long now = keaClock.instant().getEpochSecond();
      boolean isToldAnew = young.read(read.key(), read.cltt(), now) && unreported.isStanding();
      boolean isCopy = !isToldAnew && !overtakings.isUnanswered(held);
      Item item = Item.newBuilder().setExchange(held.toBuilder().setCopy(isCopy)).build();
      if (item.getSerializedSize() > FeedStream.ITEM_BYTES_MAX) {
        faults.add(address, "relays of " + item.getSerializedSize() + " octets");
        return false;
      }
      feed.putCopy(
          stream,
          item,
          told -> {
            faults.note(address, held, told);
            if (isCopy && told.isNews()) {
              unreported.found(address, read.cltt());
            }
          });
      if (isNewServer && refusedCopies.isAhead()) {
        refusedCopies.refused(read.key(), held.getClient());
      } else if (isNewServer) {
        feed.putCopy(
            stream,
            RefusedCopies.seen(held, read.key()),
            told -> {
              if (!told.stale().isEmpty()) {
                refusedCopies.refused(read.key(), held.getClient());
              }
            });
      }
      return true;
    } catch (InvalidClientException e) {
      faults.skip(address, String.valueOf(e.getMessage()));
      return false;
    } catch (MalformedRowException e) {
      faults.add(address, String.valueOf(e.getMessage()));
      return false;
    }
  }

  private void put(long stream, Item item, Faults faults)
      throws BrokenOffException, InterruptedException {
    feed.putCopy(
        stream,
        item,
        told -> told.rejects().values().forEach(reason -> faults.add("the sync", reason)));
  }
}
