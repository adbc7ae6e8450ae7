package bindery.wire;

import bindery.model.OptionCode;
import bindery.model.RemoteId;
import com.google.errorprone.annotations.Immutable;
import java.util.Optional;

/**
 * Represents the query-type field of a leasequery (RFC 5007 4.1.2.1, RFC 5460 5.3). Codes that are
 * not {@link Assigned} are valid too.
 *
 * @param code 0..255
 */
public record QueryType(int code) {
  /** Marks a type that requires no option; not a valid option code. */
  static final int NO_OPTION = -1;

  @Immutable
  private interface KeyReader {
    QueryKey read(OctetReader data) throws MalformedMessageException;
  }

  /**
   * Lists the supported query types. Code that depends on the type should use a {@code switch}
   * without default, or {@link QueryKey.Cases}, so that the compiler flags it when a type is added.
   */
  public enum Assigned {
    /** RFC 5007 4.1.2.1. */
    BY_ADDRESS(1, "QUERY_BY_ADDRESS", "address", false, OptionCode.IA_ADDRESS, Assigned::address),
    /** RFC 5007 4.1.2.1. */
    BY_CLIENT_ID(
        2,
        "QUERY_BY_CLIENTID",
        "client",
        false,
        OptionCode.CLIENT_ID,
        data -> new QueryKey.ByClientId(data.duid("CLIENTID in LQ_QUERY"))),
    /** RFC 5460 5.3.1. */
    BY_RELAY_ID(
        3,
        "QUERY_BY_RELAY_ID",
        "relay",
        true,
        OptionCode.RELAY_ID,
        data -> new QueryKey.ByRelayId(data.duid("RELAY_ID in LQ_QUERY"))),
    /** RFC 5460 5.3.2. */
    BY_LINK_ADDRESS(
        4, "QUERY_BY_LINK_ADDRESS", "link", true, NO_OPTION, data -> new QueryKey.ByLink()),
    /** RFC 5460 5.3.3. */
    BY_REMOTE_ID(5, "QUERY_BY_REMOTE_ID", "remote", true, OptionCode.REMOTE_ID, Assigned::remote);

    /** The highest code. */
    public static final int CODE_MAX = values()[values().length - 1].code;

    private static final int IA_ADDRESS_SIZE_MIN = 24;

    private final int code;
    private final String text;
    private final String word;
    private final boolean isBulk;
    private final int option;
    private final KeyReader reader;

    Assigned(int code, String text, String word, boolean isBulk, int option, KeyReader reader) {
      this.code = code;
      this.text = text;
      this.word = word;
      this.isBulk = isBulk;
      this.option = option;
      this.reader = reader;
    }

    private static QueryKey address(OctetReader data) throws MalformedMessageException {
      if (data.remaining() < IA_ADDRESS_SIZE_MIN) { // V-10
        throw new MalformedMessageException(
            data.offset(),
            "at least 24 octets of IAADDR",
            OctetReader.formatOctets(data.remaining()));
      }
      return new QueryKey.ByAddress(data.address("IAADDR"));
    }

    private static QueryKey remote(OctetReader data) throws MalformedMessageException {
      if (data.remaining() < RemoteId.SIZE_MIN || data.remaining() > RemoteId.SIZE_MAX) {
        throw new MalformedMessageException(
            data.offset(),
            "5..1024 octets of REMOTE_ID",
            OctetReader.formatOctets(data.remaining()));
      }
      return new QueryKey.ByRemoteId(new RemoteId(data.rest()));
    }

    /** Returns the option that LQ_QUERY must contain, or {@link #NO_OPTION}. */
    int option() {
      return option;
    }

    /** Reads the key from the required option's data; reads nothing if no option is required. */
    QueryKey read(OctetReader data) throws MalformedMessageException {
      return reader.read(data);
    }

    /** Returns the short name used on the command line and in the audit log. */
    public String word() {
      return word;
    }

    /** Returns the type as it is sent in a query. */
    public QueryType type() {
      return new QueryType(code);
    }
  }

  /**
   * QUERY_BY_ADDRESS (RFC 5007 4.1.2.1). These five constants are for library users; Bindery itself
   * uses {@link Assigned}.
   */
  public static final QueryType BY_ADDRESS = Assigned.BY_ADDRESS.type();

  /** QUERY_BY_CLIENTID (RFC 5007 4.1.2.1). */
  public static final QueryType BY_CLIENT_ID = Assigned.BY_CLIENT_ID.type();

  /** QUERY_BY_RELAY_ID (RFC 5460 5.3.1). */
  public static final QueryType BY_RELAY_ID = Assigned.BY_RELAY_ID.type();

  /** QUERY_BY_LINK_ADDRESS (RFC 5460 5.3.2). */
  public static final QueryType BY_LINK_ADDRESS = Assigned.BY_LINK_ADDRESS.type();

  /** QUERY_BY_REMOTE_ID (RFC 5460 5.3.3). */
  public static final QueryType BY_REMOTE_ID = Assigned.BY_REMOTE_ID.type();

  /**
   * Checks the range.
   *
   * @throws IllegalArgumentException if the code is outside 0..255
   */
  public QueryType {
    if (code < 0 || code > 0xff) {
      throw new IllegalArgumentException("invalid query type " + code + " (expected 0..255)");
    }
  }

  /** Returns the enum constant for this code; empty if the code is unknown. */
  public Optional<Assigned> assigned() {
    for (Assigned candidate : Assigned.values()) {
      if (candidate.code == code) {
        return Optional.of(candidate);
      }
    }
    return Optional.empty();
  }

  /**
   * Returns true if only bulk leasequery allows this type (RFC 5460 5.3), and UDP does not (U-02).
   */
  public boolean isBulk() {
    return assigned().filter(candidate -> candidate.isBulk).isPresent();
  }

  /** Returns the name and code, such as {@code QUERY_BY_RELAY_ID(3)}. */
  @Override
  public String toString() {
    return assigned().map(candidate -> candidate.text).orElse("QUERY") + "(" + code + ")";
  }
}
