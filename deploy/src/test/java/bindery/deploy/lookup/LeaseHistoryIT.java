package bindery.deploy.lookup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.PackagedProgram.CommandResult;
import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.process.RestartableProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the history that a packaged node keeps while a packaged feeder follows a Kea lease file.
 */
final class LeaseHistoryIT {
  private static final String HEADER =
      "address,duid,valid_lifetime,expire,subnet_id,pref_lifetime,lease_type,iaid,prefix_len,"
          + "fqdn_fwd,fqdn_rev,hostname,hwaddr,state,user_context,hwtype,hwaddr_source,pool_id\n";
  private static final String ALICE = "00:03:00:01:02:00:00:00:00:0a";
  private static final String BOB = "00:03:00:01:02:00:00:00:00:0b";
  private static final int RELEASED = 3;

  @TempDir private static Path directory = Path.of("");
  private static PackagedProgram program;
  private static Node node;
  private static RestartableProcess feeder;
  private static String api;
  private static Path file;

  @BeforeAll
  static void start() throws Exception {
    program = PackagedProgram.unpack(directory);
    node = Node.onLoopback(program, directory.resolve("n1")).start();
    api = node.apiAddress();
    file = Files.writeString(directory.resolve("leases.csv"), HEADER);
    feeder =
        node.startFeeder(
            "kea",
            "kea-csv",
            file.toString(),
            "--follow",
            "--source=kea",
            "--position=" + directory.resolve("position"));
    awaitCoverage();
  }

  @AfterAll
  static void stop() {
    feeder.close();
    node.close();
  }

  private static long now() {
    return Instant.now().getEpochSecond();
  }

  private static void awaitSecond(long second) {
    await().atMost(Cluster.TIMEOUT).until(() -> now() >= second);
  }

  private static void awaitCoverage() {
    await()
        .atMost(Cluster.TIMEOUT)
        .failFast(feeder::requireAlive)
        .until(() -> history(program.inProcess(), "2001:db8::ffff", now()).exitCode() == 4);
  }

  private static CommandResult history(String address, long second) {
    return history(program, address, second);
  }

  private static CommandResult history(PackagedProgram runner, String address, long second) {
    return runner.run("lease", "history", address, "--at=@" + second, "--server=" + api);
  }

  private static String row(String address, String client, long cltt, int valid, int state) {
    return "%s,%s,%d,%d,1,%d,0,1,128,0,0,,,%d,,1,0,0\n"
        .formatted(address, client, valid, cltt + valid, valid, state);
  }

  private static void append(String rows) throws IOException {
    Files.writeString(file, rows, StandardOpenOption.APPEND);
  }

  // Kea writes each end with a lifetime of 0 and the time of the last renewal.
  @Test
  void releaseDeletionAndExpiry_keepTheHolderUntilThen() throws IOException {
    long granted = now();
    append(
        row("2001:db8::1", ALICE, granted, 7_200, 0)
            + row("2001:db8::2", ALICE, granted, 7_200, 0)
            + row("2001:db8::3", ALICE, granted, 8, 0));
    awaitCoverage();
    awaitSecond(granted + 9);
    append(
        row("2001:db8::1", ALICE, granted, 0, RELEASED)
            + row("2001:db8::2", ALICE, granted, 0, 0)
            + row("2001:db8::3", ALICE, granted, 0, 0));
    awaitCoverage();

    for (String address : List.of("2001:db8::1", "2001:db8::2", "2001:db8::3")) {
      // If the machine stalls the feeder, it can only name the last known holder.
      CommandResult held = history(address, granted + 3);
      assertThat(held.out())
          .as(held.err())
          .contains(ALICE.replace(":", ""))
          .doesNotContain("nobody", "still held");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void cleanupThatTheFeederMissed_isUnknown(boolean restarts) throws IOException {
    String reassigned = "2001:db8::1:" + (restarts ? 1 : 2);
    String added = "2001:db8::2:" + (restarts ? 1 : 2);
    append(row(reassigned, ALICE, now(), 7_200, 0));
    await()
        .atMost(Cluster.TIMEOUT)
        .until(
            () ->
                program.inProcess().run("lease", "find", reassigned, "--server=" + api).exitCode()
                    == 0);
    if (restarts) {
      var unused = feeder.stop();
    } else {
      feeder.signal("STOP");
    }
    long missed = now() + 1;
    awaitSecond(missed + 1);
    String renewed =
        HEADER + row(reassigned, BOB, now(), 7_200, 0) + row(added, BOB, now(), 7_200, 0);
    Files.move(
        Files.writeString(directory.resolve("new.csv"), renewed),
        file,
        StandardCopyOption.REPLACE_EXISTING);
    if (restarts) {
      feeder.start();
    } else {
      feeder.signal("CONT");
    }
    awaitCoverage();

    for (String address : List.of(reassigned, added)) {
      CommandResult result = history(address, missed);
      assertThat(result.exitCode()).as(result.out()).isEqualTo(6);
      assertThat(result.out()).contains("updates of source kea may have been missed");
    }
  }
}
