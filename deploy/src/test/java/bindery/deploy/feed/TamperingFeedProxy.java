package bindery.deploy.feed;

import bindery.v1.Batch;
import bindery.v1.FeedRequest;
import bindery.v1.FeedResponse;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A feed proxy that simulates a sequence gap, a broken stream and a restored cluster, in that
 * order. On the first stream it drops the first item of a batch. It cancels the second stream. On
 * later streams it reports a different incarnation.
 */
final class TamperingFeedProxy extends FeedProxy {
  private static final int SECOND_STREAM_BATCHES = 3;
  private static final ByteString OTHER_INCARNATION = ByteString.copyFrom(new byte[16]);

  private final AtomicInteger streams = new AtomicInteger();

  TamperingFeedProxy(String target) throws IOException {
    super(target);
  }

  @Override
  public StreamObserver<FeedRequest> stream(StreamObserver<FeedResponse> feeder) {
    int streamNumber = streams.incrementAndGet();
    ResponseForwarder responses = new ResponseForwarder(feeder, streamNumber);
    return new RequestForwarder(openUpstream(responses), streamNumber);
  }

  /** Forwards responses from the node to the feeder. */
  private record ResponseForwarder(StreamObserver<FeedResponse> feeder, int streamNumber)
      implements StreamObserver<FeedResponse> {
    @Override
    public void onNext(FeedResponse response) {
      FeedResponse.Builder forwarded = response.toBuilder();
      if (response.hasOpened() && streamNumber > 2) {
        forwarded.getOpenedBuilder().setIncarnation(OTHER_INCARNATION);
      }
      feeder.onNext(forwarded.build());
    }

    @Override
    public void onError(Throwable error) {
      feeder.onError(error);
    }

    @Override
    public void onCompleted() {
      feeder.onCompleted();
    }
  }

  /** Forwards requests from the feeder to the node. */
  private static final class RequestForwarder implements StreamObserver<FeedRequest> {
    private final ClientCallStreamObserver<FeedRequest> upstream;
    private final int streamNumber;
    private int batches;

    RequestForwarder(ClientCallStreamObserver<FeedRequest> upstream, int streamNumber) {
      this.upstream = upstream;
      this.streamNumber = streamNumber;
    }

    @Override
    public void onNext(FeedRequest request) {
      batches += request.hasBatch() ? 1 : 0;
      Batch batch = request.getBatch();
      if (streamNumber == 1 && batch.getItemsCount() > 1) {
        Batch.Builder rest = batch.toBuilder().setFirstSequence(batch.getFirstSequence() + 1);
        upstream.onNext(FeedRequest.newBuilder().setBatch(rest.removeItems(0)).build());
        return;
      }
      if (streamNumber == 2 && batches > SECOND_STREAM_BATCHES) {
        // The feeder sees the cancellation as an error on the response stream.
        upstream.cancel("cancelled by the test", Status.UNAVAILABLE.asException());
        return;
      }
      upstream.onNext(request);
    }

    @Override
    public void onError(Throwable error) {
      upstream.cancel("the feeder disconnected", error);
    }

    @Override
    public void onCompleted() {
      upstream.onCompleted();
    }
  }
}
