package bindery.deploy.kea.pair;

/** Defines constants for the Kea server states that the HA tests use most often. */
final class KeaHaStates {
  /** The server is not running. This is not one of Kea's own states. */
  static final String DEAD = "dead";

  /** The server serves all clients because its partner is down or unreachable. */
  static final String PARTNER_DOWN = "partner-down";

  private KeaHaStates() {}
}
