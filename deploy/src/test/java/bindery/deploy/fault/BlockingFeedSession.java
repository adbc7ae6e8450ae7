package bindery.deploy.fault;

import bindery.v1.Ack;
import bindery.v1.Batch;
import bindery.v1.FeedGrpc;
import bindery.v1.FeedRequest;
import bindery.v1.FeedResponse;
import bindery.v1.Open;
import bindery.v1.Opened;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Runs a feed session with one node through blocking calls with a 15 s timeout. It is independent
 * of the product's feeder.
 */
final class BlockingFeedSession implements AutoCloseable {
  private static final long TIMEOUT_SECONDS = 15;

  private final ManagedChannel channel;
  private final StreamObserver<FeedRequest> requests;
  // An empty element marks the end of the stream.
  private final BlockingQueue<Optional<FeedResponse>> responses = new LinkedBlockingQueue<>();
  private volatile String endReason = "";

  BlockingFeedSession(String host, int port) {
    channel = NettyChannelBuilder.forAddress(host, port).usePlaintext().build();
    requests =
        FeedGrpc.newStub(channel).stream(
            new StreamObserver<>() {
              @Override
              public void onNext(FeedResponse response) {
                responses.add(Optional.of(response));
              }

              @Override
              public void onError(Throwable failure) {
                endReason = Status.fromThrowable(failure).toString();
                responses.add(Optional.empty());
              }

              @Override
              public void onCompleted() {
                endReason = "completed";
                responses.add(Optional.empty());
              }
            });
  }

  Opened open(String source, String feeder, long epoch) throws IOException, InterruptedException {
    Open open = Open.newBuilder().setSource(source).setFeeder(feeder).setEpoch(epoch).build();
    requests.onNext(FeedRequest.newBuilder().setOpen(open).build());
    FeedResponse response = receive();
    if (!response.hasOpened()) {
      throw new IOException("not opened: " + response);
    }
    return response.getOpened();
  }

  /** Sends a batch without waiting for its acknowledgement. */
  void send(Batch batch) {
    requests.onNext(FeedRequest.newBuilder().setBatch(batch).build());
  }

  /** Waits for the acknowledgement of the oldest unacknowledged batch. */
  Ack awaitAck() throws IOException, InterruptedException {
    FeedResponse response = receive();
    if (!response.hasAck()) {
      throw new IOException("no acknowledgement: " + response);
    }
    return response.getAck();
  }

  private FeedResponse receive() throws IOException, InterruptedException {
    Optional<FeedResponse> response = responses.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    if (response == null) {
      throw new IOException("no response for " + TIMEOUT_SECONDS + " s");
    }
    return response.orElseThrow(() -> new IOException(endReason));
  }

  /** Aborts the session. Unacknowledged batches may or may not have been applied. */
  @Override
  public void close() {
    channel.shutdownNow();
  }
}
