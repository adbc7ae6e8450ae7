package bindery.wire;

/**
 * Iterates over consecutive DHCPv6 options (RFC 8415 21.1).
 *
 * <pre>{@code
 * while (options.next()) {
 *   if (options.code() == OptionCode.CLIENT_ID) {
 *     client = options.data().duid("CLIENTID");
 *   }
 * }
 * }</pre>
 *
 * <p>Not thread-safe.
 */
public final class OptionReader {
  private final OctetReader region;
  private int code;
  private int size;
  private OctetReader data;

  /** Creates a reader for the remaining octets of {@code region}. */
  public OptionReader(OctetReader region) {
    this.region = region;
    this.data = region;
  }

  /**
   * Advances to the next option, whether or not the current one's data was read.
   *
   * @return false at the end of the region
   * @throws MalformedMessageException if the option's header or data is truncated
   */
  public boolean next() throws MalformedMessageException {
    if (region.remaining() == 0) {
      return false;
    }
    code = region.uint16("option-code");
    size = region.uint16("option-len");
    data = region.slice(size, "option-data");
    return true;
  }

  /**
   * Skips the remaining options.
   *
   * @throws MalformedMessageException if they do not fill the region exactly
   */
  void skipAll() throws MalformedMessageException {
    boolean more = next();
    while (more) {
      more = next();
    }
  }

  /** Returns the code of the current option, 0..65535. */
  public int code() {
    return code;
  }

  /** Returns the data length of the current option, 0..65535. */
  public int size() {
    return size;
  }

  /** Returns the reader for the current option's data; the same instance on every call. */
  public OctetReader data() {
    return data;
  }
}
