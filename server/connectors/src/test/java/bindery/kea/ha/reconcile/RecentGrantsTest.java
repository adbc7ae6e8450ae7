package bindery.kea.ha.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.kea.ha.reconcile.RecentGrants.Grant;
import bindery.model.Ipv6Address;
import bindery.v1.Exchange;
import bindery.v1.LeaseKind;
import bindery.v1.LeaseUpdate;
import bindery.v1.LeaseUpdate.Operation;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RecentGrantsTest {
  private final Path directory;
  private final Path file;
  private final RecentGrants grants;

  RecentGrantsTest(@TempDir Path directory) {
    this.directory = directory;
    file = directory.resolve("last-grants");
    grants = new RecentGrants(directory);
  }

  // Odd numbers are addresses, and even ones are prefixes.
  private static Exchange update(Operation operation, int number, long cltt) {
    boolean isPrefix = number % 2 == 0;
    byte[] address = Ipv6Address.parse("3fff:" + Integer.toHexString(number) + "::").toArray();
    return Exchange.newBuilder()
        .setCltt(cltt)
        .addLeases(
            LeaseUpdate.newBuilder()
                .setOperation(operation)
                .setKind(isPrefix ? LeaseKind.PREFIX : LeaseKind.ADDRESS)
                .setAddress(ByteString.copyFrom(address))
                .setPrefixLength(isPrefix ? 56 : 128)
                .setValid(600))
        .build();
  }

  private static List<String> lines(RecentGrants of, long until) {
    return of.newestUntil(until).stream().map(grant -> grant.format().strip()).toList();
  }

  @Test
  void record_renewalReplacesItsGrant_andAnEndRemovesIt() {
    IntStream.of(1, 2, 3).forEach(number -> grants.record(update(Operation.PUT, number, 100)));
    grants.record(update(Operation.PUT, 1, 101));
    grants.record(update(Operation.END, 3, 100));

    assertThat(lines(grants, 200)).containsExactly("3fff:1:: 101 701", "3fff:2::/56 100 700");
  }

  @Test
  void record_stormAfterARestart_keepsTheLastGrantsBeforeIt() {
    IntStream.rangeClosed(1, 50)
        .forEach(number -> grants.record(update(Operation.PUT, number, 100)));
    IntStream.range(100, 20_000)
        .forEach(number -> grants.record(update(Operation.PUT, number, 200 + number / 1_000)));

    assertThat(lines(grants, 150)).hasSize(4).startsWith("3fff:32::/56 100 700");
  }

  @Test
  void save_thenACrash_passesTheGrantsToTheNextRun() throws IOException {
    IntStream.of(1, 2).forEach(number -> grants.record(update(Operation.PUT, number, 100)));
    grants.save();

    assertThat(Files.readString(file)).isEqualTo("3fff:1:: 100 700\n3fff:2::/56 100 700\n");
    RecentGrants next = new RecentGrants(directory);
    assertThat(lines(next, 200)).isEqualTo(lines(grants, 200));
    assertThat(next.newestUntil(200)).allMatch(Grant::isInherited);
  }

  @Test
  void onCleanStop_deletesTheFile() {
    grants.record(update(Operation.PUT, 1, 100));
    grants.save();
    grants.onCleanStop();

    assertThat(file).doesNotExist();
  }

  @Test
  void inheritedGrants_stayInTheFile_untilTheyAreChecked() throws IOException {
    Files.writeString(file, "3fff:1:: 100 700\n");
    RecentGrants next = new RecentGrants(directory);
    next.record(update(Operation.PUT, 3, 300));

    next.save();
    next.onCleanStop();
    assertThat(file).hasContent("3fff:1:: 100 700");

    next.forgetUntil(0);
    next.save();
    assertThat(file).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"\0\0\0\0", "3fff:1:: 100", "3fff:1:: 100 soon", "3fff:1::/200 1 2", "\n"})
  void damagedFile_isIgnored(String text) throws IOException {
    Files.writeString(file, text);

    assertThat(new RecentGrants(directory).newestUntil(Long.MAX_VALUE)).isEmpty();
  }
}
