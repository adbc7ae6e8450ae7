package bindery.apiclient;

import bindery.apiclient.ServerList.Effect;
import bindery.v1.CheckFeederRequest;
import bindery.v1.CheckFeederResponse;
import bindery.v1.FeedGrpc;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Asks the cluster who uses a feeder's name, and what others have done to its source. */
@FunctionalInterface
public interface FeederChecker {
  /** Calls {@code Feed.CheckFeeder}. */
  CheckFeederResponse check(CheckFeederRequest request) throws ApiException, InterruptedException;

  /** Returns a thread-safe client that blocks for at most the deadline per server tried. */
  static FeederChecker of(ServerList servers, Duration deadline) {
    return request ->
        servers.call(
            Effect.READ,
            deadline,
            channel ->
                FeedGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(deadline.toMillis(), TimeUnit.MILLISECONDS)
                    .checkFeeder(request));
  }
}
