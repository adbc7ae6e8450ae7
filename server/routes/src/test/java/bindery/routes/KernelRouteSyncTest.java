package bindery.routes;

import static bindery.routes.FakeKernelRoutes.route;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import bindery.model.DhcpTime;
import bindery.routes.kernel.KernelRoute;
import bindery.routes.kernel.KernelRoutes;
import bindery.routes.kernel.RouteChange;
import bindery.routes.kernel.RoutesForbiddenException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests when the kernel's routes are read, and how failures are retried. */
final class KernelRouteSyncTest {
  private static final String ONE = "3fff:0:100::/56 via fe80::1 dev eth1";
  private static final String MOVED = "3fff:0:100::/56 via fe80::1 dev eth2";
  private static final String TWO = "3fff:0:200::/56 via fe80::2 dev eth1";

  private final FakeKernelRoutes kernel = new FakeKernelRoutes();
  private long nanos;
  private final RoutePlan plan =
      new RoutePlan(
          FakeKernelRoutes.PROTOCOL,
          100,
          AddressRouting.SEPARATE,
          100,
          100,
          route -> true,
          () -> (int) TimeUnit.NANOSECONDS.toSeconds(nanos));
  private final RouteReadSchedule schedule = new RouteReadSchedule(plan, () -> nanos);
  private Executor scanner = Runnable::run;
  private final KernelRouteSync kernelSync =
      new KernelRouteSync(plan, kernel, schedule, scan -> scanner.execute(scan), () -> nanos);

  @BeforeEach
  void monitorKernel() {
    kernel.listeners.add(schedule);
  }

  private void putForeign(String route) {
    kernel.put(route, FakeKernelRoutes.BOOT, 1_024, KernelRoute.NEVER);
  }

  private void installOne() throws IOException {
    plan.put(route(ONE), 7_200);
    kernelSync.sync();
  }

  private void assertHasOnlyOne() {
    assertThat(kernel.routesOf(FakeKernelRoutes.PROTOCOL)).containsExactly(ONE);
  }

  private boolean syncAfter(long seconds) throws IOException {
    nanos += TimeUnit.SECONDS.toNanos(seconds);
    return kernelSync.sync();
  }

  @Test
  void sync_whenIdle_listsOnlyItsOwnRoutesEveryHour() throws IOException {
    for (int second = 0; second <= 7_200; second++) {
      assertThat(syncAfter(second == 0 ? 0 : 1)).isTrue();
    }
    assertThat(kernel.readCount).isEqualTo(1);
    assertThat(kernel.ownReadCount).isEqualTo(2);
  }

  @Test
  void route_lostBesideALargeChangingTable_returnsWithoutARead() throws IOException {
    kernel.duringRead = () -> nanos += TimeUnit.SECONDS.toNanos(5);
    installOne();
    for (int second = 0; second < 200; second++) {
      putForeign(TWO);
      syncAfter(1);
    }
    kernel.clear();
    syncAfter(1);

    assertHasOnlyOne();
    assertThat(kernel.readCount).isEqualTo(1);
    assertThat(kernel.ownReadCount).isZero();
  }

  @Test
  void route_lostDuringAScan_returnsBeforeItEnds() throws IOException {
    List<Runnable> scans = new ArrayList<>();
    scanner = scans::add;
    installOne();
    putForeign(TWO);
    syncAfter(1);
    kernel.clear();
    syncAfter(1);

    assertThat(scans).hasSize(1);
    assertHasOnlyOne();
  }

  @Test
  void scan_pausesWhileRoutesAreRestored() throws Exception {
    List<Thread> scans = new ArrayList<>();
    scanner = scan -> scans.add(new Thread(scan));
    installOne();
    kernel.clear();
    putForeign(TWO);
    kernel.duringChange =
        () -> {
          scans.get(0).start();
          await().until(scans.get(0)::getState, Thread.State.TIMED_WAITING::equals);
        };
    syncAfter(1);

    assertHasOnlyOne();
    await().until(() -> !scans.get(0).isAlive());
  }

  @Test
  void port_thatComesUpDuringACheck_causesNoListing() throws IOException {
    installOne();
    kernel.clear();
    kernel.errorsByPrefix.put(route(ONE).prefix(), "Nexthop device is not up.");
    kernel.duringChange =
        () -> {
          plan.markUnchecked(route(ONE)); // a late notification of its deletion
          schedule.onInterfaceChange("eth1", false);
          kernel.duringChange = kernel.errorsByPrefix::clear;
        };
    syncAfter(1);
    syncAfter(1);

    assertHasOnlyOne();
    assertThat(plan.stats().failing()).isZero();
    syncAfter(60);
    assertThat(kernel.ownReadCount).isZero();
  }

  @Test
  void route_lostWithoutItsNotification_returns() throws IOException {
    installOne();
    kernel.listeners.clear();
    kernel.clear();
    schedule.onInterfaceChange("eth2", true);
    schedule.onInterfaceChange("eth1", false);
    syncAfter(1);
    assertThat(kernel.lines).hasSize(1);
    schedule.onInterfaceChange("eth1", true);
    syncAfter(1);
    assertHasOnlyOne();

    kernel.clear();
    schedule.onMissedEvents();
    syncAfter(3);
    assertHasOnlyOne();
  }

  @Test
  void route_changedByAnotherProgram_isCorrected() throws IOException {
    installOne();
    kernel.put(MOVED, FakeKernelRoutes.PROTOCOL, RouteChange.METRIC, 7_200);
    syncAfter(1);

    assertHasOnlyOne();
  }

  @Test
  void route_thatAListingSkips_isNotFailing_andEndsWithItsLease() throws IOException {
    installOne();
    kernel.skipped.add(route(ONE).prefix());
    syncAfter(3_600);
    assertThat(kernel.lines).hasSize(2);
    assertThat(plan.stats().failing()).isZero();

    plan.remove(route(ONE).prefix());
    syncAfter(1);
    assertThat(kernel.routesOf(FakeKernelRoutes.PROTOCOL)).isEmpty();
  }

  @Test
  void checks_whileEventsAreMissed_areLimited_butDelayNoKnownLoss() throws IOException {
    installOne();
    kernel.duringChange = () -> nanos += TimeUnit.SECONDS.toNanos(1);
    while (nanos < TimeUnit.HOURS.toNanos(1)) {
      schedule.onMissedEvents();
      syncAfter(1);
    }

    assertThat(kernel.lines).hasSizeBetween(170, 190);
    assertThat(plan.stats().added()).isOne();
    assertThat(plan.stats().refused()).isZero();

    for (int loss = 0; loss < 3; loss++) {
      kernel.clear();
      syncAfter(1);
      assertHasOnlyOne();
    }
  }

  @Test
  void foreignRoute_thatIsDeleted_makesWayWithinSeconds() throws IOException {
    kernel.duringRead = () -> nanos += TimeUnit.MILLISECONDS.toNanos(50);
    putForeign(MOVED);
    installOne();
    assertThat(kernel.lines).isEmpty();
    kernel.clear();
    syncAfter(1);

    assertHasOnlyOne();
    assertThat(plan.stats().conflicts()).isZero();
  }

  @Test
  void foreignRoute_lostSilentlyWithItsInterface_makesWayWithinSeconds() throws IOException {
    putForeign(MOVED);
    installOne();
    syncAfter(1);
    assertThat(kernel.lines).isEmpty();
    kernel.listeners.clear();
    kernel.clear();
    schedule.onInterfaceChange("eth2", true);
    syncAfter(1);

    assertHasOnlyOne();
  }

  @Test
  void foreignRoute_withTheSameMetric_isNotOverwrittenByARenewal() throws IOException {
    installOne();
    kernel.put(MOVED, FakeKernelRoutes.BOOT, RouteChange.METRIC, KernelRoute.NEVER);
    plan.put(route(ONE), 9_000);
    syncAfter(1);

    assertThat(kernel.routesOf(FakeKernelRoutes.BOOT)).containsExactly(MOVED);
  }

  @Test
  void conflict_endsWithItsLease() throws IOException {
    putForeign(MOVED);
    installOne();
    plan.remove(route(ONE).prefix());
    syncAfter(1);
    syncAfter(59);

    assertThat(plan.stats().conflicts()).isZero();
  }

  @Test
  void sync_afterOwnChanges_doesNotReread() throws IOException {
    kernelSync.sync();
    plan.put(route(ONE), 7_200);
    syncAfter(10);
    syncAfter(10);

    assertThat(kernel.readCount).isEqualTo(1);
    assertThat(kernel.ownReadCount).isZero();
    assertThat(kernel.routesOf(FakeKernelRoutes.PROTOCOL)).containsExactly(ONE);
  }

  @Test
  void routes_lostByKernel_areRestoredWithinSeconds() throws IOException {
    plan.put(route(ONE), 7_200);
    kernelSync.sync();
    kernel.clear();

    kernelSync.sync();
    assertThat(kernel.routesOf(FakeKernelRoutes.PROTOCOL)).isEmpty();
    syncAfter(1);
    assertThat(kernel.routesOf(FakeKernelRoutes.PROTOCOL)).containsExactly(ONE);
  }

  @Test
  void foreignRoute_isReportedWithinSeconds() throws IOException {
    kernel.put(
        "3fff:0:100::/56 via fe80::7 dev eth9", FakeKernelRoutes.BOOT, 1_024, KernelRoute.NEVER);
    kernelSync.sync();
    plan.put(route(ONE), 7_200);
    kernelSync.sync();
    assertThat(plan.stats().conflicts()).isZero();

    syncAfter(1);

    assertThat(plan.stats().conflicts()).isEqualTo(1);
    assertThat(kernel.lines).isEmpty();
  }

  @Test
  void change_refused_isRetriedAfterTenSeconds() throws IOException {
    kernel.errorsByPrefix.put(route(ONE).prefix(), "Nexthop device is not up.");
    plan.put(route(ONE), 7_200);
    kernelSync.sync();
    syncAfter(9);
    assertThat(kernel.lines).hasSize(1);

    kernel.errorsByPrefix.clear();
    syncAfter(1);
    assertThat(kernel.routesOf(FakeKernelRoutes.PROTOCOL)).containsExactly(ONE);
  }

  private void refuseCheck() throws IOException {
    installOne();
    kernel.nextHopError = route -> route.device().equals("eth1") ? "No route to host" : "";
    schedule.onInterfaceChange("eth1", true);
    syncAfter(1);
    assertThat(plan.stats().failing()).isEqualTo(1);
  }

  @Test
  void check_refused_countsAsFailingUntilARetryHasSucceeded() throws IOException {
    refuseCheck();
    kernel.clear();
    assertThat(plan.stats().routes()).isZero();

    // A scrape during a retry must not restart the timer of an alert.
    List<RoutePlan.Stats> duringRetry = new ArrayList<>();
    kernel.duringChange = () -> duringRetry.add(plan.stats());
    syncAfter(10);
    assertThat(duringRetry)
        .isNotEmpty()
        .allMatch(stats -> stats.routes() == 0 && stats.failing() == 1);

    kernel.nextHopError = route -> "";
    syncAfter(10);
    assertThat(plan.stats().routes()).isOne();
    assertThat(plan.stats().failing()).isZero();
  }

  @Test
  void check_refusedForARouteThatTheKernelHas_countsItAgainAfterOneListing() throws IOException {
    plan.put(route(ONE), DhcpTime.INFINITY); // The fake kernel does not count lifetimes down.
    kernelSync.sync();
    kernel.nextHopError = route -> "No route to host";
    schedule.onInterfaceChange("eth1", true);
    for (int second = 0; second < 600; second++) {
      syncAfter(1);
    }

    assertThat(plan.stats().routes()).isOne();
    assertThat(plan.stats().failing()).isZero();
    assertThat(kernel.ownReadCount).isOne();
  }

  @Test
  void port_thatStaysDown_causesOneListing() throws IOException {
    installOne();
    kernel.nextHopError = route -> "Nexthop device is not up.";
    kernel.clear("eth1");
    for (int second = 0; second < 600; second++) {
      schedule.onInterfaceChange("eth1", true);
      syncAfter(1);
      assertThat(plan.stats().routes()).isZero();
      assertThat(plan.stats().failing()).isOne();
    }
    assertThat(kernel.ownReadCount).isOne();

    kernel.nextHopError = route -> "";
    schedule.onInterfaceChange("eth1", false);
    syncAfter(1);
    assertHasOnlyOne();
    assertThat(plan.stats().routes()).isOne();
  }

  @Test
  void renewal_refusedBeforeTheCheckOfItsPort_isNotCountedAsInstalled() throws IOException {
    installOne();
    plan.put(route(ONE), 9_000);
    kernel.nextHopError = route -> "Nexthop device is not up.";
    kernel.clear("eth1");
    syncAfter(1);

    assertThat(plan.stats().routes()).isZero();
    assertThat(plan.stats().failing()).isOne();
  }

  @Test
  void check_refused_leavesNoRouteWhenTheLeaseEnds() throws IOException {
    refuseCheck();
    plan.remove(route(ONE).prefix());
    syncAfter(1);

    assertThat(kernel.all()).isEmpty();
  }

  @Test
  void check_refused_addsNoRouteBesideAForeignOne() throws IOException {
    refuseCheck();
    kernel.clear();
    schedule.onInterfaceChange("eth1", true);
    syncAfter(1);
    putForeign(MOVED);
    syncAfter(10);
    kernel.nextHopError = route -> "";
    schedule.onInterfaceChange("eth1", true);
    syncAfter(1);

    assertThat(kernel.routesOf(FakeKernelRoutes.PROTOCOL)).isEmpty();
  }

  @Test
  void check_refused_doesNotDelayAMove() throws IOException {
    refuseCheck();
    plan.put(route(MOVED), 7_200);
    syncAfter(1);

    assertThat(kernel.all()).containsExactly(route(MOVED));
  }

  @Test
  void route_thatAListingSkipsAndTheKernelRefuses_isRemovedWhenTheLeaseEnds() throws IOException {
    installOne();
    kernel.skipped.add(route(ONE).prefix());
    kernel.nextHopError = route -> "No route to host";
    syncAfter(3_600);
    assertThat(plan.stats().routes()).isZero();
    plan.remove(route(ONE).prefix());
    syncAfter(1);

    assertThat(kernel.all()).isEmpty();
  }

  private void refuseReplacement() throws IOException {
    plan.put(route(ONE), 7_200);
    kernelSync.sync();
    kernel.errorsByPrefix.put(route(ONE).prefix(), "Nexthop device is not up.");
    plan.put(route(MOVED), 7_200);
    kernelSync.sync();
    kernel.errorsByPrefix.clear();
  }

  @Test
  void replacement_refused_isRetriedAfterTenSeconds() throws IOException {
    refuseReplacement();
    syncAfter(9);
    assertThat(kernel.routesOf(FakeKernelRoutes.PROTOCOL)).containsExactly(ONE);

    syncAfter(1);
    assertThat(kernel.routesOf(FakeKernelRoutes.PROTOCOL)).containsExactly(MOVED);
  }

  @Test
  void replacement_refused_leavesNoRouteWhenTheLeaseEnds() throws IOException {
    refuseReplacement();
    plan.remove(route(ONE).prefix());
    syncAfter(1);

    assertThat(kernel.routesOf(FakeKernelRoutes.PROTOCOL)).isEmpty();
  }

  @Test
  void replacement_refused_doesNotDelayTheNextOne() throws IOException {
    refuseReplacement();
    String next = "3fff:0:100::/56 via fe80::3 dev eth3";
    plan.put(route(next), 7_200);
    syncAfter(1);

    assertThat(kernel.routesOf(FakeKernelRoutes.PROTOCOL)).containsExactly(next);
  }

  @Test
  void kernel_unreadable_isNotChangedUntilReadable() throws IOException {
    kernel.put(ONE, FakeKernelRoutes.PROTOCOL, RouteChange.METRIC, 7_190);
    kernel.isBroken = true;
    plan.put(route(ONE), 7_200);
    plan.put(route(TWO), 7_200);
    assertThat(kernelSync.sync()).isFalse();
    kernel.isBroken = false;
    assertThat(syncAfter(9)).isFalse();
    assertThat(kernel.lines).isEmpty();

    assertThat(syncAfter(1)).isTrue();
    assertThat(kernel.lines).singleElement().asString().startsWith("route add " + TWO);
  }

  @Test
  void sync_withoutPermission_throws() {
    KernelRouteSync forbidden =
        new KernelRouteSync(plan, new ForbiddenKernel(kernel), schedule, scanner, () -> nanos);
    plan.put(route(ONE), 7_200);

    assertThatThrownBy(forbidden::sync)
        .isInstanceOf(RoutesForbiddenException.class)
        .hasMessageContaining("CAP_NET_ADMIN");
  }

  private record ForbiddenKernel(FakeKernelRoutes kernel) implements KernelRoutes {
    @Override
    public void read(Consumer<KernelRoute> receiver) throws IOException {
      kernel.read(receiver);
    }

    @Override
    public List<Refusal> change(IntFunction<List<RouteChange>> next) throws IOException {
      throw new RoutesForbiddenException();
    }

    @Override
    public void readOwn(Consumer<KernelRoute> receiver) throws IOException {
      kernel.readOwn(receiver);
    }
  }
}
