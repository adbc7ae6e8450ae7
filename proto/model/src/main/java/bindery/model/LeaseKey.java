package bindery.model;

/**
 * Identifies a lease by its address or delegated prefix. An address and a delegated /128 with the
 * same bits are different leases.
 *
 * @param kind address or delegated prefix
 * @param prefix of length 128 for an address, 1..128 for a delegated prefix
 */
public record LeaseKey(Kind kind, Ipv6Prefix prefix) implements Comparable<LeaseKey> {
  /** The maximum size in octets of the options nested in a lease's own option. */
  public static final int OPTIONS_SIZE_MAX = 255;

  /** The kind of a lease. */
  public enum Kind {
    /** An address (IA_NA, RFC 8415 21.4). */
    ADDRESS(1),
    /** A delegated prefix (IA_PD, RFC 8415 21.21). */
    PREFIX(2);

    private final int code;

    Kind(int code) {
      this.code = code;
    }

    /** Returns the code that is stored in rows and in the log. */
    public int code() {
      return code;
    }

    /**
     * Returns the kind with that code.
     *
     * @throws IllegalArgumentException if there is none
     */
    public static Kind of(int code) {
      return switch (code) {
        case 1 -> ADDRESS;
        case 2 -> PREFIX;
        default ->
            throw new IllegalArgumentException(
                "invalid lease kind " + code + " (expected 1 for an address or 2 for a prefix)");
      };
    }
  }

  /**
   * Checks the length against the kind.
   *
   * @throws IllegalArgumentException if an address has a length other than 128, or a prefix has 0
   */
  public LeaseKey {
    if (kind == Kind.ADDRESS && prefix.length() != 128) {
      throw new IllegalArgumentException(
          "invalid prefix length " + prefix.length() + " for an address lease (expected 128)");
    }
    if (prefix.length() == 0) {
      throw new IllegalArgumentException(
          "invalid prefix length 0 for a delegated prefix (expected 1..128)");
    }
  }

  /** Returns the key of an address lease. */
  public static LeaseKey ofAddress(Ipv6Address address) {
    return new LeaseKey(Kind.ADDRESS, new Ipv6Prefix(address, 128));
  }

  /** Returns the key of a delegated prefix. */
  public static LeaseKey ofPrefix(Ipv6Prefix prefix) {
    return new LeaseKey(Kind.PREFIX, prefix);
  }

  @Override
  public int compareTo(LeaseKey other) {
    int byKind = kind.compareTo(other.kind);
    return byKind != 0 ? byKind : prefix.compareTo(other.prefix);
  }

  // The generated equals and hashCode are slow without the C2 compiler.
  @Override
  public boolean equals(Object other) {
    return other instanceof LeaseKey that && kind == that.kind && prefix.equals(that.prefix);
  }

  @Override
  public int hashCode() {
    return 31 * kind.code + prefix.hashCode();
  }

  /** Returns the address, or the prefix with its length. */
  @Override
  public String toString() {
    return kind == Kind.ADDRESS ? prefix.address().toString() : prefix.toString();
  }
}
