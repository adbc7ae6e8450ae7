package bindery.bench;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Holds the {@code --clients} option, which sets the number of generated clients in a benchmark.
 */
final class ClientsArguments {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--clients",
      paramLabel = "N",
      defaultValue = "500000",
      description = "How many clients, of two leases each. Default: ${DEFAULT-VALUE}.")
  private int clients;

  int count() {
    return clients;
  }

  /** Returns the data for these clients and the {@code first} clients before them. */
  BenchData dataWithOffset(int first) {
    long last = (long) first + clients;
    if (first < 0 || clients < 1 || last > BenchData.CLIENTS_MAX) {
      String before = first == 0 ? "" : " behind " + first + " others";
      throw new ParameterException(
          spec.commandLine(),
          clients + " clients" + before + " (expected 1.." + BenchData.CLIENTS_MAX + " in all)");
    }
    return new BenchData((int) last);
  }
}
