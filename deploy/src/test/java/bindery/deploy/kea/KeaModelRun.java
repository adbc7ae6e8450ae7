package bindery.deploy.kea;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.kea.KeaHostNamespaces;
import bindery.simulator.kea.KeaModel;
import bindery.simulator.kea.KeaSettings;
import bindery.simulator.kea.Lease;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Gives the same clients to one real Kea and to its model. {@link ComparedKea} compares them after
 * each step. Each script starts without leases, and a client's first port is its number.
 */
final class KeaModelRun {
  private static final int LIFETIME = 600;
  private static final int AFFINITY_SECONDS = 3_600;
  private static final int POOL_SIZE = 4;
  private static final int OTHER_PORT = 0x4ab;

  private final FrozenClock clock;
  private final ComparedKea kea;

  private KeaModelRun(FrozenClock clock, ComparedKea kea) {
    this.clock = clock;
    this.kea = kea;
  }

  static void runSingleServer(Testbed testbed, boolean hasAffinity) throws Exception {
    KeaHostNamespaces.create(1);
    FrozenClock clock = new FrozenClock();
    KeaSettings.Ha ha = new KeaSettings.Ha("A", List.of("A"), /* hasFeeder= */ true);
    KeaSettings settings = new KeaSettings(LIFETIME, hasAffinity, POOL_SIZE, 2, Optional.of(ha));
    try (ComparedKea kea = new ComparedKea(testbed, settings, clock)) {
      kea.start();
      KeaModelRun run = new KeaModelRun(clock, kea);
      run.grantAndRenew();
      run.rebindWithHints();
      run.releaseAndReturn();
      run.fillThePool();
      run.expireAndReturn();
      run.reclaimAndFlush();
      run.restartAndReload();
    }
  }

  private static int prefix(int link, int index) {
    return link * Lease.PREFIXES_PER_LINK + index;
  }

  private void grantAndRenew() throws IOException {
    int first = kea.request(1, 2, 1);
    int second = kea.request(2, 1, 2);
    clock.advance(1);
    kea.request(3, 1, 3);
    kea.request(0x1ab, 2, 4);
    kea.renew(2, second, 2);
    clock.advance(LIFETIME / 2);
    kea.renew(1, first, 1);
    kea.renew(2, second, OTHER_PORT);
    clock.advance(1);
    kea.renew(2, second, OTHER_PORT);
    kea.request(1, 2, 1);
    kea.request(1, 2, 1);
    clock.advance(1);
    kea.request(1, 2, OTHER_PORT);
    kea.request(1, 1, 1);
    kea.request(5, 3, 5); // a link without a subnet
    kea.wipe();
  }

  private void rebindWithHints() throws IOException {
    kea.rebind(1, 1, prefix(1, 2), 1); // free
    kea.rebind(2, 1, prefix(1, 2), 2); // taken
    kea.rebind(1, 1, prefix(1, 1), 1); // free, but the client has another prefix
    kea.renew(3, prefix(2, 1), 3);
    kea.rebind(4, 1, prefix(1, POOL_SIZE), 4); // not in the pool
    kea.rebind(5, 1, prefix(2, 3), 5); // of another link
    kea.rebind(1, 2, prefix(1, 2), 1); // the client's own, of another link
    kea.wipe();
  }

  private void releaseAndReturn() throws IOException {
    int prefix = kea.request(1, 1, 1);
    clock.advance(5);
    kea.release(2, prefix, 2); // not its own
    kea.release(1, prefix, OTHER_PORT);
    clock.advance(5);
    kea.release(1, prefix, 1);
    prefix = kea.request(1, 1, OTHER_PORT);
    kea.release(1, prefix, 1);
    clock.advance(5);
    prefix = kea.renew(1, prefix, 1);
    kea.release(1, prefix, 1);
    kea.rebind(2, 1, prefix, 2); // in the second of the last grant, which matters with affinity
    int other = kea.request(3, 2, 3);
    clock.advance(5);
    kea.release(3, other, 3);
    kea.rebind(4, 2, other, 4);
    kea.release(4, other, 4);
    kea.wipe();
  }

  private void fillThePool() throws IOException {
    for (int client = 1; client < POOL_SIZE; client++) {
      kea.request(client, 1, client);
    }
    int last = kea.request(POOL_SIZE, 1, POOL_SIZE);
    assertThat(kea.request(10, 1, 10)).isEqualTo(KeaModel.NO_HINT);
    kea.rebind(10, 1, last, 10);
    clock.advance(5);
    kea.release(POOL_SIZE, last, POOL_SIZE);
    kea.request(10, 1, 10);
    clock.advance(LIFETIME - 5);
    kea.request(11, 1, 11); // in the last second of the others
    clock.advance(1);
    kea.request(11, 1, 11);
    kea.request(12, 1, 12);
    kea.wipe();
  }

  private void expireAndReturn() throws IOException {
    int first = kea.request(1, 1, 1);
    kea.request(2, 1, 2);
    int third = kea.request(3, 1, 3);
    int fourth = kea.request(4, 1, 4);
    clock.advance(LIFETIME + 1);
    kea.renew(1, first, OTHER_PORT);
    kea.request(2, 1, OTHER_PORT);
    kea.release(3, third, 3);
    kea.rebind(5, 1, fourth, 5);
    kea.wipe();
  }

  // No two leases end in the same second, because the model would order their rows differently.
  private void reclaimAndFlush() throws IOException {
    for (int client = 0; client < 2 * POOL_SIZE; client++) {
      int link = 2 - client % 2;
      kea.rebind(client, link, prefix(link, POOL_SIZE - 1 - client / 2), client);
      clock.advance(2);
    }
    kea.release(7, prefix(1, 0), 7);
    clock.advance(LIFETIME - 4 * POOL_SIZE);
    kea.reclaim(); // in the last second of the first lease
    clock.advance(4 * POOL_SIZE);
    kea.reclaim();
    if (kea.model().settings().hasAffinity()) {
      useReclaimedLeases();
    }
    assertThat(kea.model().leases()).isEmpty();
  }

  private void useReclaimedLeases() throws IOException {
    kea.request(0, 2, OTHER_PORT);
    clock.advance(1);
    kea.renew(1, prefix(1, 3), OTHER_PORT);
    clock.advance(1);
    kea.rebind(10, 2, prefix(2, 2), 10);
    clock.advance(1);
    kea.request(11, 1, 11);
    kea.release(4, prefix(2, 1), 4);
    clock.advance(LIFETIME);
    kea.reclaim();
    kea.flushAfter(AFFINITY_SECONDS - 1); // all but the last lease
    assertThat(kea.model().leases()).hasSize(1);
    kea.flushAfter(1);
  }

  private void restartAndReload() throws IOException {
    kea.request(1, 2, 1);
    clock.advance(LIFETIME + 1);
    kea.reclaim();
    kea.request(2, 2, 2);
    clock.advance(LIFETIME + 1);
    int released = kea.request(3, 1, 3);
    int live = kea.request(4, 1, 4);
    clock.advance(5);
    kea.release(3, released, 3);
    kea.restart();
    kea.request(5, 1, 5);
    kea.renew(4, live, 4);
    kea.request(6, 2, 6);
    kea.request(7, 2, 7);
    kea.release(4, live, 4);
    kea.configureLinks(3);
    kea.request(8, 1, 8);
    int dropped = kea.request(9, 3, 9);
    kea.configureLinks(2);
    kea.restart();
    kea.renew(9, dropped, 9);
    kea.wipe();
    kea.release(9, dropped, 9);
    kea.configureLinks(3);
  }
}
