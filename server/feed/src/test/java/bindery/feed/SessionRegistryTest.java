package bindery.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.grpc.ApiServer;
import bindery.v1.Alive;
import bindery.v1.FeedGrpc;
import bindery.v1.FeedRequest;
import bindery.v1.FeedResponse;
import bindery.v1.FeederConnection;
import bindery.v1.Item;
import bindery.v1.Open;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests what a node records about real gRPC streams. */
final class SessionRegistryTest {
  private final FeedServerFixture api = FeedServerFixture.start(new FakeLog());

  @AfterEach
  void stop() {
    api.close();
  }

  private static FeedRequest open(String feeder, Open.Mode mode) {
    return FeedRequest.newBuilder()
        .setOpen(Open.newBuilder().setSource("kea").setFeeder(feeder).setEpoch(1).setMode(mode))
        .build();
  }

  private RawFeeder opened(String name, Open.Mode mode) {
    RawFeeder feeder = new RawFeeder(api.address());
    feeder.requests().onNext(open(name, mode));
    await().until(feeder::isOpened);
    return feeder;
  }

  private List<SessionSnapshot> poll() {
    return api.sessions().poll(System.nanoTime());
  }

  private long awaitEndNanos() {
    await().atMost(Duration.ofMinutes(2)).until(() -> api.openStreams() == 0);
    return poll().get(0).endNanos().orElseThrow();
  }

  @Test
  void poll_connectionCloses_reportsTheEndOnce() {
    long beforeClose;
    try (RawFeeder feeder = opened("a", Open.Mode.LONG_RUNNING)) {
      assertThat(poll()).singleElement().matches(session -> session.endNanos().isEmpty());
      assertThat(feeder.isClosed()).isFalse();
      beforeClose = System.nanoTime();
    }

    assertThat(awaitEndNanos() - beforeClose).isNotNegative();
    assertThat(poll()).isEmpty();
  }

  @Test
  @Tag("slow")
  void poll_feederFreezes_datesTheEndBackToItsLastSignOfLife() {
    EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    CompletableFuture<Void> resume = new CompletableFuture<>();
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(api.address().host(), api.address().port())
            .eventLoopGroup(loop)
            .channelType(NioSocketChannel.class)
            .usePlaintext()
            .build();
    try {
      ClientCall<FeedRequest, FeedResponse> call =
          channel.newCall(FeedGrpc.getStreamMethod(), CallOptions.DEFAULT);
      call.start(new ClientCall.Listener<>() {}, new Metadata());
      call.sendMessage(open("a", Open.Mode.LONG_RUNNING));
      await().atMost(Duration.ofSeconds(30)).until(() -> !poll().isEmpty());
      loop.execute(resume::join);

      long endNanos = awaitEndNanos();

      assertThat(Duration.ofNanos(System.nanoTime() - endNanos))
          .isGreaterThanOrEqualTo(ApiServer.CLIENT_SILENCE_MAX);
    } finally {
      resume.complete(null);
      channel.shutdownNow();
      var unused = loop.shutdownGracefully();
    }
  }

  @Test
  void waitersOfOneSource_doNotHideThoseOfAnother() {
    SessionRegistry registry = new SessionRegistry(System::nanoTime);
    for (int instance = 1; instance <= 1_100; instance++) {
      registry.addWaiter(
          FeederConnection.newBuilder().setSource("a").setInstance(instance).build());
    }
    registry.addWaiter(FeederConnection.newBuilder().setSource("b").setInstance(2_000).build());

    assertThat(registry.connections())
        .extracting(FeederConnection::getSource)
        .contains("a", "b")
        .hasSizeLessThan(100);
  }

  @Test
  void failOverLongRunning_leavesImportsConnected() {
    try (RawFeeder declared = opened("a", Open.Mode.LONG_RUNNING);
        RawFeeder released = opened("b", Open.Mode.MODE_UNSPECIFIED);
        RawFeeder importer = opened("c", Open.Mode.MODE_UNSPECIFIED)) {
      released.batch(1, List.of(Item.newBuilder().setAlive(Alive.getDefaultInstance()).build()));
      await().until(() -> !released.acks().isEmpty());

      api.sessions().failOverLongRunning();

      assertThat(declared.awaitStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
      assertThat(released.awaitStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
      importer.batch(1, FeedItems.items(1, 1));
      await().until(() -> !importer.acks().isEmpty());
    }
  }
}
