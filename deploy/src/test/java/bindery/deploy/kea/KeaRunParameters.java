package bindery.deploy.kea;

/**
 * Provides the seed, rounds and client counts of the Kea test runs. The defaults are small and
 * fixed; {@code deploy/kea} sets larger ones.
 */
public final class KeaRunParameters {
  public static final long SEED = Long.getLong("kea.seed", 20_261_128);
  public static final int ROUNDS = Integer.getInteger("kea.rounds", 1);
  public static final int CLIENTS = Integer.getInteger("kea.clients", 2_000);

  /** The timeout of a run. One round takes less than a minute on an idle machine. */
  public static final long TIMEOUT_MINUTES = 8L + 3L * ROUNDS;

  public static final int TRUTH_SEEDS = Integer.getInteger("kea.seeds", 1);

  public static final int CONFIGURATIONS = Integer.getInteger("kea.configurations", 1);

  private KeaRunParameters() {}
}
