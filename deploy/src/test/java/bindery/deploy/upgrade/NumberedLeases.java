package bindery.deploy.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.cluster.Node;
import bindery.v1.Ack;
import bindery.v1.AdminGrpc;
import bindery.v1.Batch;
import bindery.v1.Exchange;
import bindery.v1.ExportLeasesRequest;
import bindery.v1.FeedGrpc;
import bindery.v1.FeedRequest;
import bindery.v1.FeedResponse;
import bindery.v1.FlushRequest;
import bindery.v1.FoundLease;
import bindery.v1.LeaseKind;
import bindery.v1.LeaseUpdate;
import bindery.v1.LookupGrpc;
import bindery.v1.Open;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.BlockingClientCall;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Feeds one lease for each of the clients 0, 1, 2 and so on, and checks them later. It uses the
 * gRPC API directly, so it works with a node of any release, and knows what was acknowledged.
 *
 * <p>One thread at a time may feed. Any thread may call {@link #acknowledged}.
 */
final class NumberedLeases {
  static final String LINK = "numbered";
  static final String PREFIX = "2001:db8:b::/64";

  private static final String SOURCE = "numbered";
  private static final long CLTT = 1_764_000_000;
  private static final int INFINITE = -1;
  private static final long TIMEOUT_MINUTES = 60;

  private final boolean hasHostnames;
  private volatile int sent;
  private volatile int acknowledged;

  NumberedLeases() {
    this(/* hasHostnames= */ false);
  }

  NumberedLeases(boolean hasHostnames) {
    this.hasHostnames = hasHostnames;
  }

  /** Returns the number of leases that the cluster has acknowledged. */
  int acknowledged() {
    return acknowledged;
  }

  /**
   * Feeds further leases until this many are acknowledged.
   *
   * @throws StatusException if the node ends the stream or dies
   */
  void feed(Node node, int total, int batchSize) throws InterruptedException, StatusException {
    ManagedChannel channel = connect(node);
    try {
      BlockingClientCall<FeedRequest, FeedResponse> stream =
          FeedGrpc.newBlockingV2Stub(channel)
              .withDeadlineAfter(TIMEOUT_MINUTES, TimeUnit.MINUTES)
              .stream();
      Open.Builder open = Open.newBuilder().setSource(SOURCE).setFeeder(SOURCE).setEpoch(1);
      var unused = call(stream, FeedRequest.newBuilder().setOpen(open));
      while (acknowledged < total) {
        int end = Math.min(total, acknowledged + batchSize);
        Batch.Builder batch = Batch.newBuilder().setFirstSequence(acknowledged + 1L);
        for (int client = acknowledged; client < end; client++) {
          batch.addItemsBuilder().setExchange(exchange(client));
        }
        sent = end;
        Ack ack = call(stream, FeedRequest.newBuilder().setBatch(batch)).getAck();
        assertThat(ack.getThroughSequence()).isEqualTo(end);
        assertThat(ack.getResultsList()).as("items that were not accepted").isEmpty();
        acknowledged = end;
      }
    } finally {
      channel.shutdownNow();
    }
  }

  private static FeedResponse call(
      BlockingClientCall<FeedRequest, FeedResponse> stream, FeedRequest.Builder request)
      throws InterruptedException, StatusException {
    FeedResponse response = stream.write(request.build()) ? stream.read() : null;
    if (response == null) {
      throw Status.UNAVAILABLE.withDescription("the node has ended the stream").asException();
    }
    return response;
  }

  private Exchange.Builder exchange(int client) {
    // Both groups of the client's number have four digits, so the text of the address is simple.
    ByteBuffer address =
        ByteBuffer.allocate(16)
            .putLong(0x2001_0db8_000b_0000L)
            .putInt(0)
            .putShort((short) highGroup(client))
            .putShort((short) lowGroup(client));
    return Exchange.newBuilder()
        .setClient(ByteString.copyFrom(HexFormat.of().parseHex(duid(client))))
        .setCltt(CLTT)
        .addLeases(
            LeaseUpdate.newBuilder()
                .setOperation(LeaseUpdate.Operation.PUT)
                .setKind(LeaseKind.ADDRESS)
                .setAddress(ByteString.copyFrom(address.array()))
                .setPrefixLength(128)
                .setIaid(client)
                .setHostname(hasHostnames ? hostname(client) : "")
                .setPreferred(INFINITE)
                .setValid(INFINITE));
  }

  private static int highGroup(int client) {
    return 0x1000 + client / 0x1000;
  }

  private static int lowGroup(int client) {
    return 0x1000 + client % 0x1000;
  }

  static String hostname(int client) {
    return "client-" + client + ".example.net";
  }

  static String duid(int client) {
    return "000300010200" + HexFormat.of().toHexDigits(client);
  }

  /** Makes a node write its store to disk, so that only later entries are the log's tail. */
  static void flush(Node node) {
    ManagedChannel channel = connect(node);
    try {
      var unused =
          AdminGrpc.newBlockingStub(channel)
              .withDeadlineAfter(TIMEOUT_MINUTES, TimeUnit.MINUTES)
              .flush(FlushRequest.getDefaultInstance());
    } finally {
      channel.shutdownNow();
    }
  }

  /** Asserts that a node has every acknowledged lease, and only leases that were sent. */
  void assertStoredBy(Node node) {
    assertStoredBy(node, Set.of());
  }

  /** Like {@link #assertStoredBy(Node)}, for a node that also has the leases of these sources. */
  void assertStoredBy(Node node, Set<String> otherSources) {
    BitSet found = new BitSet();
    ManagedChannel channel = connect(node);
    try {
      LookupGrpc.newBlockingStub(channel)
          .withDeadlineAfter(TIMEOUT_MINUTES, TimeUnit.MINUTES)
          .exportLeases(ExportLeasesRequest.getDefaultInstance())
          .forEachRemaining(
              response ->
                  response.getLeasesList().stream()
                      .filter(lease -> Collections.disjoint(lease.getSourcesList(), otherSources))
                      .forEach(lease -> found.set(check(lease))));
    } finally {
      channel.shutdownNow();
    }
    assertThat(found.nextClearBit(0))
        .as("the first client that %s lacks", node.name())
        .isGreaterThanOrEqualTo(acknowledged);
    assertThat(found.length()).as("the clients of %s", node.name()).isLessThanOrEqualTo(sent);
  }

  /** Returns the number of the lease's client, and fails if the lease is not as it was sent. */
  private static int check(FoundLease lease) {
    int client = lease.getIaid();
    String address =
        "2001:db8:b::"
            + Integer.toHexString(highGroup(client))
            + ":"
            + Integer.toHexString(lowGroup(client));
    if (!lease.getLease().equals(address)
        || !lease.getHolder().getClient().equals(duid(client))
        || !lease.getHolder().getLink().equals(LINK)
        || !lease.getSourcesList().equals(List.of(SOURCE))
        || lease.hasValidEnd()) {
      throw new AssertionError("this lease was not sent: " + lease);
    }
    return client;
  }

  private static ManagedChannel connect(Node node) {
    return NettyChannelBuilder.forTarget(node.apiAddress()).usePlaintext().build();
  }
}
