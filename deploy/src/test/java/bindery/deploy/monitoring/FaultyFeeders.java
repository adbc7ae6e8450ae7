package bindery.deploy.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.v1.Alive;
import bindery.v1.Batch;
import bindery.v1.BeginSync;
import bindery.v1.CheckFeederRequest;
import bindery.v1.EndSync;
import bindery.v1.Exchange;
import bindery.v1.FeedGrpc;
import bindery.v1.FeedRequest;
import bindery.v1.FeedResponse;
import bindery.v1.Finding;
import bindery.v1.Item;
import bindery.v1.LeaseKind;
import bindery.v1.LeaseUpdate;
import bindery.v1.Open;
import bindery.v1.RelayHop;
import bindery.v1.ReportFindingsRequest;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.util.NetUtil;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Causes the problems of sources through the public feed API. Each source has the name of its
 * problem. The cluster needs the links 2001:db8:a::/64, 2001:db8:b::/64 and 2001:db8:c::/64.
 */
final class FaultyFeeders implements AutoCloseable {
  private static final String FEEDER = "test";
  private static final Item BEGIN =
      Item.newBuilder().setBeginSync(BeginSync.getDefaultInstance()).build();

  private final ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();
  private final ManagedChannel channel;
  private final FeedGrpc.FeedBlockingStub calls;
  private final long cltt = Instant.now().getEpochSecond() - 100;

  FaultyFeeders(String api) {
    channel = ManagedChannelBuilder.forTarget(api).usePlaintext().build();
    calls = FeedGrpc.newBlockingStub(channel).withDeadlineAfter(1, TimeUnit.HOURS);
  }

  /** Imports leases whose content is the problem. */
  void importLeases() {
    once("no-relays").resync(IntStream.range(100, 200).mapToObj(i -> put(i, "a::" + i)).toList());
    RelayHop relay =
        RelayHop.newBuilder()
            .setLinkAddress(address("a::1"))
            .setPeerAddress(address("a::2"))
            .build();
    once("no-relay-ids")
        .resync(
            IntStream.range(200, 300).mapToObj(i -> put(i, "a::" + i).addRelays(relay)).toList());
    once("subnet-ids").resync(List.of(put(1, "a::11").setSubnetId(2)));
    once("unknown-link").resync(List.of(put(2, "c::12")));

    Session other = once("other");
    Session fight = once("fight");
    other.resync(List.of(put(3, "a::13"), put(5, "a::15")));
    fight.resync(List.of(put(4, "a::13").setCltt(cltt + 1)));
    other.send(item(put(3, "a::13").setCltt(cltt + 2)));
    // A change counts as a difference only after it has had time to reach a partner server.
    Session differs = once("differs");
    differs.resync(List.of());
    var unused =
        scheduler.schedule(
            () ->
                differs.resync(
                    List.of(put(6, "a::15").setCltt(cltt - 10).setCopy(true).setCurrent(true))),
            10,
            TimeUnit.SECONDS);
  }

  /** Starts feeders, each with one fault. Empty answers are withheld from then on. */
  void startFeeders() {
    once("partly-fed").send(BEGIN, item(put(7, "a::17")), end(true));

    running("gap").send(alive(Alive.newBuilder().setMissingSince(cltt)));
    running("unreported").send(alive(Alive.newBuilder().setUnreported(true)));
    running("silent").send(alive(Alive.newBuilder()));
    running("unconfirmed").send(item(put(8, "a::18")));
    running("disconnected").requests.onCompleted();
    Session behind = running("behind");
    everySecond(
        () ->
            behind.send(
                Batch.newBuilder().setLagMillis(60_000).addItems(alive(Alive.newBuilder()))));

    running("server-check").send(alive(Alive.newBuilder()));
    var unused =
        calls.reportFindings(
            ReportFindingsRequest.newBuilder()
                .setSource("server-check")
                .setFeeder(FEEDER)
                .addFindings(
                    Finding.newBuilder().setName("lease-cache").setMessage("Turn the cache off"))
                .build());

    running("duplicate-feeder").send(alive(Alive.newBuilder()));
    everySecond(
        () -> {
          var unusedState =
              calls.checkFeeder(
                  CheckFeederRequest.newBuilder()
                      .setSource("duplicate-feeder")
                      .setFeeder(FEEDER)
                      .setInstance(2)
                      .setWaiting(true)
                      .build());
        });
  }

  /** Starts a feeder whose server's clock shows this time. */
  void reportClock(Instant time) {
    running("clock")
        .send(
            Batch.newBuilder()
                .setSourceClockMillis(time.toEpochMilli())
                .addItems(alive(Alive.newBuilder())));
  }

  private void everySecond(Runnable task) {
    var unused = scheduler.scheduleWithFixedDelay(task, 0, 1, TimeUnit.SECONDS);
  }

  private Session once(String source) {
    return new Session(source, Open.Mode.ONE_TIME);
  }

  private Session running(String source) {
    Session session = new Session(source, Open.Mode.LONG_RUNNING);
    session.resync(List.of());
    return session;
  }

  private Exchange.Builder put(int client, String address) {
    return Exchange.newBuilder()
        .setClient(ByteString.fromHex("000300010200%08x".formatted(client)))
        .setCltt(cltt)
        .addLeases(
            LeaseUpdate.newBuilder()
                .setOperation(LeaseUpdate.Operation.PUT)
                .setKind(LeaseKind.ADDRESS)
                .setAddress(address(address))
                .setPreferred(7_200)
                .setValid(7_200));
  }

  private static ByteString address(String suffix) {
    return ByteString.copyFrom(NetUtil.createByteArrayFromIpAddressString("2001:db8:" + suffix));
  }

  private static Item item(Exchange.Builder exchange) {
    return Item.newBuilder().setExchange(exchange).build();
  }

  private static Item alive(Alive.Builder alive) {
    return Item.newBuilder().setAlive(alive).build();
  }

  private static Item end(boolean isIncomplete) {
    return Item.newBuilder().setEndSync(EndSync.newBuilder().setIncomplete(isIncomplete)).build();
  }

  /** Sends one request at a time, and waits for its response. */
  private final class Session implements StreamObserver<FeedResponse> {
    private volatile CompletableFuture<FeedResponse> response = new CompletableFuture<>();
    private final StreamObserver<FeedRequest> requests = FeedGrpc.newStub(channel).stream(this);
    private long sequence = 1;

    Session(String source, Open.Mode mode) {
      call(
          FeedRequest.newBuilder()
              .setOpen(
                  Open.newBuilder().setSource(source).setFeeder(FEEDER).setEpoch(1).setMode(mode)));
    }

    void resync(List<Exchange.Builder> exchanges) {
      send(
          Batch.newBuilder()
              .addItems(BEGIN)
              .addAllItems(exchanges.stream().map(FaultyFeeders::item).toList())
              .addItems(end(false)));
    }

    void send(Item... items) {
      send(Batch.newBuilder().addAllItems(List.of(items)));
    }

    void send(Batch.Builder batch) {
      call(FeedRequest.newBuilder().setBatch(batch.setFirstSequence(sequence)));
      sequence += batch.getItemsCount();
    }

    private void call(FeedRequest.Builder request) {
      response = new CompletableFuture<>();
      requests.onNext(request.build());
      assertThat(response).succeedsWithin(Duration.ofMinutes(1));
    }

    @Override
    public void onNext(FeedResponse next) {
      response.complete(next);
    }

    @Override
    public void onError(Throwable error) {
      response.completeExceptionally(error);
    }

    @Override
    public void onCompleted() {}
  }

  @Override
  public void close() {
    scheduler.shutdownNow();
    channel.shutdownNow();
  }
}
