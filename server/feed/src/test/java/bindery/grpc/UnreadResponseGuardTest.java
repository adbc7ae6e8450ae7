package bindery.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import bindery.v1.LeaseHistoryRequest;
import bindery.v1.LeaseHistoryResponse;
import bindery.v1.LookupGrpc;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class UnreadResponseGuardTest {
  private static final int LARGE = 1 << 20;
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private static final class EchoService extends LookupGrpc.LookupImplBase {
    @Override
    public void getLeaseHistory(
        LeaseHistoryRequest request, StreamObserver<LeaseHistoryResponse> response) {
      response.onNext(LeaseHistoryResponse.newBuilder().setAddress(request.getAddress()).build());
      response.onCompleted();
    }
  }

  private static LeaseHistoryRequest request(int size) {
    return LeaseHistoryRequest.newBuilder().setAddress("a".repeat(size)).build();
  }

  @CanIgnoreReturnValue
  private static ClientCall<?, ?> callWithoutReading(ManagedChannel channel, int size) {
    var call = channel.newCall(LookupGrpc.getGetLeaseHistoryMethod(), CallOptions.DEFAULT);
    call.start(new ClientCall.Listener<>() {}, new Metadata());
    call.sendMessage(request(size));
    call.halfClose();
    return call;
  }

  @Test
  void unreadResponse_blocksOnlyLargeOnes_untilItsCallIsReset() throws Exception {
    ScheduledThreadPoolExecutor timers = new ScheduledThreadPoolExecutor(1);
    timers.setRemoveOnCancelPolicy(true);
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new EchoService());
    new UnreadResponseGuard(task -> timers.schedule(task, 1, TimeUnit.DAYS), LARGE)
        .install(builder);
    Server server = builder.build().start();
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(server.getListenSockets().get(0))
            .usePlaintext()
            .flowControlWindow(64 << 10)
            .build();
    try {
      var stub = LookupGrpc.newBlockingStub(channel).withDeadlineAfter(5, TimeUnit.MINUTES);
      // A small response keeps its call, so that a paused client still gets the real status.
      ClientCall<?, ?> paused = callWithoutReading(channel, LARGE / 8);
      await().atMost(TIMEOUT).until(() -> timers.getQueue().size() == 1);
      Runnable firstTimeout = timers.getQueue().element();
      timers.remove(firstTimeout);
      firstTimeout.run();
      assertThat(timers.getQueue()).as("the next timeout").hasSize(1);
      paused.request(1);
      await().atMost(TIMEOUT).until(() -> timers.getQueue().isEmpty());

      callWithoutReading(channel, LARGE);
      await().atMost(TIMEOUT).until(() -> timers.getQueue().size() == 1);
      Runnable timeout = timers.getQueue().element();

      assertThatThrownBy(() -> stub.getLeaseHistory(request(LARGE)))
          .hasMessageStartingWith("UNAVAILABLE: clients have left");
      assertThat(stub.getLeaseHistory(request(1)).getAddress()).isEqualTo("a");

      timers.remove(timeout);
      timeout.run();
      for (int i = 0; i < 2; i++) {
        await()
            .atMost(TIMEOUT)
            .ignoreExceptions()
            .until(() -> stub.getLeaseHistory(request(LARGE)).getAddress().length() == LARGE);
      }
      await().atMost(TIMEOUT).until(() -> timers.getQueue().isEmpty());
      // A graceful shutdown would wait for a stream that is still open.
      assertThat(server.shutdown().awaitTermination(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
          .isTrue();
    } finally {
      channel.shutdownNow();
      server.shutdownNow();
      timers.shutdownNow();
    }
  }
}
