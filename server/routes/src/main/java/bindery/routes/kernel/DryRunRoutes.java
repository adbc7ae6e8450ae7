package bindery.routes.kernel;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/** Reads the kernel's routes, but prints route changes instead of applying them. */
public record DryRunRoutes(
    KernelRoutes kernel, PrintWriter out, int protocol, InterfaceSnapshot host)
    implements KernelRoutes {
  private static final int CHUNK = 1_024;

  @Override
  public void read(Consumer<KernelRoute> receiver) throws IOException {
    kernel.read(receiver);
  }

  @Override
  public List<Refusal> change(IntFunction<List<RouteChange>> next) {
    for (List<RouteChange> changes = next.apply(CHUNK);
        !changes.isEmpty();
        changes = next.apply(CHUNK)) {
      changes.forEach(change -> out.println(change.toBatchLine(protocol, host)));
    }
    return List.of();
  }

  @Override
  public void readOwn(Consumer<KernelRoute> receiver) throws IOException {
    kernel.readOwn(receiver);
  }
}
