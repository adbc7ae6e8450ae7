package bindery.kea.ha;

import static bindery.kea.ha.HaConnectorFixture.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.v1.Open;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when a restart of Kea makes the connector ask for a hold. */
final class HaLostGrantsTest {
  private final long now = Instant.now().getEpochSecond();
  private final Path directory;
  @AutoClose private final FakeKeaHaServer kea = new FakeKeaHaServer();
  @AutoClose private final HaConnectorFixture fixture;

  HaLostGrantsTest(@TempDir Path directory) throws IOException {
    this.directory = directory;
    fixture = new HaConnectorFixture(directory);
  }

  // The fake has been running for a minute, and higher numbers are later.
  private ObjectNode lease(int number) {
    return FakeKeaHaServer.lease(number).put("cltt", now - 30 + number);
  }

  private boolean hasAskedForHold() {
    return fixture.cluster().opens().stream().anyMatch(Open::getServerWentBack);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "nothing is lost, '', '', false",
    "the last two grants are lost, 4 5, '', true",
    "the last renewal and the last grant are lost, 5, 4, true",
    "the last lease was deleted, 5, '', false",
    "the last lease was backdated, '', 5, false",
    "earlier leases were deleted, 2 3 4, '', false"
  })
  @Tag("slow")
  void restartOfKea(String description, String missing, String older, boolean asksForHold)
      throws IOException {
    fixture.connectAndReconcile(List.of(kea.uri()));
    for (int number = 2; number <= 5; number++) {
      fixture.sendUpdate(List.of(), List.of(lease(number)));
      if (!missing.contains(Integer.toString(number))) {
        ObjectNode kept = lease(number);
        kea.leases.put(
            FakeKeaHaServer.address(number),
            older.contains(Integer.toString(number)) ? kept.put("cltt", now - 600) : kept);
      }
    }
    fixture.awaitNoGap(); // updates of this age look like a backlog
    long syncs = fixture.cluster().syncs();

    kea.restart();
    await().atMost(TIMEOUT).until(() -> fixture.cluster().lastEndSyncAfter(syncs).isPresent());

    assertThat(hasAskedForHold()).isEqualTo(asksForHold);
  }

  @Test
  void crashOfBoth_withOneLostGrant_asksForAHold() throws IOException {
    Path grants = directory.resolve("last-grants");
    Files.writeString(
        grants, "%s %s %s\n".formatted(FakeKeaHaServer.address(1), now - 200, now + 2_000));

    fixture.connectAndReconcile(List.of(kea.uri()));

    assertThat(fixture.cluster().opens()).last().matches(Open::getServerWentBack);
    assertThat(fixture.cluster().opens()).noneMatch(Open::hasReplacesInstance);
    await().atMost(TIMEOUT).until(() -> Files.notExists(grants));
  }

  @Test
  void crashOfTheFeederAlone_asksForNoHold() throws IOException {
    Files.writeString(
        directory.resolve("last-grants"),
        "%s %s %s\n".formatted(FakeKeaHaServer.address(1), now - 20, now + 2_000));

    fixture.connectAndReconcile(List.of(kea.uri()));

    assertThat(hasAskedForHold()).isFalse();
  }
}
