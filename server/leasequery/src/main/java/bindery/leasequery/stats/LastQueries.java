package bindery.leasequery.stats;

import bindery.model.Ipv6Address;
import bindery.query.LastQueryRule;
import bindery.v1.RequestorQuery;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the last query of each requestor address, for {@code bindery relay list} and the health
 * checks, and the last addresses that were refused. When it is full, it forgets the requestor that
 * has been idle longest. It keeps NotConfigured apart from the other results, for the {@link
 * LastQueryRule}. Thread-safe.
 */
public final class LastQueries {
  static final int REQUESTORS_MAX = 10_000;

  private static final int UNLISTED_MAX = 16;

  /**
   * One requestor's queries. A stored entry has at least one of the two.
   *
   * @param query the last one that did not get NotConfigured
   * @param refusal a later one that did
   * @param refusedLinks newest first
   */
  private record Entry(
      @Nullable Supplier<RequestorQuery> query,
      @Nullable Supplier<RequestorQuery> refusal,
      List<Ipv6Address> refusedLinks,
      long answeredMillis) {
    static final Entry NONE = new Entry(null, null, List.of(), 0);

    RequestorQuery format() {
      List<String> links = refusedLinks.stream().map(Ipv6Address::toString).toList();
      return LastQueryRule.merge(
          Stream.of(refusal, query)
              .filter(Objects::nonNull)
              .map(
                  row ->
                      row.get().toBuilder()
                          .setAnsweredMillis(answeredMillis)
                          .addAllRefusedLinks(links)
                          .build())
              .toList());
    }
  }

  @GuardedBy("this") private final Map<InetAddress, Entry> oldestFirst = new LinkedHashMap<>();

  // Separate, so that a scan cannot displace the listed requestors.
  @GuardedBy("this") private final Map<InetAddress, Long> unlistedMillis = new LinkedHashMap<>();

  /**
   * Records a query, which is formatted only if it is ever listed.
   *
   * @param answeredMillis when its answer was complete; 0 if it failed
   */
  synchronized void record(
      InetAddress requestor, Supplier<RequestorQuery> query, long answeredMillis) {
    Entry previous = remove(requestor);
    put(
        requestor,
        new Entry(
            query,
            null,
            previous.refusedLinks,
            answeredMillis == 0 ? previous.answeredMillis : answeredMillis));
  }

  /**
   * Records a query that got NotConfigured.
   *
   * @param link its link-address; {@code ::} if it has none
   */
  synchronized void recordNotConfigured(
      InetAddress requestor, Supplier<RequestorQuery> query, Ipv6Address link) {
    Entry previous = remove(requestor);
    List<Ipv6Address> links =
        link.isUnspecified()
            ? previous.refusedLinks
            : Stream.concat(Stream.of(link), previous.refusedLinks.stream())
                .distinct()
                .limit(LastQueryRule.REFUSED_LINKS_MAX)
                .toList();
    put(requestor, new Entry(previous.query, query, links, previous.answeredMillis));
  }

  /**
   * Records a message of a running query, which is listed only if the requestor has no other,
   * except those that got NotConfigured.
   */
  synchronized void recordProgress(
      InetAddress requestor, Supplier<RequestorQuery> query, long millis) {
    Entry previous = oldestFirst.getOrDefault(requestor, Entry.NONE);
    put(
        requestor,
        new Entry(
            Objects.requireNonNullElse(previous.query, query),
            previous.refusal,
            previous.refusedLinks,
            millis));
  }

  @GuardedBy("this") private Entry remove(InetAddress requestor) {
    return Objects.requireNonNullElse(oldestFirst.remove(requestor), Entry.NONE);
  }

  @GuardedBy("this") private void put(InetAddress requestor, Entry entry) {
    oldestFirst.put(requestor, entry);
    trim(oldestFirst, REQUESTORS_MAX);
  }

  /** Records that an address was refused because it is not in the access list. */
  public synchronized void recordUnlisted(InetAddress address) {
    unlistedMillis.remove(address);
    unlistedMillis.put(address, System.currentTimeMillis());
    trim(unlistedMillis, UNLISTED_MAX);
  }

  private static void trim(Map<InetAddress, ?> map, int sizeMax) {
    if (map.size() > sizeMax) {
      map.remove(map.keySet().iterator().next());
    }
  }

  /** Returns the queries, oldest first and without the node's name. */
  public List<RequestorQuery> list() {
    List<Entry> entries;
    synchronized (this) {
      entries = List.copyOf(oldestFirst.values());
    }
    return entries.stream().map(Entry::format).toList();
  }

  /** Returns the last addresses that were refused since this time of the wall clock. */
  public synchronized List<String> unlistedSince(long millis) {
    return unlistedMillis.entrySet().stream()
        .filter(entry -> entry.getValue() >= millis)
        .map(entry -> NetUtil.toAddressString(entry.getKey()))
        .toList();
  }
}
