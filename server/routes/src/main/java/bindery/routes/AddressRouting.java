package bindery.routes;

/** Selects how leased addresses get host routes, where no connected route leads to the client. */
public enum AddressRouting {
  /** They get none. */
  OFF,

  /**
   * The default, which must not harm a relay that needs no host routes. These routes have their own
   * protocol number, route limit and remove limit. They do not count in the warnings and gauges
   * about prefixes. {@link RouteCalculator#isHarmless} leaves out those that could break a path.
   */
  SEPARATE,

  /** Each address counts as a delegated prefix of length 128. */
  AS_PREFIXES
}
