package bindery.admin.health;

import static bindery.query.QueryStoreFixture.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Apply;
import bindery.log.v1.BeginSync;
import bindery.log.v1.Command;
import bindery.log.v1.EndSync;
import bindery.log.v1.Group;
import bindery.log.v1.Item;
import bindery.log.v1.Lease;
import bindery.log.v1.OpenSession;
import bindery.peer.v1.NodeReport;
import bindery.query.QueryStoreFixture;
import bindery.store.StoreView;
import bindery.v1.FeederConnection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the warnings about a second host. The feeder of the first host has granted leases to ten
 * clients on link a. Each test decides what link b has.
 */
@Tag("slow")
final class GuestDiagnosticsTest {
  private static final String OWNER = "kea-csv";
  private static final String GUEST = "kea-csv.guest-1";
  private static final String FIRST_ADDRESS = "192.0.2.1";
  private static final String SECOND_ADDRESS = "192.0.2.2";
  private static final int LIFETIME = 600;
  private static final int INFINITE = -1;

  private final Path directory;
  private QueryStoreFixture store;
  private final NodeReport.Builder report = NodeReport.newBuilder();
  private Session first;
  private long epoch;
  private long now = NOW;

  /** Sends the items of one feeder. */
  private final class Session {
    private final String feeder;
    private final long id;
    private long sequence;

    Session(OpenSession.Builder request) {
      feeder = request.getFeeder();
      request.setSource("kea").setEpoch(++epoch).setLongRunning(true);
      id = store.apply(Command.newBuilder().setOpenSession(request)).getOpen().getSession();
    }

    void send(Item.Builder item) {
      Group.Builder group =
          Group.newBuilder()
              .setSource("kea")
              .setFeeder(feeder)
              .setSession(id)
              .setFirstSequence(++sequence)
              .addItems(item);
      store.apply(Command.newBuilder().setApply(Apply.newBuilder().addGroups(group)));
    }

    void grant(String link, int firstClient, int count, int lifetime) {
      store.at(++now);
      for (int client : IntStream.range(firstClient, firstClient + count).toArray()) {
        grant(client, "2001:db8:" + link + "::" + client, now, lifetime);
      }
    }

    void grant(int client, String address, long time, int lifetime) {
      Lease.Builder lease =
          QueryStoreFixture.address(address, 0, lifetime).toBuilder().setGranted(time);
      send(
          Item.newBuilder()
              .setExchange(QueryStoreFixture.exchange(client, "").setCltt(time).addLeases(lease)));
    }

    FeederConnection.Builder connectFrom(String address) {
      return report
          .addClusterConnectionsBuilder()
          .setSource("kea")
          .setFeeder(feeder)
          .setSession(id)
          .setAddress(address)
          .setNode("n1");
    }
  }

  GuestDiagnosticsTest(@TempDir Path directory) {
    this.directory = directory;
    start(QueryStoreFixture.neverFed(directory));
  }

  private void start(QueryStoreFixture empty) {
    store = empty;
    store.link("a", List.of("2001:db8:a::/64"), List.of());
    store.link("b", List.of("2001:db8:b::/64"), List.of()).finishJobs();
    first = new Session(OpenSession.newBuilder().setFeeder(OWNER).setHost(1));
    first.grant("a", 1, 10, LIFETIME);
  }

  @AfterEach
  void close() {
    store.close();
  }

  private Session takeOver(String formerAddress) {
    return new Session(
        OpenSession.newBuilder().setFeeder(OWNER).setHost(2).setFormerAddress(formerAddress));
  }

  private Session moveAndServeLinkA() {
    Session second = takeOver(FIRST_ADDRESS);
    second.connectFrom(SECOND_ADDRESS);
    second.grant("a", 1, 1, LIFETIME);
    return second;
  }

  private Session openGuest() {
    return new Session(OpenSession.newBuilder().setFeeder(GUEST).setGuestOf(OWNER));
  }

  private FeederConnection.Builder reportWaitingFeeder(String guestName) {
    return first
        .connectFrom("192.0.2.3")
        .setSession(0)
        .setWaiting(true)
        .setGuestName(guestName)
        .setMissesLeases(false);
  }

  private void purgeAllLeases(Session owner) {
    now += 2 * LIFETIME;
    store.runUntil(now);
    owner.send(Item.newBuilder().setBeginSync(BeginSync.getDefaultInstance()));
    owner.send(Item.newBuilder().setEndSync(EndSync.getDefaultInstance()));
    store.finishJobs();
    try (StoreView view = store.view()) {
      assertThat(view.sampleLastGrants(List.of(view.sources().get(0).getId()))).isEmpty();
    }
  }

  private List<SourceWarning> warnings() {
    Set<SourceWarning.Kind> kinds =
        Set.of(SourceWarning.Kind.STOPPED_GUEST, SourceWarning.Kind.DUPLICATE_FEEDER);
    try (StoreView view = store.view()) {
      return SourceDiagnostics.warningsFor(view, new FeederActivity(report.build())).stream()
          .filter(warning -> kinds.contains(warning.kind()))
          .toList();
    }
  }

  private Map<String, Set<String>> lookupWarnings() {
    try (StoreView view = store.view()) {
      return SourceDiagnostics.lookupWarnings(view, new FeederActivity(report.build()));
    }
  }

  private List<String> historyWarnings() {
    try (StoreView view = store.view()) {
      return SourceDiagnostics.sourcesWithDuplicateFeeder(view, new FeederActivity(report.build()));
    }
  }

  @Test
  void formerHost_namesOnlyTheLinksWithThreeClientsThatRenew() {
    first.grant("b", 11, 2, LIFETIME);
    first.grant("b", 13, 50, INFINITE);
    Session second = takeOver(FIRST_ADDRESS);

    assertThat(warnings())
        .map(SourceWarning::cause)
        .singleElement()
        .asString()
        .contains("1 link (a)");

    second.grant("a", 1, 1, LIFETIME);
    assertThat(warnings()).isEmpty();
    assertThat(lookupWarnings()).isEmpty();
  }

  @Test
  void smallLink_staysIgnoredAfterAPurgeAndARestart() {
    first.grant("b", 11, 2, LIFETIME);
    purgeAllLeases(moveAndServeLinkA());

    store.restart(directory);

    assertThat(warnings()).isEmpty();
  }

  @Test
  void largerLink_warnsEvenAfterItsLeasesArePurged() {
    first.grant("b", 11, 3, LIFETIME);
    purgeAllLeases(moveAndServeLinkA());

    store.restart(directory);

    assertThat(warnings()).singleElement().matches(SourceWarning::canCostRoutes);
  }

  @Test
  void largerLink_warnsEvenIfItsLeasesExpiredBeforeTheTakeover() {
    first.grant("b", 11, 3, LIFETIME);
    now += 2 * LIFETIME;
    store.runUntil(now);

    moveAndServeLinkA();

    assertThat(warnings()).hasSize(1);
  }

  @Test
  void deletedLink_isIgnored() {
    first.grant("b", 11, 3, LIFETIME);
    moveAndServeLinkA();

    store.deleteLink("b").finishJobs();

    assertThat(warnings()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "7 x\n", "\0\0\0\0"})
  void lostOrDamagedListOfSmallLinks_ofLevel11_keepsTheWarning(String content, @TempDir Path other)
      throws IOException {
    store.close();
    start(QueryStoreFixture.withoutIdentity(other).bootstrap(11));
    first.grant("b", 11, 2, LIFETIME);
    moveAndServeLinkA();
    try (Stream<Path> files = Files.walk(other)) {
      Files.writeString(
          files.filter(file -> file.endsWith("small-links")).findFirst().orElseThrow(), content);
    }

    store.restart(other);

    assertThat(warnings()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void formerHostThatReturnsAsAGuest_isJudgedByTheSameLinks(int clients) {
    first.grant("b", 11, clients, LIFETIME);
    moveAndServeLinkA();
    openGuest();
    assertThat(warnings()).hasSize(clients == 3 ? 1 : 0);

    reportWaitingFeeder(GUEST);
    assertThat(warnings()).map(SourceWarning::canCostRoutes).containsExactly(clients == 3);
  }

  @Test
  void reinstalledHost_leavesNoFormerHost_evenWhileItsFeederRestarts() {
    FeederConnection connection = takeOver(FIRST_ADDRESS).connectFrom(FIRST_ADDRESS).build();
    assertThat(warnings()).isEmpty();

    report.clearClusterConnections().addLastConnections(connection);
    assertThat(warnings()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "127.0.0.1", "::1"})
  void addressThatIdentifiesNoHost_keepsTheWarning(String address) {
    takeOver(address).connectFrom(address);

    assertThat(warnings()).hasSize(1);
  }

  @Test
  void idleSpare_isShown_butIsNoRisk() {
    first.connectFrom(FIRST_ADDRESS);
    openGuest().grant("a", 100, 3, LIFETIME); // test clients
    reportWaitingFeeder(GUEST);

    assertThat(warnings())
        .singleElement()
        .satisfies(
            warning -> {
              assertThat(warning.canCostRoutes()).isFalse();
              assertThat(warning.cause()).contains("192.0.2.3", GUEST);
              assertThat(warning.remedy()).startsWith("A spare needs no action");
            });
    assertThat(lookupWarnings()).isEmpty();
    assertThat(historyWarnings()).isEmpty();
  }

  @Test
  void guestThatServesAClientOfTheOwner_isARisk() {
    first.connectFrom(FIRST_ADDRESS);
    openGuest().grant("a", 1, 1, LIFETIME);
    reportWaitingFeeder(GUEST);

    assertThat(warnings()).singleElement().matches(SourceWarning::canCostRoutes);
    assertThat(lookupWarnings()).containsOnlyKeys("kea");
    assertThat(historyWarnings()).containsExactly("kea");
  }

  @Test
  void guestThatGrantsALeaseInUse_isARisk_untilThatGrantExpires() {
    first.connectFrom(FIRST_ADDRESS);
    Session guest = openGuest();
    reportWaitingFeeder(GUEST);
    guest.grant(100, "2001:db8:a::1", NOW - 5, LIFETIME); // an old row of a copied lease file
    assertThat(warnings()).map(SourceWarning::canCostRoutes).containsExactly(false);

    guest.grant(100, "2001:db8:a::1", now, LIFETIME);
    assertThat(warnings()).map(SourceWarning::canCostRoutes).containsExactly(true);

    store.runUntil(now + LIFETIME).tick();
    assertThat(warnings()).map(SourceWarning::canCostRoutes).containsExactly(false);
  }

  @Test
  void guestThatMayNotSeeItsServersGrants_isARisk() {
    first.connectFrom(FIRST_ADDRESS);
    openGuest();
    FeederConnection.Builder guest = reportWaitingFeeder(GUEST).setMissesLeases(true);
    assertThat(warnings())
        .singleElement()
        .matches(SourceWarning::canCostRoutes)
        .matches(warning -> warning.cause().endsWith("logs a failed check"));

    guest.clearMissesLeases(); // a custom feeder may not report it
    assertThat(warnings()).singleElement().matches(SourceWarning::canCostRoutes);
  }

  @Test
  void feederThatWaitsWithoutBeingAGuest_isARisk() {
    first.connectFrom(FIRST_ADDRESS);
    reportWaitingFeeder("");

    assertThat(warnings()).singleElement().matches(SourceWarning::canCostRoutes);
  }

  @Test
  void stoppedGuest_remedy_saysToReloadTheOwner() {
    openGuest().grant("a", 1, 1, LIFETIME);

    assertThat(warnings())
        .map(SourceWarning::remedy)
        .singleElement()
        .asString()
        .containsSubsequence("remove-feeder kea " + GUEST, "reload");
  }
}
