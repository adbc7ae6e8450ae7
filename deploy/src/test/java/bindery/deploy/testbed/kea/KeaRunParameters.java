package bindery.deploy.testbed.kea;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Provides the seed, rounds and client counts of the Kea test runs. The defaults are small and
 * fixed; {@code deploy/kea} sets larger ones.
 */
public final class KeaRunParameters {
  private static final long SEED = Long.getLong("kea.seed", 20_261_128);
  private static final int ROUNDS = Integer.getInteger("kea.rounds", 1);
  private static final int CLIENTS = Integer.getInteger("kea.clients", 2_000);

  // The HA pair tests check correctness, not volume.
  private static final int PAIR_CLIENTS = 400;

  /** The timeout of a run. One round takes less than a minute on an idle machine. */
  public static final long TIMEOUT_MINUTES = 8L + 3L * ROUNDS;

  public static final int TRUTH_SEEDS = Integer.getInteger("kea.seeds", 1);

  public static final int CONFIGURATIONS = Integer.getInteger("kea.configurations", 1);

  /**
   * Whether each run ends with a {@code BackupCheck}, which takes too long for every build. It is
   * an environment variable, so that the runs inherit it in their namespaces.
   */
  public static final boolean CHECKS_BACKUP = "true".equals(System.getenv("KEA_CHECK_BACKUP"));

  private KeaRunParameters() {}

  /** Returns the arguments for {@code KeaConfigurationsRun}. */
  public static String[] configurationArguments(Path directory) {
    return new String[] {
      directory.toString(), String.valueOf(SEED), String.valueOf(CONFIGURATIONS)
    };
  }

  /** Returns the arguments for {@code KeaLookupsRun}. Its seeds run together, so 20 are cheap. */
  public static String[] lookupArguments(Path directory, String suite) {
    return new String[] {directory.toString(), suite, String.valueOf(SEED), "20"};
  }

  /** Returns the arguments for {@code KeaTruthRun}. */
  public static String[] truthArguments(Path directory, String feeder) {
    return new String[] {
      directory.toString(), feeder, String.valueOf(SEED), String.valueOf(TRUTH_SEEDS)
    };
  }

  /**
   * Returns the arguments for {@code KeaPairRun}.
   *
   * @param pair the Kea version, the HA mode and the lease backend
   * @param faults each a fault and a concurrent event, in the format of {@code KeaPairRun}
   */
  public static String[] pairArguments(Path directory, List<String> pair, String... faults) {
    List<String> all = new ArrayList<>(List.of(directory.toString()));
    all.addAll(pair);
    all.addAll(List.of(String.valueOf(SEED), String.valueOf(PAIR_CLIENTS)));
    all.addAll(List.of(faults));
    return all.toArray(String[]::new);
  }

  /** Returns the arguments for a run with a single Kea server. */
  public static String[] arguments(Path directory) {
    return new String[] {
      directory.toString(), String.valueOf(SEED), String.valueOf(ROUNDS), String.valueOf(CLIENTS)
    };
  }
}
