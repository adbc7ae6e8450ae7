package bindery.feeder;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.base.Scheduler;
import bindery.base.TestSchedulers;
import bindery.v1.CheckFeederResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class SnapshotDetectorTest {
  private static final long START = 1_800_000_000;
  private static final long SESSION = 7;
  private static final long OWN_INSTANCE = 11;

  private long elapsed;
  private long hostAhead;
  private final Scheduler scheduler =
      TestSchedulers.withClocks(
          () -> TimeUnit.SECONDS.toMillis(START + elapsed + hostAhead),
          () -> TimeUnit.SECONDS.toNanos(elapsed));

  @TempDir private Path directory = Path.of("");

  private Path file() {
    return directory.resolve("last-session");
  }

  private SnapshotDetector newDetector() {
    return new SnapshotDetector(file(), instance -> instance == OWN_INSTANCE, scheduler);
  }

  private SnapshotDetector run(long confirmedUntil) {
    SnapshotDetector detector = newDetector();
    detector.onConfirmed(confirmedUntil);
    detector.onSession(SESSION);
    detector.save();
    return detector;
  }

  private Optional<Duration> restart(long session, long instance, long confirmedUntil) {
    return newDetector()
        .findLostTime(
            CheckFeederResponse.newBuilder()
                .setSession(session)
                .setInstance(instance)
                .setConfirmedUntil(confirmedUntil)
                .build());
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "snapshot,                             7, 11,  300, true",
    "snapshot and a restart of the feeder, 9, 11,  300, true",
    "snapshot and a restart of the node,   7,  0,  300, true",
    "crash,                                7, 11,   20, false",
    "failback or rollback to 1.0.0,        9, 13,  300, false",
    "the same and a restart of the node,   9,  0,  300, false",
    "restore of the cluster,               7,  0, -300, false"
  })
  void findLostTime_needsLaterConfirmationsOfAnOwnSession(
      String name, long session, long instance, long later, boolean isSnapshot) {
    var unused = run(START);

    assertThat(restart(session, instance, START + later))
        .isEqualTo(Optional.of(Duration.ofSeconds(later)).filter(time -> isSnapshot));
  }

  @ParameterizedTest
  @ValueSource(longs = {0, -600})
  void crashJustAfterAnOutageOfTheCluster_isNoSnapshot_evenWithASlowClock(long ahead) {
    hostAhead = ahead;
    SnapshotDetector detector = run(START);
    elapsed = 3_600;
    detector.save();

    assertThat(restart(SESSION, OWN_INSTANCE, START + 3_605)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"7, -3600, false", "7, -30, true", "7, 100, true", "9, -3600, true"})
  void snapshot_needsNoHold_ifItsSessionHasSentNoGrantSince(
      long session, long lastGrant, boolean needsHold) {
    var unused = run(START);
    CheckFeederResponse.Builder previous =
        CheckFeederResponse.newBuilder()
            .setSession(session)
            .setInstance(OWN_INSTANCE)
            .setConfirmedUntil(START + 300);
    previous.getGrantsBuilder().setCount(1).setNewestCltt(START + lastGrant);

    assertThat(newDetector().findLostTime(previous.build()).isPresent()).isEqualTo(needsHold);
  }

  @Test
  void crashJustAfterConfirmationsHaveCaughtUp_isNoSnapshot() {
    var unused = run(START - 3_600);

    assertThat(restart(SESSION, OWN_INSTANCE, START + 5)).isEmpty();
  }

  @Test
  void save_beforeTheFirstSession_keepsTheEvidence() {
    var unused = run(START);
    elapsed = 600;
    newDetector().save();

    assertThat(restart(SESSION, OWN_INSTANCE, START + 300)).isPresent();
  }

  @Test
  void save_onAFullDisk_leavesNoOldTime() throws IOException {
    SnapshotDetector detector = run(START);
    Files.createSymbolicLink(Path.of(file() + ".new"), Path.of("/dev/full"));
    elapsed = 300;
    detector.save();

    assertThat(restart(SESSION, OWN_INSTANCE, START + 300)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "7 18 18", "7 x 18\n", "\0\0\0\0"})
  void damagedFile_isNoEvidence(String content) throws IOException {
    Files.writeString(file(), content);

    assertThat(restart(SESSION, OWN_INSTANCE, START)).isEmpty();
  }

  @Test
  void instanceTag_matchesOnlyRunsWithTheSameFileOnTheSameHost() {
    FeederNameGuard guard = guard(1, file());

    assertThat(guard.hasOwnTag(guard(1, file()).request().getInstance())).isTrue();
    assertThat(guard.hasOwnTag(guard(2, file()).request().getInstance())).isFalse();
    assertThat(guard.hasOwnTag(guard(1, Path.of("other")).request().getInstance())).isFalse();
    assertThat(guard(1, file()).request().getInstance())
        .isNotEqualTo(guard.request().getInstance());
  }

  private FeederNameGuard guard(long host, Path stateFile) {
    FeederEnvironment system = FeederEnvironment.system();
    FeederNameGuard guard =
        new FeederNameGuard(
            request -> CheckFeederResponse.getDefaultInstance(),
            "kea",
            "live",
            directory,
            new FeederEnvironment(
                scheduler, Map.of(), system.installation(), host, system.random()));
    guard.tagInstances(stateFile);
    return guard;
  }
}
