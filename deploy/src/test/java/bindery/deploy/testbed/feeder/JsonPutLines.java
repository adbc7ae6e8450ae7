package bindery.deploy.testbed.feeder;

/**
 * Builds input lines for {@code bindery feed json}, each of which gives one relayed client an
 * address with infinite lifetimes.
 */
public final class JsonPutLines {
  /** The format of a client's DUID; its argument is the client number. */
  public static final String DUID_FORMAT = "0003000102005e20%04x";

  /** The default CLT, in epoch seconds. */
  public static final long CLTT = 1_764_000_000;

  private JsonPutLines() {}

  /** Returns the line for one client, on link 2001:db8:a::1 with relay-ID 0003000102005e1000aa. */
  public static String of(int client, long cltt) {
    return """
        {"op":"put","client":"%s","address":"2001:db8:a::%x","iaid":1,"preferred":4294967295,\
        "valid":4294967295,"cltt":%d,"relays":[{"hop":0,"link":"2001:db8:a::1",\
        "peer":"fe80::1","options":"0035000a0003000102005e1000aa"}]}
        """
        .formatted(DUID_FORMAT.formatted(client), 0x1000 + client, cltt);
  }

  /** Returns the lines for {@code count} clients, starting at {@code first}. */
  public static String of(int first, int count) {
    StringBuilder lines = new StringBuilder();
    for (int client = first; client < first + count; client++) {
      lines.append(of(client, CLTT));
    }
    return lines.toString();
  }
}
