package bindery.model;

/**
 * Holds a DHCP unique identifier of a client, relay or server (RFC 8415 11.1).
 *
 * <p>It is opaque: compared octet by octet and never parsed.
 *
 * @param octets the 2-octet type and 1..128 further octets
 */
public record Duid(Bytes octets) implements Comparable<Duid> {
  /** The minimum size in octets, including the type. */
  public static final int SIZE_MIN = 3;

  /** The maximum size in octets, including the type. */
  public static final int SIZE_MAX = 130;

  /**
   * Checks the size.
   *
   * @throws IllegalArgumentException if there are fewer than 3 or more than 130 octets
   */
  public Duid {
    if (!isValidSize(octets.size())) {
      throw new IllegalArgumentException(
          "invalid DUID length "
              + octets.size()
              + " (expected "
              + SIZE_MIN
              + ".."
              + SIZE_MAX
              + " octets)");
    }
  }

  /** Returns whether a DUID may have that many octets. */
  public static boolean isValidSize(int size) {
    return size >= SIZE_MIN && size <= SIZE_MAX;
  }

  /**
   * Parses a DUID in the formats of {@link Bytes#parse}.
   *
   * @throws IllegalArgumentException if the text is not hexadecimal or has the wrong size
   */
  public static Duid parse(String text) {
    return new Duid(Bytes.parse(text));
  }

  @Override
  public int compareTo(Duid other) {
    return octets.compareTo(other.octets);
  }

  // The generated equals and hashCode are slow without the C2 compiler.
  @Override
  public boolean equals(Object other) {
    return other instanceof Duid that && octets.equals(that.octets);
  }

  @Override
  public int hashCode() {
    return octets.hashCode();
  }

  @Override
  public String toString() {
    return octets.hex();
  }
}
