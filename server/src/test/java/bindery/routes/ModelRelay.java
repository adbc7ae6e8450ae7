package bindery.routes;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Connects a real table, maker and plan to a {@link ModelKernel}. */
final class ModelRelay {
  final ModelKernel kernel = new ModelKernel();
  final RoutePlan plan;
  final DelegationTable table;
  HostInterfaces host;
  int now;

  ModelRelay(int most, Device... devices) {
    host = Samples.host(devices);
    RouteMaker maker =
        new RouteMaker(Samples.RULES, Optional.empty(), OptionalLong.empty(), () -> host);
    plan = new RoutePlan(ModelKernel.PROTOCOL, most, 1_000, maker::isInManagedTable, () -> now);
    table = new DelegationTable(plan, maker, List.of(), () -> now);
  }

  /** Reads the kernel's routes, as the service does at its start. */
  void read() throws IOException {
    plan.beginReading();
    kernel.read(plan::held);
    plan.endReading();
  }

  /** Applies the plan, and returns the kernel's routes. */
  List<String> routes() {
    try {
      kernel.change(plan::take).forEach(refusal -> plan.refuse(refusal.prefix()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return kernel.of(ModelKernel.PROTOCOL);
  }
}
