package bindery.simulator.day;

/** Says in which setups a kind of event can happen. */
enum Scope {
  ALL,
  /** Setups in which host B is a spare, and not a partner. */
  SINGLE,
  PAIR,
  CSV,
  HA,
  HA_PAIR;

  boolean includes(Setup setup) {
    return switch (this) {
      case ALL -> true;
      case SINGLE -> !setup.isPair();
      case PAIR -> setup.isPair();
      case CSV -> !setup.usesHa();
      case HA -> setup.usesHa();
      case HA_PAIR -> setup == Setup.KEA_HA_PAIR;
    };
  }
}
