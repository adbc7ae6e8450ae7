package bindery.kea.ha;

import static bindery.kea.ha.HaFeederFixture.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.v1.Open;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when a restart of Kea makes the feeder ask for a hold. */
final class HaLostGrantsTest {
  private final long now = Instant.now().getEpochSecond();
  private final Path directory;
  @AutoClose private final FakeKeaHaServer kea = new FakeKeaHaServer();
  @AutoClose private final HaFeederFixture fixture;

  HaLostGrantsTest(@TempDir Path directory) throws IOException {
    this.directory = directory;
    fixture = new HaFeederFixture(directory);
  }

  // The fake has been running for a minute, and higher numbers are later. One client has 5 and 6.
  private ObjectNode lease(int number) {
    String client = FakeKeaHaServer.lease(Math.min(number, 5)).get("duid").asText();
    return FakeKeaHaServer.lease(number).put("duid", client).put("cltt", now - 12 + number);
  }

  private boolean hasAskedForHold() {
    return fixture.cluster().opens().stream().anyMatch(Open::getServerWentBack);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "nothing is lost, '', '', false",
    "the grants of the last three clients are lost, 3 4 5 6, '', true",
    "two renewals and a grant are lost, 5 6, 3 4, true",
    "the leases of the last two clients were deleted, 4 5 6, '', false",
    "the last lease was backdated, '', 6, false",
    "earlier leases were deleted, 2 3 4 5, '', false"
  })
  @Tag("slow")
  void restartOfKea(String description, String missing, String older, boolean asksForHold)
      throws IOException {
    fixture.connectAndReconcile(List.of(kea.uri()));
    for (int number = 2; number <= 6; number++) {
      fixture.sendUpdate(List.of(), List.of(lease(number)));
      if (!missing.contains(Integer.toString(number))) {
        ObjectNode kept = lease(number);
        kea.leases.put(
            FakeKeaHaServer.address(number),
            older.contains(Integer.toString(number)) ? kept.put("cltt", now - 600) : kept);
      }
    }

    restartKea();

    assertThat(hasAskedForHold()).isEqualTo(asksForHold);
  }

  @Test
  @Tag("slow")
  void restartOfKea_whoseClientsReleaseAtOnce_mayHaveDroppedTheLastReleases() throws IOException {
    fixture.connectAndReconcile(List.of(kea.uri()));
    for (int number = 2; number <= 5; number++) {
      fixture.sendUpdate(List.of(), List.of(lease(number)));
    }
    fixture.sendUpdate(List.of(lease(2)), List.of());

    restartKea();

    assertThat(hasAskedForHold()).isFalse();
  }

  @Test
  @Tag("slow")
  void grantInKeasFirstSecond_staysInTheFile() throws IOException {
    kea.restart();
    fixture.connectAndReconcile(List.of(kea.uri()));
    fixture.sendUpdate(List.of(), List.of(lease(2).put("cltt", now)));
    long polls = kea.commandCount("status-get");

    await().atMost(TIMEOUT).until(() -> kea.commandCount("status-get") > polls + 2);

    await().atMost(TIMEOUT).until(() -> Files.exists(directory.resolve("last-grants")));
  }

  private void restartKea() {
    fixture.awaitNoGap(); // updates of this age look like a backlog
    long syncs = fixture.cluster().syncs();
    kea.restart();
    await().atMost(TIMEOUT).until(() -> fixture.cluster().lastEndSyncAfter(syncs).isPresent());
  }

  /** Leaves the file of a feeder that has crashed. The arguments are the CLTs of leases 2 and 3. */
  private Path crashAfterGrants(long first, long last) throws IOException {
    return Files.writeString(
        directory.resolve("last-grants"),
        "2001:db8::2 %s %s\n2001:db8::3 %s %s\n".formatted(first, now + 2_000, last, now + 2_000));
  }

  private void keaHasLease(int number, long cltt) {
    kea.leases.put(FakeKeaHaServer.address(number), lease(number).put("cltt", cltt));
  }

  // Kea starts after the feeder, as its service does.
  private void startBoth() throws IOException {
    kea.stop();
    fixture.connect(List.of(kea.uri()), HaFeederFixture.LONG_INTERVAL, Optional.empty());
    kea.startAgain();
    fixture.awaitNoGap();
  }

  @Test
  void crashOfBoth_withOneLostGrant_asksForAHold() throws IOException {
    Path grants = crashAfterGrants(now - 200, now - 200);
    keaHasLease(2, now - 200);

    startBoth();

    assertThat(fixture.cluster().opens()).last().matches(Open::getServerWentBack);
    await().atMost(TIMEOUT).until(() -> Files.notExists(grants));
  }

  @Test
  @Tag("slow")
  void keaThatRanOnAfterTheFeedersCrash_hasLostNothing() throws IOException {
    var unused = crashAfterGrants(now - 200, now - 190);
    keaHasLease(2, now - 100);

    startBoth();

    assertThat(hasAskedForHold()).isFalse();
  }

  @Test
  void leaseThatMayHaveBeenReleasedBeforeTheFeederStarted_isNoEvidence() throws IOException {
    var unused = crashAfterGrants(now - 200, now - 190);

    fixture.connectAndReconcile(List.of(kea.uri()));

    assertThat(hasAskedForHold()).isFalse();
  }
}
