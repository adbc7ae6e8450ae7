package bindery.dhcpd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.base.Scheduler;
import bindery.feeder.FeedEntry;
import bindery.feeder.FilePosition;
import bindery.feeder.tail.LeaseJournal.Tail;
import bindery.model.Ipv6Address;
import bindery.v1.Exchange;
import bindery.v1.Finding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what the feeder makes of dhcpd's restarts, its fixed hosts and a power cut. */
final class DhcpdLeaseJournalTest {
  private static final String SERVER_DUID = "server-duid 00:01:00:01:02:03;\n\n";
  private static final String HEAD = "authoring-byte-order little-endian;\n\n" + SERVER_DUID;
  private static final String RESYNC = "resync";

  private final Instant now = Instant.now();
  private final Path directory;
  private final Path file;
  private final Path config;
  private final List<String> requests = new ArrayList<>();
  private final List<Tail> tails = new ArrayList<>();
  private Supplier<List<Finding>> findings = List::of;
  private boolean isGuest;

  DhcpdLeaseJournalTest(@TempDir Path directory) throws IOException {
    this.directory = directory;
    file = Files.writeString(directory.resolve("dhcpd6.leases"), HEAD);
    config = Files.writeString(directory.resolve("dhcpd6.conf"), "");
  }

  @AfterEach
  void close() throws IOException {
    for (Tail tail : tails) {
      tail.close();
    }
  }

  private FixedHosts loadHosts() {
    return new FixedHosts(Optional.of(config), Optional.of(directory.resolve("position.hosts")));
  }

  /** Creates the journal of a new run of the feeder. */
  private DhcpdLeaseJournal journal() {
    FixedHosts hosts = loadHosts();
    DhcpdLeaseJournal journal =
        new DhcpdLeaseJournal(file, hosts, Duration.ZERO, Scheduler.system());
    findings = hosts::findings;
    journal.connect(() -> isGuest, loss -> requests.add(loss.orElse(RESYNC)));
    return journal;
  }

  private List<String> notes() {
    return findings.get().stream().map(Finding::getMessage).toList();
  }

  private Tail closedLater(Tail tail) {
    tails.add(tail);
    return tail;
  }

  private Tail open() throws IOException {
    return closedLater(journal().open());
  }

  private Tail openAtEnd() throws Exception {
    Tail tail = open();
    read(tail);
    return tail;
  }

  /** Returns each lease as the last byte of its DUID and the second group of its address. */
  private static List<String> read(Tail tail) throws Exception {
    List<String> leases = new ArrayList<>();
    for (FeedEntry entry = tail.next(); entry != null; entry = tail.next()) {
      Exchange exchange = ((FeedEntry.Update) entry).exchange();
      for (var lease : exchange.getLeasesList()) {
        String group =
            Ipv6Address.of(lease.getAddress().toByteArray()).toString().split(":", -1)[1];
        leases.add(exchange.getClient().byteAt(2) + " has " + group);
      }
    }
    return leases;
  }

  private String lease(int client, int prefix) {
    return lease(client, prefix, "active", now.minusSeconds(60));
  }

  private static String lease(int client, int prefix, String state, Instant granted) {
    return """
        ia-pd 01:00:00:00:00:03:0%d {
          cltt epoch %d;
          iaprefix 3fff:%d::/56 { binding state %s; preferred-life 60; max-life 3600; ends epoch %d; }
        }

        """
        .formatted(
            client, granted.getEpochSecond(), prefix, state, granted.getEpochSecond() + 3600);
  }

  private static String host(int client, int prefix) {
    return "host h%d-%d { host-identifier option dhcp6.client-id 0:3:%d; fixed-prefix6 3fff:%d::/56; }\n"
        .formatted(client, prefix, client, prefix);
  }

  private void append(String text) throws IOException {
    Files.writeString(file, text, StandardOpenOption.APPEND);
  }

  // File times are coarse, so this waits until the edit is later than the last rewrite.
  private void configure(String text) {
    await()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(2))
        .until(
            () ->
                DhcpdConfig.changeTime(Files.writeString(config, text))
                    .isAfter(DhcpdConfig.changeTime(file)));
  }

  private void rewrite(String leases) throws IOException {
    Path fresh = Files.writeString(directory.resolve("fresh"), HEAD + leases);
    Path backup = DhcpdLeaseTail.backupPath(file);
    Files.deleteIfExists(backup);
    Files.createLink(backup, file);
    Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
  }

  private void restartDhcpd(String leases) throws IOException {
    rewrite(leases);
    append(SERVER_DUID);
  }

  @Test
  void hasLost_fileHasLostItsEnd_isTrueOnlyAfterACrash() throws Exception {
    append(lease(1, 1) + lease(2, 2));
    FilePosition position = openAtEnd().position().orElseThrow();
    assertThat(journal().hasLost(position, now, true)).isFalse();

    Files.writeString(file, HEAD + lease(1, 1) + lease(2, 2).substring(0, 40) + "\0".repeat(90));
    assertThat(journal().hasLost(position, now, true)).isTrue();
    assertThat(journal().hasLost(position, now, false)).isFalse();

    restartDhcpd(lease(1, 1));
    append(lease(3, 2, "active", now.plusSeconds(600)));
    assertThat(journal().hasLost(position, now, true)).as("dhcpd has started first").isTrue();
  }

  @Test
  void hasLost_dhcpdHasRewrittenTheFileTwice_isFalse() throws Exception {
    append(lease(1, 1) + lease(2, 2));
    FilePosition position = openAtEnd().position().orElseThrow();
    restartDhcpd(lease(2, 2) + lease(1, 1));
    restartDhcpd(lease(2, 2) + lease(1, 1));
    assertThat(journal().hasLost(position, now, true)).as("the entry has moved").isFalse();

    rewrite(lease(2, 2, "active", now.plusSeconds(600)));
    rewrite("");
    assertThat(journal().hasLost(position, now, true)).as("its client has renewed").isFalse();
  }

  @Test
  void restartWithoutALiveLease_asksForAHold() throws Exception {
    append(lease(1, 1) + lease(2, 2));
    Tail tail = openAtEnd();
    FilePosition position = tail.position().orElseThrow();
    restartDhcpd(lease(1, 1));

    read(tail);
    assertThat(requests)
        .singleElement()
        .asString()
        .contains("without live leases such as 3fff:2::");
    read(closedLater(journal().resume(position)));
    assertThat(requests).as("a feeder that was stopped meanwhile").hasSize(2);
    openAtEnd();
    assertThat(requests).as("the resync itself").hasSize(2);
  }

  @Test
  void restartWithoutLeasesThatHadEndedOrBecomeFixed_asksForNothing() throws Exception {
    append(lease(1, 1) + lease(1, 1, "released", now));
    append(lease(2, 2, "active", now.minusSeconds(7200)));
    append(lease(3, 3) + lease(3, 4));
    append(lease(5, 5));
    Tail tail = openAtEnd();
    configure(host(5, 5));
    restartDhcpd(lease(3, 4));

    assertThat(read(tail)).containsExactly("3 has 4", "5 has 5");
    assertThat(requests).isEmpty();
  }

  @Test
  void editedHosts_applyWhenDhcpdRestarts() throws Exception {
    configure(host(1, 1) + host(2, 2));
    DhcpdLeaseJournal journal = journal();
    Tail tail = closedLater(journal.open());
    assertThat(read(tail)).containsExactly("1 has 1", "2 has 2");

    configure(host(3, 2));
    rewrite("");
    assertThat(read(tail)).as("the hourly rewrite").isEmpty();
    assertThat(requests).isEmpty();

    restartDhcpd("");
    assertThat(read(tail)).containsExactly("3 has 2");
    assertThat(requests).containsExactly(RESYNC);
    assertThat(read(closedLater(journal.open()))).containsExactly("3 has 2");
    rewrite("");
    assertThat(read(open())).as("the next run").containsExactly("3 has 2");
    assertThat(requests).hasSize(1);
  }

  @Test
  void feederRestartsBeforeDhcpd_onlyAddsHosts() throws Exception {
    configure(host(1, 1) + host(2, 2));
    restartDhcpd("");
    openAtEnd();
    configure(host(3, 2) + host(4, 4));

    assertThat(read(open())).containsExactly("1 has 1", "2 has 2", "4 has 4");
    assertThat(notes())
        .singleElement()
        .asString()
        .contains("keeps 2 fixed", "until dhcpd restarts");
  }

  @Test
  void feederCrashesBeforeTheResync_asksForItAgain() throws Exception {
    configure(host(1, 1));
    append(lease(2, 2));
    Tail tail = openAtEnd();
    configure("");
    restartDhcpd(lease(2, 2));
    read(tail);

    read(closedLater(journal().resume(tail.position().orElseThrow())));

    assertThat(requests).containsExactly(RESYNC, RESYNC);
  }

  @Test
  void unreadableInclude_changesHostsButRemovesNone() throws Exception {
    configure(host(1, 1) + host(2, 2));
    Tail tail = openAtEnd();
    configure("include \"%s\";\n".formatted(directory.resolve("missing")) + host(3, 2));
    restartDhcpd("");

    assertThat(read(tail)).containsExactly("1 has 1", "3 has 2");
    assertThat(requests).isEmpty();
    assertThat(notes()).singleElement().asString().contains(directory.resolve("missing") + " (");

    configure(host(3, 2));
    restartDhcpd("");
    assertThat(read(tail)).containsExactly("3 has 2");
    assertThat(notes()).isEmpty();
  }

  @Test
  void emptyLeaseFile_doesNotCompleteTheResync_andTheFirstStartIsNoticed() throws Exception {
    Files.writeString(file, "");
    configure(host(1, 1));
    Tail tail = open();
    assertThat(tail.next()).isNotNull();
    assertThat(tail.hasReadInitialContent()).isFalse();
    assertThat(read(tail)).isEmpty();

    configure(host(2, 2));
    rewrite(""); // without an earlier DUID, a start writes only one

    assertThat(read(tail)).containsExactly("2 has 2");
  }

  @Test
  void hostsThatCannotBeFed_getANote() throws Exception {
    configure(
        host(1, 1)
            + """
            subnet6 2001:db8::/64 {}
            host mac { hardware ethernet 2:0:5e:0:0:2; fixed-prefix6 3fff:2::/56; }
            host short { host-identifier option dhcp6.client-id 0:3; fixed-prefix6 3fff:3::/56; }
            host away { host-identifier option dhcp6.client-id 0:3:4; fixed-address6 2001:db8:4::1; }
            host group { host-identifier option dhcp6.client-id 0:3:5; fixed-prefix6 ff05::/56; }
            """);

    assertThat(read(open())).containsExactly("1 has 1");
    assertThat(String.join("\n", notes()))
        .contains("2 hosts, such as mac: the client's DUID", "such as away", "such as group");
  }

  @Test
  void prefixOfTwoClients_staysWithTheKnownOne() throws Exception {
    configure(host(1, 1));
    Tail tail = openAtEnd();
    configure(host(2, 1) + host(1, 1) + host(3, 3) + host(4, 3));
    restartDhcpd("");

    assertThat(read(tail)).containsExactly("1 has 1");
  }

  /** Returns the CLT that a starting feeder sends for the host, in seconds after {@link #now}. */
  private long fixedCltt(int feederStart, int dhcpdStart) {
    FixedHosts hosts = loadHosts();
    hosts.refresh(Optional.of(now.plusSeconds(dhcpdStart)));
    FeedEntry entry = hosts.entries(now.plusSeconds(feederStart)).get(0);
    hosts.save();
    return ((FeedEntry.Update) entry).exchange().getCltt() - now.getEpochSecond();
  }

  @Test
  void host_keepsItsCltUntilDhcpdStartsOrTheHostsChange() {
    configure(host(1, 1));
    assertThat(fixedCltt(700, 600)).isEqualTo(700);
    assertThat(fixedCltt(800, 600)).as("another server may have granted since").isEqualTo(700);
    assertThat(fixedCltt(900, 850)).as("dhcpd has started").isEqualTo(900);

    configure(host(2, 1));
    assertThat(fixedCltt(1_000, 850)).as("another client").isEqualTo(1_000);
    assertThat(fixedCltt(950, 850)).as("the clock was set back").isEqualTo(952);
  }

  @Test
  void guestThatTakesOver_sendsItsHostsWithANewClt() throws Exception {
    configure(host(1, 1));
    assertThat(fixedCltt(-600, -700)).isEqualTo(-600);
    DhcpdLeaseJournal journal = journal();
    isGuest = true;
    read(closedLater(journal.open()));
    isGuest = false;

    assertThat(closedLater(journal.open()).next())
        .isInstanceOfSatisfying(
            FeedEntry.Update.class,
            host ->
                assertThat(host.exchange().getCltt()).isGreaterThanOrEqualTo(now.getEpochSecond()));
  }

  @Test
  void guest_feedsNoHosts() throws Exception {
    configure(host(1, 1));
    append(lease(2, 2));
    isGuest = true;

    assertThat(read(open())).containsExactly("2 has 2");
  }

  @Test
  void damagedStateFile_isReplaced() throws Exception {
    configure(host(1, 1));
    Files.writeString(directory.resolve("position.hosts"), "1800000000\n3fff:2::/56 00\n");

    assertThat(read(open())).containsExactly("1 has 1");
    assertThat(directory.resolve("position.hosts")).content().contains("3fff:1::/56 ");
  }

  @Test
  void defaultConfig_appliesOnlyToThePackagedLeaseFile() {
    assertThat(FixedHosts.defaultConfig(Path.of("/var/lib/dhcp/dhcpd6.leases")))
        .contains(Path.of("/etc/dhcp/dhcpd6.conf"));
    assertThat(FixedHosts.defaultConfig(file)).isEmpty();
  }
}
