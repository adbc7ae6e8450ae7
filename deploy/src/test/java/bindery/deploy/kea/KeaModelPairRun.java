package bindery.deploy.kea;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.kea.KeaHostNamespaces;
import bindery.simulator.kea.KeaPair;
import bindery.simulator.kea.KeaSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Gives the same clients and outages to a real hot-standby pair and to its model. {@link
 * ComparedKea} compares each server with its model. No client gets two leases on one link, for
 * which the model differs. The time that the servers need to change their states is not compared.
 */
final class KeaModelPairRun {
  private static final int LIFETIME = 3_600;
  private static final int POOL_SIZE = 16;
  private static final int OTHER_PORT = 0x4ab;
  private static final int RESPONSE_DELAY_SECONDS_MAX = 60;

  private final FrozenClock clock;
  private final ComparedKea primary;
  private final ComparedKea standby;
  private final KeaPair pair;

  private KeaModelPairRun(FrozenClock clock, ComparedKea primary, ComparedKea standby) {
    this.clock = clock;
    this.primary = primary;
    this.standby = standby;
    pair = new KeaPair(primary.model(), standby.model(), () -> clock.instant().getEpochSecond());
  }

  static void run(Testbed testbed, boolean hasAffinity) throws Exception {
    KeaHostNamespaces.create(2);
    FrozenClock clock = new FrozenClock();
    try (ComparedKea primary = new ComparedKea(testbed, settings("A", hasAffinity), clock);
        ComparedKea standby = new ComparedKea(testbed, settings("B", hasAffinity), clock)) {
      KeaModelPairRun run = new KeaModelPairRun(clock, primary, standby);
      primary.start();
      standby.start();
      run.awaitHotStandby();
      run.updateTheStandby();
      run.serveAlone(standby, primary, 10);
      run.serveAlone(primary, standby, 20);
    }
  }

  private static KeaSettings settings(String name, boolean hasAffinity) {
    KeaSettings.Ha ha = new KeaSettings.Ha(name, List.of("A", "B"), /* hasFeeder= */ true);
    return new KeaSettings(LIFETIME, hasAffinity, POOL_SIZE, 2, Optional.of(ha));
  }

  private void updateTheStandby() throws IOException {
    int moved = primary.request(1, 1, 1);
    int released = primary.request(2, 1, 2);
    clock.advance(1);
    primary.renew(1, moved, OTHER_PORT);
    primary.release(2, released, 2);
    standby.assertSame();
    clock.advance(1);
    primary.request(2, 1, 2);
    standby.assertSame();
    standby.wipe();
    primary.release(1, moved, OTHER_PORT); // the standby lacks this lease
    standby.assertSame();
  }

  // Changes leases while one server is stopped, and then lets that server catch up.
  private void serveAlone(ComparedKea survivor, ComparedKea stopped, int client)
      throws IOException {
    int renewed = primary.request(client, 2, client);
    int released = primary.request(client + 1, 2, client + 1);
    int renewedAndReleased = primary.request(client + 2, 2, client + 2);
    int reassigned = primary.request(client + 3, 2, client + 3);
    stopped.stop();
    clock.advance(RESPONSE_DELAY_SECONDS_MAX);
    awaitState(survivor, "partner-down");
    assertThat(pair.activeServers()).containsExactly(survivor.model());

    survivor.renew(client, renewed, OTHER_PORT);
    // A Release keeps the time of the last grant, so the stopped server will not learn of this one.
    survivor.release(client + 1, released, client + 1);
    survivor.renew(client + 2, renewedAndReleased, client + 2);
    survivor.release(client + 3, reassigned, client + 3);
    clock.advance(1);
    survivor.release(client + 2, renewedAndReleased, client + 2);
    survivor.rebind(client + 4, 2, reassigned, client + 4);
    survivor.request(client + 5, 1, client + 5);
    stopped.start();
    awaitHotStandby();
    primary.request(client + 1, 2, client + 1);
    standby.assertSame();
  }

  private void awaitHotStandby() throws IOException {
    awaitState(primary, "hot-standby");
    awaitState(standby, "hot-standby");
    assertThat(pair.activeServers()).containsExactly(primary.model());
    primary.assertSame();
    standby.assertSame();
  }

  private void awaitState(ComparedKea kea, String state) {
    ComparedKea.eventually()
        .pollInterval(Duration.ofMillis(100))
        .until(
            () -> {
              clock.advance(1); // Kea sends no heartbeat while its clock stands still
              return kea.haState().equals(state);
            });
    pair.exchangeHeartbeats();
  }
}
