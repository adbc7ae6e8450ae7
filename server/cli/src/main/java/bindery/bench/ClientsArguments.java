package bindery.bench;

import bindery.util.Plural;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Holds the {@code --clients} option of the benchmarks. */
final class ClientsArguments {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--clients",
      paramLabel = "N",
      defaultValue = "500000",
      description = "Number of generated clients, with two leases each. Default: ${DEFAULT-VALUE}.")
  private int clients;

  int count() {
    return clients;
  }

  /** Returns the data for these clients and the {@code first} clients before them. */
  BenchData dataWithOffset(int first) {
    long last = (long) first + clients;
    if (first < 0 || clients < 1 || last > BenchData.CLIENTS_MAX) {
      String before = first == 0 ? "" : " starting at client number " + first;
      throw new ParameterException(
          spec.commandLine(),
          Plural.of(clients, "client")
              + before
              + " (expected 1.."
              + BenchData.CLIENTS_MAX
              + " in total)");
    }
    return new BenchData((int) last);
  }
}
