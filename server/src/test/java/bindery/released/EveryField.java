package bindery.released;

import bindery.v1.Ack;
import bindery.v1.AdminGrpc;
import bindery.v1.Alive;
import bindery.v1.Batch;
import bindery.v1.BeginSync;
import bindery.v1.Coverage;
import bindery.v1.EndReason;
import bindery.v1.EndSync;
import bindery.v1.Exchange;
import bindery.v1.FeedGrpc;
import bindery.v1.FeedRequest;
import bindery.v1.FeedResponse;
import bindery.v1.Finding;
import bindery.v1.Item;
import bindery.v1.JobStatus;
import bindery.v1.LeaseKind;
import bindery.v1.LeaseUpdate;
import bindery.v1.LeaseUpdate.Operation;
import bindery.v1.Open;
import bindery.v1.RelayHop;
import bindery.v1.ReportFindingsRequest;
import bindery.v1.StatusRequest;
import bindery.v1.StatusResponse;
import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.BlockingClientCall;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Feeds exchanges that together use every stored field of the API, and leaves a resync open. It
 * uses only the gRPC API, because the script {@code record} runs it as a single source file against
 * the jars of a release.
 */
public final class EveryField {
  private static final long CLTT = 1_764_000_000; // 2025-11-24, always in the past
  private static final int INFINITE = -1; // 0xffffffff seconds
  private static final int YEARS = (int) 3_000_000_000L; // seconds, unsigned: 95 years
  private static final int TIMEOUT_SECONDS = 60;
  private static final Duration SLOW_CLOCK = Duration.ofHours(1);
  private static final Item BEGIN_SYNC =
      Item.newBuilder().setBeginSync(BeginSync.getDefaultInstance()).build();
  private static final Item END_SYNC =
      Item.newBuilder().setEndSync(EndSync.getDefaultInstance()).build();

  private final String source;
  private final int number;

  private EveryField(String source, int number) {
    this.source = source;
    this.number = number;
  }

  /**
   * Sends the exchanges.
   *
   * @param arguments HOST:PORT of a node's API, the source, and a digit that keeps the addresses of
   *     two runs apart
   * @throws Exception if any item has an unexpected result
   */
  public static void main(String[] arguments) throws Exception {
    ManagedChannel channel = NettyChannelBuilder.forTarget(arguments[0]).usePlaintext().build();
    try {
      EveryField feeder = new EveryField(arguments[1], Integer.parseInt(arguments[2]));
      feeder.feed(channel);
      feeder.feedFromTwoHosts(channel);
      feeder.moveToSlowHost(channel);
    } finally {
      channel.shutdownNow();
    }
  }

  private void feed(ManagedChannel channel) throws Exception {
    List<Item> items =
        List.of(
            item(relayed()),
            item(direct()),
            item(granted(3)),
            item(granted(4)),
            item(granted(5)),
            item(granted(6)),
            item(ended(3, EndReason.RELEASED)),
            item(ended(4, EndReason.DECLINED)),
            item(ended(5, EndReason.EXPIRED)),
            item(ended(6, EndReason.REMOVED)),
            item(ended(7, EndReason.RELEASED)), // a lease that was never granted
            item(onSecondLine()),
            item(granted(9).setRelaysUnknown(true).setOneLeasePerAddress(true)),
            item(exchange(9).addLeases(put(9).setOperation(Operation.END).setEndedAt(CLTT + 90))),
            item(exchange(2).addLeases(put(0).setValid(INFINITE).setRegistered(true))),
            Item.newBuilder().setAlive(Alive.getDefaultInstance()).build(),
            coverage(),
            Item.newBuilder().setBeginSync(BeginSync.newBuilder().setReplaysJournal(true)).build(),
            item(granted(8).setCopy(true)),
            item(granted(7).setCltt(CLTT - 60).setCurrent(true)),
            item(
                exchange(7)
                    .addLeases(put(7).setOperation(Operation.END).setEndReasonAssumed(true))
                    .setCurrent(true)),
            item(granted(6).setCltt(CLTT - 60).setCurrent(true)));
    send(
        channel,
        Open.newBuilder().setSource(source).setFeeder("every-field").setEpoch(5),
        0,
        items);
    Finding.Builder finding =
        Finding.newBuilder()
            .setName("every-field")
            .setMessage("a setting is wrong")
            .setHidesLeases(true)
            .setMissesUpdates(true);
    var unused =
        FeedGrpc.newBlockingStub(channel)
            .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
            .reportFindings(
                ReportFindingsRequest.newBuilder()
                    .setSource(source)
                    .setFeeder("every-field")
                    .addFindings(finding)
                    .build());
  }

  /**
   * Feeds a second source from two hosts: a guest beside its owner, and then a takeover whose
   * resync puts leases on hold. One of them returns.
   */
  private void feedFromTwoHosts(ManagedChannel channel) throws Exception {
    Open owner = ownerOf(source + "-hosts").build();
    List<Item> leases = new ArrayList<>();
    for (int client = 21; client <= 26; client++) {
      leases.add(item(granted(client)));
    }
    send(channel, owner.toBuilder(), 0, List.of(BEGIN_SYNC, leases.get(0), END_SYNC, coverage()));
    send(channel, owner.toBuilder(), 0, leases.subList(1, leases.size()));

    send(
        channel,
        owner.toBuilder().setFeeder("owner.guest").setGuestOf("owner"),
        2,
        List.of(
            item(granted(21).setCltt(CLTT + 10)),
            item(granted(27)),
            // Refused: the first disputes the lease, and the second would reassign one.
            item(ended(25, EndReason.RELEASED).setCltt(CLTT - 10)),
            item(exchange(28).setCltt(CLTT + 10).addLeases(granted(23).getLeases(0)))));

    Open.Builder successor = owner.toBuilder().setEpoch(2).setTakesOver(true);
    send(channel, successor, 0, List.of(BEGIN_SYNC, leases.get(1), leases.get(2), END_SYNC));
    awaitHold(channel, owner.getSource());
    send(channel, successor.clearTakesOver(), 0, List.of(leases.get(3)));
  }

  /**
   * Feeds a third source, whose name passes to a guest on another host with a slow clock. The first
   * host stays away. A second guest reconnects, and is then replaced by a third.
   */
  private void moveToSlowHost(ManagedChannel channel) throws Exception {
    Open owner = ownerOf(source + "-moved").setHost(1).build();
    // The store keeps a former host only if its source has the first binding of a link.
    Exchange.Builder first = granted(31).setClient(exchange(0).getClient());
    send(channel, owner.toBuilder(), 0, List.of(BEGIN_SYNC, item(first), END_SYNC, coverage()));

    Open.Builder slow = owner.toBuilder().setFeeder("owner.slow").setGuestOf("owner").setHost(2);
    send(channel, slow, 0, List.of(item(granted(32))), SLOW_CLOCK);
    Open.Builder other = owner.toBuilder().setFeeder("owner.other").setGuestOf("owner").setHost(3);
    send(channel, other, 0, List.of(item(granted(33))));
    send(channel, other, 0, List.of(item(granted(34)), item(first.setCltt(CLTT + 10))));
    send(channel, other.setFeeder("owner.restarted"), 0, List.of(item(first.setCltt(CLTT + 20))));

    Open.Builder successor =
        owner.toBuilder().setEpoch(2).setHost(2).setInstance(1).setTakesOver(true);
    successor.getGuestIdentityBuilder().setName(slow.getFeeder());
    // Its clock is correct by now, because ReleasedDataTest reports such a clock for each source.
    send(channel, successor, 0, List.of(BEGIN_SYNC));
  }

  private static Open.Builder ownerOf(String source) {
    return Open.newBuilder()
        .setSource(source)
        .setFeeder("owner")
        .setMode(Open.Mode.LONG_RUNNING)
        .setEpoch(1);
  }

  private static void awaitHold(ManagedChannel channel, String source) {
    Deadline deadline = Deadline.after(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    while (!deadline.isExpired()) {
      StatusResponse status =
          AdminGrpc.newBlockingStub(channel)
              .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
              .status(StatusRequest.getDefaultInstance());
      if (status.getJobsList().stream()
          .anyMatch(
              job ->
                  job.getSource().equals(source) && job.getKind() == JobStatus.Kind.SWEEP_HELD)) {
        return;
      }
    }
    throw new IllegalStateException("the sweep of source " + source + " did not go on hold");
  }

  /** Sends one batch in a new session, and expects that this many items are not accepted. */
  private static void send(ManagedChannel channel, Open.Builder open, int refused, List<Item> items)
      throws Exception {
    send(channel, open, refused, items, Duration.ofMillis(1_500));
  }

  private static void send(
      ManagedChannel channel, Open.Builder open, int refused, List<Item> items, Duration clockLag)
      throws Exception {
    BlockingClientCall<FeedRequest, FeedResponse> stream =
        FeedGrpc.newBlockingV2Stub(channel)
            .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
            .stream();
    stream.write(FeedRequest.newBuilder().setOpen(open).build());
    long last = stream.read().getOpened().getLastSequence();
    stream.write(
        FeedRequest.newBuilder()
            .setBatch(
                Batch.newBuilder()
                    .setFirstSequence(last + 1)
                    .addAllItems(items)
                    .setSourceClockMillis(System.currentTimeMillis() - clockLag.toMillis()))
            .build());
    Ack ack = stream.read().getAck();
    stream.halfClose();
    if (ack.getThroughSequence() != last + items.size() || ack.getResultsCount() != refused) {
      throw new IllegalStateException("expected " + refused + " items with a result: " + ack);
    }
  }

  private static Item coverage() {
    return Item.newBuilder()
        .setCoverage(
            Coverage.newBuilder().setSince(CLTT).setUntil(System.currentTimeMillis() / 1_000))
        .build();
  }

  private static Item item(Exchange.Builder exchange) {
    return Item.newBuilder().setExchange(exchange).build();
  }

  /**
   * Returns an exchange through two relays; the inner one adds a relay-ID, a remote-ID and an
   * Interface-ID.
   */
  private Exchange.Builder relayed() throws UnknownHostException {
    return exchange(1)
        .setLink("every-" + number)
        .setSubnetId(7)
        .addRelays(
            RelayHop.newBuilder()
                .setHopCount(1)
                .setLinkAddress(address("2001:db8:ff::1"))
                .setPeerAddress(address("fe80::2"))
                .setOptions(hex("0035000a0003000102005e1000bb")))
        .addRelays(
            RelayHop.newBuilder()
                .setLinkAddress(address("2001:db8:e" + number + "::ffff"))
                .setPeerAddress(address("fe80::1"))
                .setOptions(
                    hex("00120002653000250009" + "00007ed9706f727431" + "0035000700020000abcd01")))
        .setRelaySource(address("2001:db8:ff::9"))
        .setOptions(hex("0027000501" + "03706331" + "0017001020010db8000000000000000000000053"))
        .setHardwareAddress(hex("02005e10000" + number))
        .addLeases(
            put(1)
                .setPreferred(YEARS)
                .setValid(INFINITE)
                .setGranted(CLTT - 60)
                .setPoolId(11)
                .setHostname("pc1.example.org"))
        .addLeases(
            LeaseUpdate.newBuilder()
                .setOperation(Operation.PUT)
                .setKind(LeaseKind.PREFIX)
                .setAddress(address("3fff:e" + number + ":1::"))
                .setPrefixLength(56)
                .setIaid(2)
                .setPreferred(YEARS)
                .setValid(YEARS)
                .setOptions(hex("004300024001"))); // PD_EXCLUDE (RFC 6603)
  }

  /** Returns another lease of the same client, with another remote-ID and Interface-ID. */
  private Exchange.Builder onSecondLine() throws UnknownHostException {
    Exchange.Builder exchange = relayed().setCltt(CLTT + 1).clearLeases();
    exchange.getRelaysBuilder(1).setOptions(hex("00120002653100250009" + "00007ed9706f727432"));
    return exchange.addLeases(put(11).setPreferred(YEARS).setValid(YEARS));
  }

  private Exchange.Builder direct() throws UnknownHostException {
    return exchange(2).setSubnetId(7).addLeases(put(2).setPreferred(0).setValid(INFINITE));
  }

  private Exchange.Builder granted(int client) throws UnknownHostException {
    return exchange(client).addLeases(put(client).setPreferred(INFINITE).setValid(INFINITE));
  }

  private Exchange.Builder ended(int client, EndReason reason) throws UnknownHostException {
    boolean isExchange = reason == EndReason.RELEASED || reason == EndReason.DECLINED;
    Exchange.Builder exchange = exchange(client).setCltt(isExchange ? CLTT + 60 : CLTT);
    if (reason == EndReason.DECLINED) {
      exchange.clearClient();
    }
    return exchange.addLeases(
        put(client).setOperation(Operation.END).clearIaid().setEndReason(reason));
  }

  private Exchange.Builder exchange(int client) {
    return Exchange.newBuilder()
        .setClient(hex("0003000102005e20e" + number + "%02d".formatted(client)))
        .setCltt(CLTT);
  }

  private LeaseUpdate.Builder put(int client) throws UnknownHostException {
    return LeaseUpdate.newBuilder()
        .setOperation(Operation.PUT)
        .setKind(LeaseKind.ADDRESS)
        .setAddress(address("2001:db8:e" + number + "::" + client))
        .setPrefixLength(128)
        .setIaid(client);
  }

  private static ByteString address(String text) throws UnknownHostException {
    return ByteString.copyFrom(InetAddress.getByName(text).getAddress());
  }

  private static ByteString hex(String digits) {
    return ByteString.copyFrom(HexFormat.of().parseHex(digits));
  }
}
