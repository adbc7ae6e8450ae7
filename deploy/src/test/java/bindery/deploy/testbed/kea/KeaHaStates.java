package bindery.deploy.testbed.kea;

/** Defines constants for the Kea server states that the HA tests use most often. */
public final class KeaHaStates {
  /** The server is not running. This is not one of Kea's own states. */
  public static final String DEAD = "dead";

  /** The server serves all clients because its partner is down or unreachable. */
  public static final String PARTNER_DOWN = "partner-down";

  private KeaHaStates() {}
}
