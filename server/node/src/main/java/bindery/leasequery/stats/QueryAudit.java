package bindery.leasequery.stats;

import bindery.v1.RequestorQuery;
import bindery.wire.ActiveQuery;
import bindery.wire.Incoming;
import bindery.wire.LeaseQuery;
import bindery.wire.QueryKey;
import bindery.wire.Status;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes one line per decoded query, answered or not, to the {@code bindery.audit} logger: the
 * requestor, the query and the outcome.
 *
 * <p>A message that cannot be decoded is logged as a discarded message instead, and one that is
 * dropped before decoding is only counted. A UDP retransmission of a query in flight gets no line
 * of its own.
 *
 * <p>{@code event=query by=tcp from=[2001:db8:ff::1]:49152 xid=0a1b2c type=3 relay=00:03:00:01:aa
 * link=:: options=47 revision=4711 bindings=25000 octets=5012345 ms=23 outcome=answered}
 *
 * <p>Behind a proxy, {@code from} is the requestor's own address, and {@code proxy=} follows it.
 */
public final class QueryAudit {
  private static final Logger LOG = LoggerFactory.getLogger("bindery.audit");

  private static final int LOGGED_OPTIONS_MAX = 32;

  private final Transport transport;
  private final InetSocketAddress from;
  private final int transactionId;
  private final Supplier<String> description;
  private final Supplier<String> summary;
  // These two are set before the record is shared.
  private @Nullable InetSocketAddress proxy;
  private Set<Integer> options = Set.of();

  private QueryAudit(
      Transport transport,
      InetSocketAddress from,
      int transactionId,
      Supplier<String> description,
      Supplier<String> summary) {
    this.transport = transport;
    this.from = from;
    this.transactionId = transactionId;
    this.description = description;
    this.summary = summary;
  }

  /**
   * Creates the audit record of a valid or refused query.
   *
   * @throws IllegalArgumentException for any other message
   */
  public static QueryAudit of(Transport transport, InetSocketAddress from, Incoming incoming) {
    if (incoming instanceof Incoming.Query request) {
      return of(transport, from, request.query());
    }
    if (incoming instanceof Incoming.Refused refused) {
      return of(transport, from, refused);
    }
    if (incoming instanceof Incoming.Active active) {
      return of(transport, from, active.query());
    }
    throw new IllegalArgumentException("not a query: " + incoming);
  }

  /** Creates the audit record of a query over TCP, with the proxy if there is one. */
  public static QueryAudit of(Requestor requestor, Incoming incoming) {
    QueryAudit audit = of(Transport.TCP, requestor.socketAddress(), incoming);
    audit.proxy = requestor.proxy();
    return audit;
  }

  /** Returns the query type code for the metrics; 0 if there is none. */
  public static int queryType(Incoming incoming) {
    if (incoming instanceof Incoming.Query request) {
      return request.query().type().code();
    }
    if (incoming instanceof Incoming.Active active) {
      return active.query().filter().map(filter -> filter.type().code()).orElse(0);
    }
    return incoming instanceof Incoming.Refused refused ? refused.queryType() : 0;
  }

  private static QueryAudit of(Transport transport, InetSocketAddress from, LeaseQuery query) {
    return new QueryAudit(
            transport, from, query.transactionId(), () -> describe(query), () -> summarize(query))
        .requesting(query.requestedOptions());
  }

  private static QueryAudit of(Transport transport, InetSocketAddress from, ActiveQuery query) {
    return new QueryAudit(
            transport,
            from,
            query.transactionId(),
            () -> "active=true " + query.filter().map(QueryAudit::describe).orElse("type=0"),
            () -> "active " + query.filter().map(QueryAudit::summarize).orElse("all"))
        .requesting(query.requestedOptions());
  }

  private QueryAudit requesting(Set<Integer> codes) {
    options = codes;
    return this;
  }

  private String formatOptions() {
    String listed =
        options.stream()
            .limit(LOGGED_OPTIONS_MAX)
            .map(String::valueOf)
            .collect(Collectors.joining(","));
    return options.isEmpty()
        ? "none"
        : listed + (options.size() > LOGGED_OPTIONS_MAX ? ",..." : "");
  }

  private static String describe(LeaseQuery query) {
    return "type="
        + query.type().code()
        + " "
        + describe(query.key())
        + "link="
        + query.linkAddress();
  }

  private static QueryAudit of(
      Transport transport, InetSocketAddress from, Incoming.Refused refused) {
    return new QueryAudit(
        transport,
        from,
        refused.transactionId(),
        () -> "type=" + refused.queryType(),
        () -> "type " + refused.queryType());
  }

  private static String summarize(LeaseQuery query) {
    String value = query.key().text();
    String link = "link " + query.linkAddress();
    return value.isEmpty()
        ? link
        : query.key().word()
            + " "
            + value
            + (query.linkAddress().isUnspecified() ? "" : " " + link);
  }

  private static String describe(QueryKey key) {
    String value = key.text(); // empty for a query by link, whose address follows anyway
    return value.isEmpty() ? "" : key.word() + "=" + value + " ";
  }

  public String from() {
    return NetUtil.toSocketAddressString(from);
  }

  public String description() {
    return description.get();
  }

  public void logUnanswered(LastQueries lastQueries, QueryOutcome outcome) {
    log(lastQueries, -1, 0, 0, 0, outcome, Status.SUCCESS);
  }

  /**
   * Logs a query that has ended, and records it as its requestor's last one.
   *
   * @param revision of the answer's snapshot; -1 if there was none
   * @param status omitted from the line if it is Success
   */
  public void log(
      LastQueries lastQueries,
      long revision,
      long bindings,
      long bytesSent,
      long elapsedNanos,
      QueryOutcome outcome,
      Status status) {
    String outcomeName = LeasequeryStats.label(outcome);
    lastQueries.record(
        RequestorQuery.newBuilder()
            .setRequestor(NetUtil.toAddressString(from.getAddress()))
            .setEndMillis(System.currentTimeMillis())
            .setTransport(LeasequeryStats.label(transport))
            .setQuery(summary.get())
            .setBindings(bindings)
            .setDurationMillis(elapsedNanos / 1_000_000)
            .setOutcome(outcomeName)
            .setStatus(status.isSuccess() ? "" : status.toString())
            .build());
    if (LOG.isInfoEnabled()) {
      LOG.info(
          "event=query by={} from={} xid={} {} options={} revision={} bindings={} octets={} ms={}"
              + " outcome={}{}",
          LeasequeryStats.label(transport),
          new Requestor(from, proxy),
          String.format(Locale.ROOT, "%06x", transactionId),
          description.get(),
          formatOptions(),
          revision,
          bindings,
          bytesSent,
          elapsedNanos / 1_000_000,
          outcomeName,
          status.isSuccess() ? "" : " status=\"" + status + "\"");
    }
  }
}
