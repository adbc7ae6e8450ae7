package bindery.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import bindery.FreePorts;
import bindery.admin.health.FakeReadiness;
import bindery.base.LocalUsers;
import bindery.base.Member;
import bindery.cli.CommandRun;
import bindery.cli.Commands;
import bindery.command.Invocation;
import bindery.log.v1.Alive;
import bindery.log.v1.Apply;
import bindery.log.v1.Barrier;
import bindery.log.v1.Command;
import bindery.log.v1.Group;
import bindery.log.v1.Item;
import bindery.log.v1.OpenSession;
import bindery.log.v1.Result;
import bindery.log.v1.Settings;
import bindery.peer.v1.FailedIdQueries;
import bindery.peer.v1.NodeReport;
import bindery.query.QueryStoreFixture;
import bindery.raft.Replica;
import bindery.raft.model.ReplicaOptions;
import bindery.store.StoreView;
import bindery.store.rocks.StoreOptions;
import bindery.store.row.Schema;
import bindery.v1.AdminGrpc;
import bindery.v1.BeginHashRequest;
import bindery.v1.BeginHashResponse;
import bindery.v1.ChangeMembersRequest;
import bindery.v1.CheckStatus;
import bindery.v1.FinalizeUpgradeRequest;
import bindery.v1.FinalizeUpgradeResponse;
import bindery.v1.HashRequest;
import bindery.v1.HashResponse;
import bindery.v1.ProveRequest;
import bindery.v1.ProveResponse;
import bindery.v1.SetSettingsRequest;
import bindery.v1.StatusRequest;
import bindery.v1.StatusResponse;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Tests the admin service on a real single-node cluster whose software supports one more level. */
@Tag("slow")
final class AdminServiceTest {
  private static final int LEVEL = Schema.LEVEL_MIN;
  private static final int NEXT_LEVEL = LEVEL + 1;
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Settings INITIAL_SETTINGS =
      Settings.newBuilder().setRetainEndedSeconds(86_400).build();

  private final ConcurrentLinkedQueue<String> failures = new ConcurrentLinkedQueue<>();
  private final Replica replica;
  private final AdminService service;
  private final Server server;
  private final ManagedChannel channel;
  private final AdminGrpc.AdminBlockingStub node;

  AdminServiceTest(@TempDir Path directory) throws IOException {
    Member self = new Member("n1", FreePorts.nextAddress());
    // Bootstrapped by the previous version.
    try (Replica before = Replica.start(options(directory, self, LEVEL), failures::add)) {
      await().atMost(TIMEOUT).until(() -> level(before) == LEVEL);
    }
    replica = Replica.start(options(directory, self, NEXT_LEVEL), failures::add);
    Settings configured = Settings.newBuilder().setRetainEndedSeconds(172_800).build();
    service =
        new AdminService(
            replica,
            new NodeInfo(
                "n1", "test", () -> 0, () -> 0, new FakeReadiness(), List::of, () -> configured));
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(service)
            .build()
            .start();
    channel = NettyChannelBuilder.forAddress("127.0.0.1", server.getPort()).usePlaintext().build();
    node = AdminGrpc.newBlockingStub(channel);
  }

  private static ReplicaOptions options(Path directory, Member self, int level) {
    return new ReplicaOptions(
        new ReplicaOptions.MemberIdentity(
            "test", "n1", directory, self.address(), List.of(self), false),
        new ReplicaOptions.Timing(Duration.ofMillis(300), Duration.ofSeconds(30)),
        new ReplicaOptions.Snapshots(64L << 20, Duration.ofMinutes(5), 100),
        0,
        new StoreOptions(8L << 20, 1L << 20, level),
        INITIAL_SETTINGS,
        Optional.empty(),
        LocalUsers.ALL);
  }

  private static int level(Replica replica) {
    try (StoreView view = replica.store().view()) {
      return view.level();
    }
  }

  @BeforeEach
  void awaitBootstrap() {
    await().atMost(TIMEOUT).until(() -> status().getLevel() == LEVEL);
  }

  @AfterEach
  void stop() throws InterruptedException {
    channel.shutdownNow().awaitTermination(5, TimeUnit.SECONDS);
    server.shutdownNow().awaitTermination(5, TimeUnit.SECONDS);
    service.close();
    replica.close();
    assertThat(failures).isEmpty();
  }

  private StatusResponse status() {
    return node.withDeadlineAfter(10, TimeUnit.SECONDS).status(StatusRequest.getDefaultInstance());
  }

  private HashResponse hash(long token, long revision) {
    return node.withDeadlineAfter(30, TimeUnit.SECONDS)
        .hash(HashRequest.newBuilder().setToken(token).setRevision(revision).build());
  }

  @Test
  void prove_nodeThatServes_commitsAndReadsAtALaterRevisionEachTime() {
    ProveResponse once = node.prove(ProveRequest.getDefaultInstance());
    ProveResponse again = node.prove(ProveRequest.getDefaultInstance());

    assertThat(once.getFault()).isEmpty();
    assertThat(once.getNode()).isEqualTo("n1");
    assertThat(once.getMembersList()).containsExactly("n1");
    assertThat(once.getChecksList()).extracting(CheckStatus::getName).contains("quorum", "disk");
    assertThat(again.getRevision()).isGreaterThan(once.getRevision()).isPositive();
    assertThat(status().getRevision()).isGreaterThanOrEqualTo(again.getRevision());
  }

  @Test
  void changeMembers_invalidRequest_isRejected() {
    assertThatThrownBy(() -> node.changeMembers(ChangeMembersRequest.getDefaultInstance()))
        .hasMessageContaining("INVALID_ARGUMENT: the request contains no membership change");
    assertThatThrownBy(
            () -> node.changeMembers(ChangeMembersRequest.newBuilder().setPromote("a b").build()))
        .hasMessageContaining("INVALID_ARGUMENT: invalid member name \"a b\"");
    assertThatThrownBy(
            () -> node.changeMembers(ChangeMembersRequest.newBuilder().setRemove("n1").build()))
        .hasMessageContaining("INVALID_ARGUMENT: n1 is the leader");
  }

  @Test
  void status_configDiffersFromCluster_showsEffectiveSettingsAndWarns() {
    StatusResponse status = status();

    assertThat(status.getSettingsMap())
        .containsEntry("retain-ended", "24h")
        .containsEntry("source-silent-after", "15m")
        .containsEntry("sweep-limit", "10%");
    assertThat(status.getWarningsList())
        .contains(
            "feed.retain-ended is 24h in the cluster but 48h in this node's configuration; the"
                + " cluster's value applies. Change it with `bindery settings set`, or correct the configuration");
  }

  @Test
  void setSettings_changesWhatIsGivenAndKeepsTheRest() {
    SetSettingsRequest request = SetSettingsRequest.newBuilder().setSweepLimitPermille(0).build();
    long revision = node.setSettings(request).getRevision();

    assertThat(status().getRevision()).isGreaterThanOrEqualTo(revision);
    assertThat(status().getSettingsMap())
        .containsEntry("sweep-limit", "0%")
        .containsEntry("retain-ended", "24h");
  }

  @Test
  void setSettings_retainHistory_changesOnlyThatRetention() {
    var unused =
        node.setSettings(SetSettingsRequest.newBuilder().setRetainHistorySeconds(7_200).build());

    assertThat(status().getSettingsMap())
        .containsEntry("retain-history", "2h")
        .containsEntry("retain-ended", "24h");
  }

  @Test
  void settingsSet_repeated_changesNothing() {
    String address = "--server=127.0.0.1:" + server.getPort();
    // retain-history already shows 24h, but follows retain-ended until it is set.
    String[] command = {"settings", "set", "--retain-history=24h", address};
    assertThat(CommandRun.of(command).err()).startsWith("settings changed");

    CommandRun again = CommandRun.of(command);

    assertThat(again.exit()).isZero();
    assertThat(again.err()).contains("nothing has changed");
    assertThat(
            CommandRun.of("settings", "set", "--retain-history=1d", "--sweep-limit=5%", address)
                .err())
        .startsWith("settings changed");
  }

  @Test
  void setSettings_outOfRangeOrEmpty_isRejected() {
    for (SetSettingsRequest.Builder wrong :
        List.of(
            SetSettingsRequest.newBuilder(),
            SetSettingsRequest.newBuilder().setSweepLimitPermille(1_001),
            SetSettingsRequest.newBuilder().setRetainEndedSeconds(0),
            SetSettingsRequest.newBuilder().setSourceSilentAfterSeconds(-1))) {
      assertThatThrownBy(() -> node.setSettings(wrong.build()))
          .hasMessageContaining("INVALID_ARGUMENT")
          .hasMessageContaining("expected");
    }
  }

  @Test
  void hash_onlyForAPinnedRevision_succeeds() {
    BeginHashResponse first = node.beginHash(BeginHashRequest.getDefaultInstance());
    BeginHashResponse later = node.beginHash(BeginHashRequest.getDefaultInstance());
    assertThat(later.getRevision()).isGreaterThan(first.getRevision());

    HashResponse result = hash(first.getToken(), first.getRevision());
    assertThat(result.getNode()).isEqualTo("n1");
    assertThat(result.getRevision()).isEqualTo(first.getRevision());
    assertThat(result.getHash().size()).isEqualTo(32);
    assertThat(hash(later.getToken(), later.getRevision()).getHash()).isEqualTo(result.getHash());

    StatusRuntimeException notFound =
        catchThrowableOfType(
            StatusRuntimeException.class, () -> hash(first.getToken(), later.getRevision()));
    assertThat(notFound.getStatus().getCode()).isEqualTo(Status.Code.NOT_FOUND);
    assertThat(notFound.getMessage()).contains("node n1 has no snapshot of revision");
  }

  @Test
  void finalizeUpgrade_nextLevelSupported_raisesOnce() {
    FinalizeUpgradeResponse raised =
        node.finalizeUpgrade(FinalizeUpgradeRequest.getDefaultInstance());
    assertThat(raised.getRaised()).isTrue();
    assertThat(raised.getLevel()).isEqualTo(NEXT_LEVEL);
    assertThat(status().getLevel()).isEqualTo(NEXT_LEVEL);
    assertThat(status().getLevelSupported()).isEqualTo(NEXT_LEVEL);

    FinalizeUpgradeResponse again =
        node.finalizeUpgrade(FinalizeUpgradeRequest.getDefaultInstance());
    assertThat(again.getRaised()).isFalse();
    assertThat(again.getLevel()).isEqualTo(NEXT_LEVEL);
  }

  private Result propose(Command.Builder command) {
    return replica.propose(command.setLevel(1).build()).orTimeout(20, TimeUnit.SECONDS).join();
  }

  private long open(String source) {
    OpenSession.Builder open =
        OpenSession.newBuilder().setSource(source).setFeeder("f").setEpoch(1);
    return propose(Command.newBuilder().setOpenSession(open)).getOpen().getSession();
  }

  private void feed(String source, long session, long first, List<Item> items) {
    Group.Builder group =
        Group.newBuilder()
            .setSource(source)
            .setFeeder("f")
            .setSession(session)
            .setFirstSequence(first)
            .addAllItems(items);
    if (source.equals("kea")) {
      group.setSourceClockMillis(System.currentTimeMillis() + 60_000);
    }
    Result result = propose(Command.newBuilder().setApply(Apply.newBuilder().addGroups(group)));
    assertThat(result.getApply().getGroups(0).getItemsList()).isEmpty();
  }

  /** Returns a put of 2001:db8::NUMBER without relays, on an unknown subnet. */
  private static Item put(int client, int number, long cltt) {
    return Item.newBuilder()
        .setExchange(
            QueryStoreFixture.exchange(client, "")
                .setCltt(cltt)
                .setSubnetId(17)
                .addLeases(QueryStoreFixture.address("2001:db8::%x".formatted(number), 60, -1)))
        .build();
  }

  private String run(String... arguments) {
    CommandLine root = Commands.root(Invocation.ofProcess(OutputStream.nullOutputStream()));
    StringWriter out = new StringWriter();
    root.setOut(new PrintWriter(out));
    root.setErr(new PrintWriter(out));
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("--server", "127.0.0.1:" + server.getPort()));
    assertThat(root.execute(all.toArray(new String[0]))).isZero();
    return out.toString();
  }

  @Test
  void status_sourceProblems_warnWithRemedies() {
    long cltt = System.currentTimeMillis() / 1_000 - 60;
    long kea = open("kea");
    long old = open("old");
    feed("kea", kea, 1, IntStream.rangeClosed(1, 50).mapToObj(i -> put(i, i, cltt)).toList());
    feed("old", old, 1, List.of(put(99, 1, cltt + 1)));
    feed("kea", kea, 51, List.of(put(1, 1, cltt + 2)));
    feed("old", old, 2, List.of(Item.newBuilder().setAlive(Alive.getDefaultInstance()).build()));
    SetSettingsRequest soon =
        SetSettingsRequest.newBuilder().setSourceSilentAfterSeconds(1).build();
    assertThat(node.setSettings(soon).getRevision()).isPositive();
    await()
        .atMost(TIMEOUT)
        .until(
            () -> {
              var unused = propose(Command.newBuilder().setBarrier(Barrier.getDefaultInstance()));
              return status().getSources(1).getSilent();
            });

    assertThat(status().getSources(0).getWarningsList()).doesNotContain("no-relays");
    replica.publishReport(
        NodeReport.newBuilder()
            .setFailedIdQueries(FailedIdQueries.newBuilder().setByRelayId("2001:db8::7"))
            .build());
    assertThat(status().getSources(0).getWarningsList())
        .containsExactly("no-relays", "unknown-link", "clock", "fight");
    assertThat(status().getSources(1).getWarningsList())
        .containsExactly("unknown-link", "silent", "fight");
    assertThat(run("status"))
        .contains(
            "Warning: n1: source kea sends leases without relay data: it is present in 0 of the last 51")
        .contains("from 2001:db8::7 found nothing. Make the requestor query by link")
        .contains("source kea sends leases on unknown links: 51 updates")
        .contains(
            "2001:db8::1 with subnet id 17. Queries by link do not find these leases. Define the link")
        .containsPattern("source kea has a clock that is (59|60)\\.\\ds ahead of cluster time")
        .contains("source old is silent: it has sent nothing for ")
        .contains("(expected an update or heartbeat every 1s)")
        .contains(
            "sources kea and old conflict over 1 lease: 2001:db8::1, which one source assigned to a different client 2 times");
    assertThat(run("status", "-o", "json"))
        .contains("\"warnings\":[\"no-relays\",\"unknown-link\",\"clock\",\"fight\"]");
    assertThat(run("source", "list")).contains("no-relays,unknown-link,clock,fight  fed");
  }

  @Test
  void status_feederReportsAGap_showsItsStartTime() {
    Alive.Builder missing = Alive.newBuilder().setMissingSince(1_800_000_000).setUnreported(true);
    feed("pair", open("pair"), 1, List.of(Item.newBuilder().setAlive(missing).build()));

    assertThat(run("source", "list")).contains("gap,unreported");
    assertThat(run("status"))
        .contains("source pair may be missing lease updates since 2027-01-15T08:00:00Z")
        .contains(
            "source pair has a DHCP server that grants leases without sending updates to its feeder");
  }
}
