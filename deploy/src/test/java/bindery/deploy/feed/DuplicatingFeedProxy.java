package bindery.deploy.feed;

import bindery.v1.FeedRequest;
import bindery.v1.FeedResponse;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A feed proxy that duplicates batches and drops some streams. It repeats a batch either
 * immediately or after the next one. A dropped stream fails after its second batch and loses the
 * outstanding acknowledgements. Only acknowledgements that advance the sequence reach the feeder.
 */
final class DuplicatingFeedProxy extends FeedProxy {
  private static final int BATCHES_BEFORE_DROP = 2;

  private final int maxDrops;
  private final Random random;
  private final AtomicInteger duplicatedBatches = new AtomicInteger();
  private final AtomicInteger droppedStreams = new AtomicInteger();

  DuplicatingFeedProxy(String target, int maxDrops, long seed) throws IOException {
    super(target);
    this.maxDrops = maxDrops;
    random = new Random(seed);
  }

  /** Returns the number of batches that were sent twice. */
  int duplicatedBatches() {
    return duplicatedBatches.get();
  }

  int droppedStreams() {
    return droppedStreams.get();
  }

  private synchronized boolean oneIn(int n) {
    return random.nextInt(n) == 0;
  }

  @Override
  public StreamObserver<FeedRequest> stream(StreamObserver<FeedResponse> feeder) {
    ResponseForwarder responses = new ResponseForwarder(feeder);
    return new RequestForwarder(openUpstream(responses), responses);
  }

  /** Forwards responses from the node to the feeder. */
  private static final class ResponseForwarder implements StreamObserver<FeedResponse> {
    private final StreamObserver<FeedResponse> feeder;
    private long ackedSequence;
    private boolean isClosed;

    ResponseForwarder(StreamObserver<FeedResponse> feeder) {
      this.feeder = feeder;
    }

    @Override
    public synchronized void onNext(FeedResponse response) {
      if (isClosed
          || (response.hasAck() && response.getAck().getThroughSequence() <= ackedSequence)) {
        return;
      }
      ackedSequence = Math.max(ackedSequence, response.getAck().getThroughSequence());
      feeder.onNext(response);
    }

    @Override
    public synchronized void onError(Throwable error) {
      if (!isClosed) {
        isClosed = true;
        feeder.onError(error);
      }
    }

    @Override
    public synchronized void onCompleted() {
      if (!isClosed) {
        isClosed = true;
        feeder.onCompleted();
      }
    }
  }

  /** Forwards requests from the feeder to the node. */
  private final class RequestForwarder implements StreamObserver<FeedRequest> {
    private final ClientCallStreamObserver<FeedRequest> upstream;
    private final ResponseForwarder responses;
    private @Nullable FeedRequest previous;
    private int batches;
    private boolean isDropped;

    RequestForwarder(ClientCallStreamObserver<FeedRequest> upstream, ResponseForwarder responses) {
      this.upstream = upstream;
      this.responses = responses;
    }

    @Override
    public void onNext(FeedRequest request) {
      if (isDropped) {
        return;
      }
      upstream.onNext(request);
      if (!request.hasBatch()) {
        return;
      }
      boolean isFirst = previous == null;
      FeedRequest duplicate = isFirst || oneIn(3) ? request : oneIn(3) ? previous : null;
      if (duplicate != null) {
        duplicatedBatches.incrementAndGet();
        upstream.onNext(duplicate);
      }
      previous = request;
      if (++batches == BATCHES_BEFORE_DROP && droppedStreams.getAndIncrement() < maxDrops) {
        isDropped = true;
        // From here on the node's responses are lost, although it may have applied the batches.
        responses.onError(Status.UNAVAILABLE.withDescription("dropped by the test").asException());
        upstream.cancel("dropped by the test", null);
      }
    }

    @Override
    public void onError(Throwable error) {
      upstream.cancel("the feeder disconnected", error);
    }

    @Override
    public void onCompleted() {
      if (!isDropped) {
        upstream.onCompleted();
      }
    }
  }
}
