package bindery.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.apiclient.AdminClient;
import bindery.apiclient.FeederChecker;
import bindery.apiclient.ServerList;
import bindery.feeder.FeedOptions;
import bindery.feeder.FeedStream;
import bindery.feeder.FeederId;
import bindery.model.HostPort;
import bindery.model.Ipv6Address;
import bindery.v1.CheckFeederRequest;
import bindery.v1.CheckFeederResponse;
import bindery.v1.Exchange;
import bindery.v1.FeederStatus;
import bindery.v1.GuestIdentity;
import bindery.v1.Item;
import bindery.v1.LeaseKind;
import bindery.v1.LeaseUpdate;
import bindery.v1.Open;
import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests on a real node when an owner counts as empty, and which guest makes room for a new one. */
@Tag("slow")
final class GuestOffersTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int GUESTS_MAX = 124;

  // More than one step of the node's search reads.
  private static final int MANY_CLIENTS = 10_100;

  private final SingleNodeCluster node;
  private final ServerList servers;
  private final long now = Instant.now().getEpochSecond();
  private long epoch;

  GuestOffersTest(@TempDir Path directory) throws Exception {
    node = SingleNodeCluster.start(directory);
    servers = new ServerList(List.of(HostPort.parse(node.apiAddress())));
  }

  @AfterEach
  void stop() {
    servers.close();
    node.close();
  }

  /** Opens a session, and sends a lease for each client from {@code first} to {@code last}. */
  private void feed(FeederId id, FeedOptions options, int first, int last, long cltt)
      throws Exception {
    try (FeedStream stream = FeedStream.open(servers, id, options, acked -> {})) {
      for (int client = first; client <= last; client++) {
        ByteString address =
            ByteString.copyFrom(Ipv6Address.parse("2001:db8::%x".formatted(client)).toArray());
        LeaseUpdate.Builder lease =
            LeaseUpdate.newBuilder()
                .setOperation(LeaseUpdate.Operation.PUT)
                .setKind(LeaseKind.ADDRESS)
                .setAddress(address)
                .setPrefixLength(128)
                .setPreferred(3_600)
                .setValid(3_600);
        var unused =
            stream.put(
                Item.newBuilder()
                    .setExchange(
                        Exchange.newBuilder().setClient(address).setCltt(cltt).addLeases(lease))
                    .build());
      }
      stream.flush();
    }
  }

  private FeederId owner() {
    return new FeederId("kea1", "live", ++epoch);
  }

  private void feedAsGuest(String name, int first, int last) throws Exception {
    feedAsGuest(name, first, last, now);
  }

  private void feedAsGuest(String name, int first, int last, long cltt) throws Exception {
    FeederId id =
        new FeederId("kea1", name, ++epoch, 1, Open.newBuilder().setGuestOf("live").build());
    feed(id, FeedOptions.DEFAULT.asService(), first, last, cltt);
  }

  private CheckFeederResponse check(String guest) throws Exception {
    return FeederChecker.of(servers, TIMEOUT)
        .check(
            CheckFeederRequest.newBuilder()
                .setSource("kea1")
                .setFeeder("live")
                .setInstance(1)
                .setWaiting(true)
                .setGuestIdentity(GuestIdentity.newBuilder().setName(guest))
                .build());
  }

  private List<String> feeders() throws Exception {
    return new AdminClient(servers, TIMEOUT)
        .status().getSources(0).getFeedersList().stream().map(FeederStatus::getName).toList();
  }

  @Test
  void ownerWithoutLeases_yieldsOnlyToAGuestWithOldLeasesAndNewClients() throws Exception {
    feed(owner(), FeedOptions.DEFAULT.asService(), 1, 0, now);
    feedAsGuest("idle-copy", 1, 20, now - 60);
    feedAsGuest("tested-spare", 21, 40, afterArrival());
    feedAsGuest("production", 41, MANY_CLIENTS, now - 60);
    awaitNextSecond();
    feedAsGuest("production", 41, 52, afterArrival());

    await().atMost(TIMEOUT).until(() -> check("production").getGuest().getMovedClients() == 12);
    assertThat(check("idle-copy").getGuest().getMovedClients()).isZero();
    assertThat(check("tested-spare").getGuest().getMovedClients()).isZero();
  }

  private long afterArrival() {
    return now + TIMEOUT.toSeconds();
  }

  // The node reads a grant in the future as one of the current second. In the second of a guest's
  // arrival, its search would find no later grant, and would keep that result for 30 s.
  private static void awaitNextSecond() {
    long second = Instant.now().getEpochSecond();
    await().atMost(TIMEOUT).until(() -> Instant.now().getEpochSecond() > second);
  }

  // The grants of a feeder that is not live are not counted.
  @Test
  void quietOwnerWithOneLease_doesNotYield() throws Exception {
    feed(owner(), FeedOptions.DEFAULT, MANY_CLIENTS + 1, MANY_CLIENTS + 1, now);
    feed(owner(), FeedOptions.DEFAULT.asService(), 1, 0, now);
    feedAsGuest("guest", 1, MANY_CLIENTS, now - 60);
    awaitNextSecond();
    feedAsGuest("guest", 1, 20, afterArrival());

    for (int step = 0; step < 4; step++) {
      assertThat(check("guest").getGuest().getMovedClients()).isZero();
    }
  }

  @Test
  void fullSource_losesItsOldestGuestWithoutALiveLeaseOrAServedClient() throws Exception {
    feed(owner(), FeedOptions.DEFAULT.asService(), 1, 1, now - 60);
    feedAsGuest("has-served", 1, 1);
    feed(owner(), FeedOptions.DEFAULT.asService(), 1, 1, now + 1);
    feedAsGuest("has-a-lease", 2, 2);
    for (int guest = 3; guest <= GUESTS_MAX; guest++) {
      assertThat(check("idle-" + guest).hasGuest()).isTrue();
      feedAsGuest("idle-" + guest, 1, 0);
    }
    assertThat(feeders()).hasSize(1 + GUESTS_MAX);

    await().atMost(TIMEOUT).until(() -> check("new").hasGuest());

    assertThat(feeders())
        .hasSize(GUESTS_MAX)
        .contains("has-served", "has-a-lease")
        .doesNotContain("idle-3");
  }
}
