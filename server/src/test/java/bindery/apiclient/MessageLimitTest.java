package bindery.apiclient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import bindery.apiclient.ApiException.Kind;
import bindery.feeder.FeedOptions;
import bindery.feeder.FeedStream;
import bindery.feeder.FeederId;
import bindery.model.HostPort;
import bindery.v1.FeedGrpc;
import bindery.v1.FeedRequest;
import bindery.v1.FeedResponse;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests how a feeder reacts when a node fails every stream with RESOURCE_EXHAUSTED. */
final class MessageLimitTest {
  private final AtomicInteger streams = new AtomicInteger();

  private ApiException open(Metadata trailers) throws Exception {
    FeedGrpc.FeedImplBase refusing =
        new FeedGrpc.FeedImplBase() {
          @Override
          public StreamObserver<FeedRequest> stream(StreamObserver<FeedResponse> responses) {
            streams.incrementAndGet();
            responses.onError(
                Status.RESOURCE_EXHAUSTED.withDescription("a test's").asRuntimeException(trailers));
            return new StreamObserver<>() {
              @Override
              public void onNext(FeedRequest request) {}

              @Override
              public void onError(Throwable error) {}

              @Override
              public void onCompleted() {}
            };
          }
        };
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(refusing)
            .build()
            .start();
    try (ServerList servers =
        new ServerList(List.of(new HostPort("127.0.0.1", server.getPort())))) {
      // A cold JVM can need longer than the timeout below for its first connection.
      AdminClient admin = new AdminClient(servers, Duration.ofMinutes(1));
      assertThatThrownBy(admin::status).isInstanceOf(ApiException.class);
      return catchThrowableOfType(
          ApiException.class,
          () ->
              FeedStream.open(
                  servers,
                  new FeederId("kea1", "f1", 1),
                  FeedOptions.DEFAULT.withGiveUpAfter(Duration.ofSeconds(2)),
                  committed -> {}));
    } finally {
      server.shutdownNow();
    }
  }

  @Test
  void open_messageTooLarge_isNotRetried() throws Exception {
    Metadata trailers = new Metadata();
    trailers.put(MessageLimit.TRAILER, "1048576");
    ApiException failure = open(trailers);

    assertThat(failure.kind()).isEqualTo(Kind.REFUSED);
    assertThat(failure).hasMessageContaining("a test's");
    assertThat(streams).hasValue(1);
  }

  @Test
  void open_overload_isRetried() throws Exception {
    assertThat(open(new Metadata()).kind()).isEqualTo(Kind.UNREACHABLE);
    assertThat(streams).hasValueGreaterThan(1);
  }
}
