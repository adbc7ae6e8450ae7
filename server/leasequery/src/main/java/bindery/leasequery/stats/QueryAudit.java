package bindery.leasequery.stats;

import bindery.logging.QueryLog;
import bindery.model.Ipv6Address;
import bindery.v1.RequestorQuery;
import bindery.wire.ActiveQuery;
import bindery.wire.Incoming;
import bindery.wire.LeaseQuery;
import bindery.wire.QueryKey;
import bindery.wire.Status;
import bindery.wire.StatusCode;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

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

  private static final int LOGGED_OPTIONS_MAX = 32;

  private final Transport transport;
  private final InetSocketAddress from;
  private final int transactionId;
  private final Supplier<String> description;
  private final Supplier<String> summary;
  // These three are set before the record is shared.
  private @Nullable InetSocketAddress proxy;
  private Set<Integer> options = Set.of();
  private Ipv6Address link = Ipv6Address.UNSPECIFIED;

  // Whether this is an active query that has sent a message.
  private volatile boolean isServed;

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
  public static QueryAudit of(RequestorAddress requestor, Incoming incoming) {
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
    // The summary outlives the query, so it must not hold the query's options.
    QueryKey key = query.key();
    Ipv6Address link = query.linkAddress();
    return new QueryAudit(
            transport,
            from,
            query.transactionId(),
            () -> describe(query),
            () -> summarize(key, link))
        .requesting(query.requestedOptions(), link);
  }

  private static QueryAudit of(Transport transport, InetSocketAddress from, ActiveQuery query) {
    String summary =
        "active "
            + query
                .filter()
                .map(filter -> summarize(filter.key(), filter.linkAddress()))
                .orElse("all");
    return new QueryAudit(
            transport,
            from,
            query.transactionId(),
            () -> "active=true " + query.filter().map(QueryAudit::describe).orElse("type=0"),
            () -> summary)
        .requesting(
            query.requestedOptions(),
            query.filter().map(LeaseQuery::linkAddress).orElse(Ipv6Address.UNSPECIFIED));
  }

  private QueryAudit requesting(Set<Integer> codes, Ipv6Address linkAddress) {
    options = codes;
    link = linkAddress;
    return this;
  }

  private String formatOptions() {
    StringJoiner listed = new StringJoiner(",").setEmptyValue("none");
    Iterator<Integer> codes = options.iterator();
    for (int i = 0; i < LOGGED_OPTIONS_MAX && codes.hasNext(); i++) {
      listed.add(codes.next().toString());
    }
    return codes.hasNext() ? listed + ",..." : listed.toString();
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
    int type = refused.queryType();
    return new QueryAudit(
        transport, from, refused.transactionId(), () -> "type=" + type, () -> "type " + type);
  }

  private static String summarize(QueryKey key, Ipv6Address linkAddress) {
    String value = key.text();
    String link = "link " + linkAddress;
    return value.isEmpty()
        ? link
        : key.word() + " " + value + (linkAddress.isUnspecified() ? "" : " " + link);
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

  /** Records that a running active query has sent a message, so its requestor is being served. */
  public void recordProgress(LastQueries lastQueries) {
    isServed = true;
    long now = System.currentTimeMillis();
    InetAddress address = from.getAddress();
    lastQueries.recordProgress(
        address,
        new EndedQuery(
            address, now, transport, summary, 0, 0, QueryOutcome.ANSWERED, Status.SUCCESS),
        now);
  }

  public void logUnanswered(LastQueries lastQueries, QueryOutcome outcome) {
    log(lastQueries, -1, 0, 0, 0, outcome, Status.SUCCESS);
  }

  /**
   * Logs a query that has ended, and records it as its requestor's last one.
   *
   * <p>A closed connection is the normal end of an active query that was served, and is only
   * logged. After a power cut, the node notices it later than the requestor's next queries, whose
   * results it must not hide.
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
    long millis = elapsedNanos / 1_000_000;
    long now = System.currentTimeMillis();
    InetAddress address = from.getAddress();
    EndedQuery ended =
        new EndedQuery(address, now, transport, summary, bindings, millis, outcome, status);
    if (status.code().equals(StatusCode.NOT_CONFIGURED)) {
      lastQueries.recordNotConfigured(address, ended, link);
    } else if (outcome != QueryOutcome.CUT_OFF || !isServed) {
      boolean isAnswered = outcome == QueryOutcome.ANSWERED || outcome == QueryOutcome.EMPTY;
      lastQueries.record(address, ended, isAnswered ? now : 0);
    }
    if (QueryLog.isEnabled()) {
      // Concatenation needs less CPU time than a pattern with this many arguments.
      QueryLog.write(
          "event=query by="
              + LeasequeryStats.label(transport)
              + " from="
              + new RequestorAddress(from, proxy)
              + " xid="
              + HexFormat.of().toHexDigits(transactionId, 6)
              + " "
              + description.get()
              + " options="
              + formatOptions()
              + " revision="
              + revision
              + " bindings="
              + bindings
              + " octets="
              + bytesSent
              + " ms="
              + millis
              + " outcome="
              + LeasequeryStats.label(outcome)
              + (status.isSuccess() ? "" : " status=\"" + status + "\""));
    }
  }

  private record EndedQuery(
      InetAddress requestor,
      long endMillis,
      Transport transport,
      Supplier<String> summary,
      long bindings,
      long millis,
      QueryOutcome outcome,
      Status status)
      implements Supplier<RequestorQuery> {
    @Override
    public RequestorQuery get() {
      return RequestorQuery.newBuilder()
          .setRequestor(NetUtil.toAddressString(requestor))
          .setEndMillis(endMillis)
          .setTransport(LeasequeryStats.label(transport))
          .setQuery(summary.get())
          .setBindings(bindings)
          .setDurationMillis(millis)
          .setOutcome(LeasequeryStats.label(outcome))
          .setStatus(status.isSuccess() ? "" : status.toString())
          .build();
    }
  }
}
