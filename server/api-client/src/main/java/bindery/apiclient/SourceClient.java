package bindery.apiclient;

import bindery.apiclient.ServerList.Effect;
import bindery.v1.AcceptSweepRequest;
import bindery.v1.AcceptSweepResponse;
import bindery.v1.FeedGrpc;
import bindery.v1.Finding;
import bindery.v1.RemoveFeederRequest;
import bindery.v1.RemoveSourceRequest;
import bindery.v1.RemoveSourceResponse;
import bindery.v1.ReportFindingsRequest;
import io.grpc.Channel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Approves held sweeps, removes sources and reports findings through the gRPC API. Each call blocks
 * for at most the deadline per server tried. Thread-safe.
 */
public final class SourceClient {
  private final ServerList servers;
  private final Duration deadline;

  public SourceClient(ServerList servers, Duration deadline) {
    this.servers = servers;
    this.deadline = deadline;
  }

  private FeedGrpc.FeedBlockingStub stub(Channel channel) {
    return FeedGrpc.newBlockingStub(channel)
        .withDeadlineAfter(deadline.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Approves the source's held sweep; fails with {@code NOT_FOUND} if it has none. */
  public AcceptSweepResponse acceptSweep(String source) throws ApiException, InterruptedException {
    AcceptSweepRequest request = AcceptSweepRequest.newBuilder().setSource(source).build();
    return servers.call(
        Effect.NON_IDEMPOTENT_WRITE, deadline, channel -> stub(channel).acceptSweep(request));
  }

  /** Removes a source and the leases that only it holds, or fails with {@code NOT_FOUND}. */
  public RemoveSourceResponse remove(String source) throws ApiException, InterruptedException {
    RemoveSourceRequest request = RemoveSourceRequest.newBuilder().setSource(source).build();
    return servers.call(
        Effect.NON_IDEMPOTENT_WRITE, deadline, channel -> stub(channel).removeSource(request));
  }

  /** Removes a feeder that will not return, or fails with {@code NOT_FOUND}. */
  public void removeFeeder(String source, String feeder) throws ApiException, InterruptedException {
    RemoveFeederRequest request =
        RemoveFeederRequest.newBuilder().setSource(source).setFeeder(feeder).build();
    var unused =
        servers.call(
            Effect.NON_IDEMPOTENT_WRITE, deadline, channel -> stub(channel).removeFeeder(request));
  }

  /**
   * Replaces a feeder's findings about its DHCPv6 server.
   *
   * @throws ApiException {@code NOT_FOUND} if the feeder has not opened a session
   */
  public void reportFindings(String source, String feeder, List<Finding> findings)
      throws ApiException, InterruptedException {
    ReportFindingsRequest request =
        ReportFindingsRequest.newBuilder()
            .setSource(source)
            .setFeeder(feeder)
            .addAllFindings(findings)
            .build();
    var unused =
        servers.call(
            Effect.IDEMPOTENT_WRITE, deadline, channel -> stub(channel).reportFindings(request));
  }
}
