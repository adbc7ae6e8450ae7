package bindery.wire;

import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.OptionCode;
import bindery.wire.QueryType.Assigned;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Parses the LQ_QUERY and the related options of one query message, after {@link QueryDecoder} has
 * identified the requestor.
 *
 * <pre>{@code
 * LEASEQUERY := header CLIENTID LQ_QUERY [SERVERID] [ORO] [LQ_START_TIME] [LQ_END_TIME] [VSS]
 * LQ_QUERY   := 002c len(2) query-type(1) link-address(16) [option that the type requires] [ORO]
 *               [LQ_START_TIME] [LQ_END_TIME] [VSS]
 *
 * 002c 0011 04 20010db8000a00000000000000001000      by link-address 2001:db8:a::1000
 * }</pre>
 *
 * <p>Requested options after the first 1,024 are ignored. Single use; not thread-safe.
 */
final class QueryReader {
  private static final int LQ_QUERY_SIZE_MIN = 17;
  // An ORO is only a hint, and each code uses many times its wire size while the query runs.
  private static final int REQUESTED_OPTIONS_MAX = 1_024;
  private static final int VSS_TYPE_GLOBAL = 255;

  private final OctetReader message;
  private final OctetReader lqQuery;
  private final boolean isBulk;
  private final TreeSet<Integer> requestedOptions = new TreeSet<>();
  private final TreeSet<Integer> topLevelRequestedOptions = new TreeSet<>();
  private boolean baseTimeRequested;
  private OptionalLong startTime = OptionalLong.empty();
  private OptionalLong endTime = OptionalLong.empty();
  private Optional<Bytes> vss = Optional.empty();

  /**
   * Creates a reader.
   *
   * @param message positioned at its first option; must contain only complete options
   * @param lqQuery the data of the first LQ_QUERY
   * @param isBulk true for TCP; over UDP the bulk types are refused and time options ignored
   */
  QueryReader(OctetReader message, OctetReader lqQuery, boolean isBulk) {
    this.message = message;
    this.lqQuery = lqQuery;
    this.isBulk = isBulk;
  }

  /**
   * Reads the query.
   *
   * @throws MalformedMessageException if it violates the wire format
   * @throws RefusalException if it is readable but must be refused
   */
  LeaseQuery read(int transactionId, Duid requestor)
      throws MalformedMessageException, RefusalException {
    if (lqQuery.remaining() < LQ_QUERY_SIZE_MIN) { // V-07
      throw new MalformedMessageException(
          lqQuery.offset(),
          "at least 17 octets of LQ_QUERY",
          OctetReader.formatOctets(lqQuery.remaining()));
    }
    QueryType type = new QueryType(lqQuery.uint8("query-type"));
    if (!isBulk && type.isBulk()) { // U-02
      throw new RefusalException(
          StatusCode.NOT_ALLOWED,
          "query-type " + type.code() + " is not allowed over UDP; send it over TCP");
    }
    Ipv6Address linkAddress = lqQuery.address("link-address");
    QueryKey key = readQueryOptions(type, linkAddress);
    readMessageOptions();
    if (startTime.isPresent()
        && endTime.isPresent()
        && startTime.getAsLong() > endTime.getAsLong()) { // V-27
      throw malformed(
          "LQ_START_TIME "
              + startTime.getAsLong()
              + " is later than LQ_END_TIME "
              + endTime.getAsLong()
              + " (expected at or before it)");
    }
    return new LeaseQuery(
        transactionId,
        requestor,
        key,
        linkAddress,
        requestedOptions,
        baseTimeRequested,
        startTime,
        endTime,
        vss);
  }

  /** Reads an ACTIVELEASEQUERY like {@link #read}, and refuses an end time. */
  ActiveQuery readActive(int transactionId, Duid requestor)
      throws MalformedMessageException, RefusalException {
    LeaseQuery query = read(transactionId, requestor);
    checkNoEndTime();
    return new ActiveQuery(
        transactionId,
        requestor,
        Optional.of(query.changedWithin(OptionalLong.empty(), OptionalLong.empty())),
        query.requestedOptions(),
        query.baseTimeRequested(),
        query.startTime());
  }

  /** Reads an ACTIVELEASEQUERY without LQ_QUERY, which selects all bindings. */
  static ActiveQuery readActive(OctetReader message, int transactionId, Duid requestor)
      throws MalformedMessageException, RefusalException {
    QueryReader reader = new QueryReader(message, OctetReader.of(new byte[0], 0, 0), true);
    reader.readMessageOptions();
    reader.checkNoEndTime();
    return new ActiveQuery(
        transactionId,
        requestor,
        Optional.empty(),
        reader.topLevelRequestedOptions,
        reader.baseTimeRequested,
        reader.startTime);
  }

  private void checkNoEndTime() throws RefusalException {
    if (endTime.isPresent()) {
      throw malformed("ACTIVELEASEQUERY must not contain LQ_END_TIME");
    }
  }

  /**
   * Returns true if the readable part of an ORO lists LQ_BASE_TIME. A refusal must carry base-time
   * too (S-72).
   *
   * @param message positioned at its first option
   * @param lqQuery the data of LQ_QUERY; null if there is none
   */
  static boolean requestsBaseTime(OctetReader message, @Nullable OctetReader lqQuery) {
    try {
      if (listsBaseTime(new OptionReader(message.copy()))) {
        return true;
      }
      if (lqQuery == null) {
        return false;
      }
      OctetReader inside = lqQuery.copy();
      inside.slice(LQ_QUERY_SIZE_MIN, "LQ_QUERY");
      return listsBaseTime(new OptionReader(inside));
    } catch (MalformedMessageException e) {
      return false;
    }
  }

  private static boolean listsBaseTime(OptionReader options) throws MalformedMessageException {
    while (options.next()) {
      OctetReader data = options.data();
      while (options.code() == OptionCode.OPTION_REQUEST && data.remaining() > 1) {
        if (data.uint16("requested-option-code") == OptionCode.LQ_BASE_TIME) {
          return true;
        }
      }
    }
    return false;
  }

  /** Returns the query type code as sent; 0 if LQ_QUERY is missing or empty. */
  static int queryType(@Nullable OctetReader lqQuery) throws MalformedMessageException {
    return lqQuery == null || lqQuery.remaining() == 0 ? 0 : lqQuery.copy().uint8("query-type");
  }

  private QueryKey readQueryOptions(QueryType type, Ipv6Address linkAddress)
      throws MalformedMessageException, RefusalException {
    Assigned assigned = type.assigned().orElse(null);
    if (assigned == null) { // V-08
      throw new RefusalException(
          StatusCode.UNKNOWN_QUERY_TYPE,
          "unknown query-type "
              + type.code()
              + " in LQ_QUERY (expected 1.."
              + Assigned.CODE_MAX
              + ")");
    }
    int required = assigned.option();
    if (assigned == Assigned.BY_LINK_ADDRESS && linkAddress.isUnspecified()) { // V-11
      throw malformed(type + " cannot use link-address :: (expected an address on the link)");
    }
    QueryKey key = required == QueryType.NO_OPTION ? assigned.read(lqQuery) : null;
    OptionReader options = new OptionReader(lqQuery);
    while (options.next()) {
      if (options.code() == OptionCode.OPTION_REQUEST) {
        readOptionRequest(options.data(), requestedOptions);
      } else if (options.code() == OptionCode.VSS) {
        readVss(options.data());
      } else if (isTimeOption(options.code())) {
        readTimeOption(options.code(), options.data());
      } else if (options.code() == required) {
        if (key != null) { // V-16
          throw malformed(type + " with more than one option " + required + " (expected one)");
        }
        key = assigned.read(options.data());
      }
    }
    if (key == null) { // V-09
      throw malformed(type + " without option " + required + " in LQ_QUERY (expected one)");
    }
    return key;
  }

  private void readMessageOptions() throws MalformedMessageException, RefusalException {
    int lqQueries = 0;
    OptionReader options = new OptionReader(message.copy());
    while (options.next()) {
      switch (options.code()) {
        case OptionCode.LQ_QUERY -> lqQueries++;
        case OptionCode.OPTION_REQUEST ->
            readOptionRequest(options.data(), topLevelRequestedOptions);
        case OptionCode.VSS -> readVss(options.data());
        default -> {
          // V-15: other options are ignored.
          if (isTimeOption(options.code())) {
            readTimeOption(options.code(), options.data());
          }
        }
      }
    }
    if (lqQueries > 1) { // V-16
      throw malformed(lqQueries + " LQ_QUERY options (expected one)");
    }
    requestedOptions.addAll(topLevelRequestedOptions); // some routers put their only ORO there
    if (isBulk) {
      baseTimeRequested = topLevelRequestedOptions.contains(OptionCode.LQ_BASE_TIME); // T-12
    } else { // U-17
      requestedOptions.remove(OptionCode.LQ_BASE_TIME);
    }
  }

  // The RFCs do not say whether these belong inside or outside LQ_QUERY, so accept both (S-74).
  private boolean isTimeOption(int code) {
    return isBulk && (code == OptionCode.LQ_START_TIME || code == OptionCode.LQ_END_TIME); // U-17
  }

  private void readTimeOption(int code, OctetReader data)
      throws MalformedMessageException, RefusalException {
    if (code == OptionCode.LQ_START_TIME) {
      startTime = readTime(startTime, data, "LQ_START_TIME");
    } else {
      endTime = readTime(endTime, data, "LQ_END_TIME");
    }
  }

  private static void readOptionRequest(OctetReader data, Set<Integer> codes)
      throws MalformedMessageException {
    if (data.remaining() % 2 != 0) { // V-10
      throw new MalformedMessageException(
          data.offset(),
          "an even number of octets of ORO",
          OctetReader.formatOctets(data.remaining()));
    }
    while (data.remaining() > 0) {
      int code = data.uint16("requested-option-code");
      boolean isAlwaysKept = code == OptionCode.LQ_BASE_TIME || code == OptionCode.LQ_RELAY_DATA;
      if (isAlwaysKept || codes.size() < REQUESTED_OPTIONS_MAX) {
        codes.add(code);
      }
    }
  }

  private static OptionalLong readTime(OptionalLong earlier, OctetReader data, String name)
      throws MalformedMessageException, RefusalException {
    if (earlier.isPresent()) {
      throw malformed("more than one " + name + " (expected at most one)");
    }
    data.requireExactly(4, name);
    return OptionalLong.of(data.uint32(name));
  }

  /** Reads the VSS option and refuses any VPN but the global one (V-28). */
  private void readVss(OctetReader data) throws MalformedMessageException, RefusalException {
    if (vss.isPresent()) {
      throw malformed("more than one VSS (expected at most one)");
    }
    int offset = data.offset();
    Bytes octets = data.rest();
    if (octets.isEmpty()) {
      throw new MalformedMessageException(offset, "at least 1 octet of VSS", "0 octets");
    }
    if (octets.at(0) != VSS_TYPE_GLOBAL) {
      throw new RefusalException(
          StatusCode.NOT_ALLOWED,
          "the VSS option selects VPN "
              + octets
              + ", which is not supported (expected no VSS option, or the global VPN)");
    }
    if (octets.size() > 1) {
      throw new MalformedMessageException(
          offset, "1 octet of VSS for the global VPN", octets.size() + " octets");
    }
    vss = Optional.of(octets);
  }

  private static RefusalException malformed(String text) {
    return new RefusalException(StatusCode.MALFORMED_QUERY, text);
  }
}
