package bindery.model;

/**
 * Holds a relay's Remote-ID, which identifies a client's access line (RFC 4649 3). The enterprise
 * number and the vendor-specific octets together form one opaque key.
 *
 * @param octets the 4-octet enterprise number and 1..1,020 further octets
 */
public record RemoteId(Bytes octets) implements Comparable<RemoteId> {
  /** The minimum size in octets, including the enterprise number (RFC 4649 3). */
  public static final int SIZE_MIN = 5;

  /** The maximum supported size in octets, including the enterprise number. */
  public static final int SIZE_MAX = 1_024;

  /**
   * Checks the size.
   *
   * @throws IllegalArgumentException if there are fewer than 5 or more than 1,024 octets
   */
  public RemoteId {
    if (octets.size() < SIZE_MIN || octets.size() > SIZE_MAX) {
      throw new IllegalArgumentException(
          "invalid remote-ID length "
              + octets.size()
              + " (expected "
              + SIZE_MIN
              + ".."
              + SIZE_MAX
              + " octets, including the 4-octet enterprise number)");
    }
  }

  /**
   * Parses {@code ENTERPRISE:OCTETS}, such as {@code 32473:706f72742d3137}, with the octets as in
   * {@link Bytes#parse}.
   *
   * @throws IllegalArgumentException if the text is malformed
   */
  public static RemoteId parse(String text) {
    int colon = text.indexOf(':');
    if (colon < 1) {
      throw new IllegalArgumentException(
          "not a remote-ID: \"" + text + "\" (expected for example 32473:706f72742d3137)");
    }
    long enterprise;
    try {
      enterprise = Long.parseLong(text.substring(0, colon));
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(
          "not an enterprise number: \"" + text.substring(0, colon) + "\" (expected 0..4294967295)",
          e);
    }
    if (enterprise < 0 || enterprise > 0xffff_ffffL) {
      throw new IllegalArgumentException(
          "enterprise number " + enterprise + " is out of range (expected 0..4294967295)");
    }
    Bytes id = Bytes.parse(text.substring(colon + 1));
    byte[] octets = new byte[4 + id.size()];
    for (int i = 0; i < 4; i++) {
      octets[i] = (byte) (enterprise >>> (24 - 8 * i));
    }
    id.copyTo(octets, 4);
    return new RemoteId(Bytes.wrap(octets));
  }

  /** Returns the enterprise number, 0..4294967295. */
  public long enterprise() {
    return (long) octets.at(0) << 24
        | (long) octets.at(1) << 16
        | (long) octets.at(2) << 8
        | octets.at(3);
  }

  @Override
  public int compareTo(RemoteId other) {
    return octets.compareTo(other.octets);
  }

  // The generated equals and hashCode are slow without the C2 compiler.
  @Override
  public boolean equals(Object other) {
    return other instanceof RemoteId that && octets.equals(that.octets);
  }

  @Override
  public int hashCode() {
    return octets.hashCode();
  }

  /** Returns {@code ENTERPRISE:HEX}. */
  @Override
  public String toString() {
    return enterprise() + ":" + octets.hex().substring(8);
  }
}
