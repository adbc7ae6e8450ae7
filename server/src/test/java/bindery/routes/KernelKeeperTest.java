package bindery.routes;

import static bindery.routes.ModelKernel.route;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

/** When the kernel's routes are read, and what follows where it fails. */
final class KernelKeeperTest {
  private static final String ONE = "3fff:0:100::/56 via fe80::1 dev eth1";
  private static final String TWO = "3fff:0:200::/56 via fe80::2 dev eth1";

  private final ModelKernel kernel = new ModelKernel();
  private long nanos;
  private final RoutePlan plan =
      new RoutePlan(
          ModelKernel.PROTOCOL,
          100,
          100,
          route -> true,
          () -> (int) TimeUnit.NANOSECONDS.toSeconds(nanos));
  private final KernelKeeper keeper = new KernelKeeper(plan, kernel, () -> nanos);

  private boolean passAfter(long seconds) throws IOException {
    nanos += TimeUnit.SECONDS.toNanos(seconds);
    return keeper.pass();
  }

  @Test
  void pass_whileNothingHappens_readsTheKernelEachMinute() throws IOException {
    for (int second = 0; second <= 120; second++) {
      assertThat(passAfter(second == 0 ? 0 : 1)).isTrue();
    }
    assertThat(kernel.readings).isEqualTo(3);
  }

  @Test
  void pass_afterOwnChanges_readsNothing() throws IOException {
    keeper.pass();
    plan.route(route(ONE), 7_200);
    passAfter(10);
    passAfter(10);

    assertThat(kernel.readings).isEqualTo(1);
    assertThat(kernel.of(ModelKernel.PROTOCOL)).containsExactly(ONE);
  }

  @Test
  void routes_thatTheKernelLost_areBackWithinSeconds() throws IOException {
    plan.route(route(ONE), 7_200);
    keeper.pass();
    kernel.clear();

    keeper.pass();
    assertThat(kernel.of(ModelKernel.PROTOCOL)).isEmpty();
    passAfter(1);
    assertThat(kernel.of(ModelKernel.PROTOCOL)).containsExactly(ONE);
  }

  @Test
  void route_ofSomebodyElse_isToldOfWithinSeconds() throws IOException {
    kernel.put("3fff:0:100::/56 via fe80::7 dev eth9", ModelKernel.BOOT, 1_024, HeldRoute.NEVER);
    keeper.pass();
    plan.route(route(ONE), 7_200);
    keeper.pass();
    assertThat(plan.figures().taken()).isZero();

    passAfter(1);

    assertThat(plan.figures().taken()).isEqualTo(1);
    assertThat(kernel.lines).isEmpty();
  }

  @Test
  void change_thatWasRefused_isTriedAgainAfterAWhile() throws IOException {
    kernel.refusing.put(route(ONE).prefix(), "Nexthop device is not up.");
    plan.route(route(ONE), 7_200);
    keeper.pass();
    passAfter(9);
    assertThat(kernel.lines).hasSize(1);

    kernel.refusing.clear();
    passAfter(1);
    assertThat(kernel.of(ModelKernel.PROTOCOL)).containsExactly(ONE);
  }

  @Test
  void kernel_thatCannotBeRead_isChangedByNothingUntilItCan() throws IOException {
    kernel.put(ONE, ModelKernel.PROTOCOL, RouteChange.METRIC, 7_190);
    kernel.isBroken = true;
    plan.route(route(ONE), 7_200);
    plan.route(route(TWO), 7_200);
    assertThat(keeper.pass()).isFalse();
    kernel.isBroken = false;
    assertThat(passAfter(9)).isFalse();
    assertThat(kernel.lines).isEmpty();

    assertThat(passAfter(1)).isTrue();
    assertThat(kernel.lines).singleElement().asString().startsWith("route add " + TWO);
  }

  @Test
  void right_thatIsMissing_endsIt() {
    KernelKeeper forbidden = new KernelKeeper(plan, new ForbiddenKernel(kernel), () -> nanos);
    plan.route(route(ONE), 7_200);

    assertThatThrownBy(forbidden::pass)
        .isInstanceOf(RoutesForbiddenException.class)
        .hasMessageContaining("CAP_NET_ADMIN");
  }

  private record ForbiddenKernel(ModelKernel kernel) implements KernelRoutes {
    @Override
    public void read(Consumer<HeldRoute> receiver) throws IOException {
      kernel.read(receiver);
    }

    @Override
    public List<Refusal> change(IntFunction<List<RouteChange>> next) throws IOException {
      throw new RoutesForbiddenException();
    }

    @Override
    public long count() {
      return kernel.count();
    }
  }
}
