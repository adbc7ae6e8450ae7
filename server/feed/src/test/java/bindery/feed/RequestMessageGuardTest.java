package bindery.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import bindery.model.HostPort;
import bindery.v1.Batch;
import bindery.v1.FeedGrpc;
import bindery.v1.FeedRequest;
import bindery.v1.FeedResponse;
import bindery.v1.Link;
import bindery.v1.Open;
import bindery.v1.PutLinkRequest;
import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.io.InputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the status that a client gets for an oversized or unparsable request. */
final class RequestMessageGuardTest {
  private static final Metadata.Key<String> LIMIT =
      Metadata.Key.of("bindery-message-octets-max", Metadata.ASCII_STRING_MARSHALLER);
  private static final ByteString TWO_MEBIBYTES = ByteString.copyFrom(new byte[2 << 20]);

  private final FakeLog log = new FakeLog();
  private FeedServerFixture api;
  private ManagedChannel channel;

  @BeforeEach
  void start() {
    api = FeedServerFixture.start(log);
    HostPort address = api.address();
    channel = NettyChannelBuilder.forAddress(address.host(), address.port()).usePlaintext().build();
  }

  @AfterEach
  void stop() {
    channel.shutdownNow();
    api.close();
  }

  private static FeedRequest open() {
    return FeedRequest.newBuilder()
        .setOpen(Open.newBuilder().setSource("kea1").setFeeder("f1").setEpoch(1))
        .build();
  }

  private static FeedRequest tooLarge() {
    return FeedRequest.newBuilder()
        .setBatch(
            Batch.newBuilder()
                .setFirstSequence(1)
                .addItems(FeedItems.item(FeedItems.exchange(1).setOptions(TWO_MEBIBYTES))))
        .build();
  }

  /** Opens a session, then sends {@code second} and returns the stream's error. */
  private <Q> StatusRuntimeException errorAfterOpen(
      MethodDescriptor<Q, FeedResponse> method, CallOptions options, Q first, Q second) {
    CompletableFuture<Throwable> failure = new CompletableFuture<>();
    CompletableFuture<FeedResponse> opened = new CompletableFuture<>();
    ClientCall<Q, FeedResponse> call = channel.newCall(method, options);
    StreamObserver<Q> requests =
        ClientCalls.asyncBidiStreamingCall(
            call,
            new StreamObserver<>() {
              @Override
              public void onNext(FeedResponse response) {
                opened.complete(response);
              }

              @Override
              public void onError(Throwable error) {
                failure.complete(error);
              }

              @Override
              public void onCompleted() {
                failure.complete(new AssertionError("the stream ended without an error"));
              }
            });
    requests.onNext(first);
    assertThat(opened.orTimeout(30, TimeUnit.SECONDS).join().hasOpened()).isTrue();
    requests.onNext(second);
    return (StatusRuntimeException) failure.orTimeout(30, TimeUnit.SECONDS).join();
  }

  private static void assertReportsTheLimit(StatusRuntimeException failure) {
    assertThat(failure.getStatus().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
    assertThat(failure.getStatus().getDescription())
        .contains("larger than the limit of 1048576 bytes", "split it into smaller requests");
    assertThat(Status.trailersFromThrowable(failure).get(LIMIT)).isEqualTo("1048576");
  }

  @Test
  void batchTooLarge_closesTheStreamWithTheLimit() {
    assertReportsTheLimit(
        errorAfterOpen(FeedGrpc.getStreamMethod(), CallOptions.DEFAULT, open(), tooLarge()));
  }

  @Test
  void batchTooLargeOnceDecompressed_closesTheStreamWithTheLimit() {
    assertReportsTheLimit(
        errorAfterOpen(
            FeedGrpc.getStreamMethod(),
            CallOptions.DEFAULT.withCompression("gzip"),
            open(),
            tooLarge()));
  }

  @Test
  void linkTooLarge_isRefusedWithTheLimit() {
    PutLinkRequest request =
        PutLinkRequest.newBuilder().setLink(Link.newBuilder().addAliases(TWO_MEBIBYTES)).build();

    assertReportsTheLimit(
        catchThrowableOfType(
            StatusRuntimeException.class,
            () -> FeedGrpc.newBlockingStub(channel).putLink(request)));
  }

  @Test
  void unparsableBytes_areRefusedAsInvalidArgument() {
    MethodDescriptor<byte[], FeedResponse> rawMethod =
        FeedGrpc.getStreamMethod().toBuilder(
                new MethodDescriptor.Marshaller<byte[]>() {
                  @Override
                  public InputStream stream(byte[] value) {
                    return new java.io.ByteArrayInputStream(value);
                  }

                  @Override
                  public byte[] parse(InputStream stream) {
                    throw new UnsupportedOperationException("a client takes no requests");
                  }
                },
                FeedGrpc.getStreamMethod().getResponseMarshaller())
            .build();
    StatusRuntimeException failure =
        errorAfterOpen(
            rawMethod, CallOptions.DEFAULT, open().toByteArray(), new byte[] {(byte) 0xff, 0x01});

    assertThat(failure.getStatus().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
    await().untilAsserted(() -> assertThat(api.openStreams()).as("streams left open").isZero());
    assertThat(failure.getStatus().getDescription()).contains("Feed/Stream");
  }
}
