package bindery.routes;

/**
 * One change of the kernel's routes.
 *
 * @param expires seconds until the route is to end; {@link HeldRoute#NEVER} if it is not; of no
 *     meaning where it is removed
 */
record RouteChange(Kind kind, Route route, long expires) {
  /**
   * The metric of all routes of this program. Those that people set have 1024 unless they say
   * otherwise, so theirs win, and since the kernel tells routes to one prefix apart by this, none
   * of theirs is ever replaced.
   */
  static final int METRIC = 2_048;

  /** What is done, with the word of iproute2 for it. */
  enum Kind {
    /** A route that is not there. */
    ADD("add"),
    /** One that is there leads elsewhere, or ends at another time. */
    REPLACE("replace"),
    /** One that is there goes. */
    REMOVE("del");

    private final String word;

    Kind(String word) {
      this.word = word;
    }
  }

  /**
   * As a line for {@code ip -6 -batch}: {@code route add 3fff:0:100::/56 via fe80::1 dev eth1 proto
   * 154 metric 2048 expires 7265}.
   *
   * @param protocol the number of this program's routes; one with another is never removed
   */
  String line(int protocol) {
    return "route "
        + kind.word
        + " "
        + (kind == Kind.REMOVE ? route.prefix() + route.tableArgument() : route.toString())
        + " proto "
        + protocol
        + " metric "
        + METRIC
        + (kind == Kind.REMOVE || expires == HeldRoute.NEVER ? "" : " expires " + expires);
  }
}
