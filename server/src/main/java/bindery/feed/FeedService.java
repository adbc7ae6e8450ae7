package bindery.feed;

import bindery.grpc.Caller;
import bindery.grpc.OneCommand;
import bindery.grpc.Proposer;
import bindery.grpc.StreamedService;
import bindery.log.v1.AcceptSweep;
import bindery.log.v1.Command;
import bindery.log.v1.RemoveSource;
import bindery.raft.Replica;
import bindery.v1.AcceptSweepRequest;
import bindery.v1.AcceptSweepResponse;
import bindery.v1.ChangeLinksRequest;
import bindery.v1.ChangeLinksResponse;
import bindery.v1.DeleteLinkRequest;
import bindery.v1.DeleteLinkResponse;
import bindery.v1.FeedGrpc;
import bindery.v1.FeedRequest;
import bindery.v1.FeedResponse;
import bindery.v1.ListLinksRequest;
import bindery.v1.ListLinksResponse;
import bindery.v1.PutLinkRequest;
import bindery.v1.PutLinkResponse;
import bindery.v1.RemoveSourceRequest;
import bindery.v1.RemoveSourceResponse;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The gRPC service {@code bindery.v1.Feed} of one node. Closed before the server that hosts it. */
public final class FeedService extends FeedGrpc.FeedImplBase implements StreamedService {
  private final Links links;
  private final JointLinkChanges jointChanges;
  private final Proposer proposals;
  private final Intake intake;
  private final Set<FeedSession> sessions = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  FeedService(EntryProposer proposals, Links links, FeedLimits limits, FeedMetrics metrics) {
    this.links = links;
    jointChanges = new JointLinkChanges(proposals, links);
    this.proposals = proposals;
    intake = Intake.of(proposals, limits, metrics);
  }

  /** Of a replica, which it proposes to and reads links from. */
  public static FeedService of(Replica replica, PrometheusRegistry registry) {
    EntryProposer proposals = replica::propose;
    FeedMetrics metrics = new FeedMetrics(registry);
    FeedService feed =
        new FeedService(
            proposals,
            new Links(proposals, replica::barrier, replica.store()::view),
            FeedLimits.DEFAULT,
            metrics);
    metrics.registerHeld(feed::bytesHeld);
    return feed;
  }

  @Override
  public int streamsMax() {
    return intake.limits().streamsMax();
  }

  /** Octets of batches that are not acknowledged, over all streams. */
  long bytesHeld() {
    return intake.budget().bytes();
  }

  /** Octets of those that wait to be proposed. */
  long bytesWaiting() {
    return intake.gatherer().waitingBytes();
  }

  @Override
  public StreamObserver<FeedRequest> stream(StreamObserver<FeedResponse> responses) {
    FeedSession session =
        new FeedSession(
            intake,
            Caller.current(),
            (ServerCallStreamObserver<FeedResponse>) responses,
            sessions::remove);
    sessions.add(session);
    session.begin();
    if (closed) {
      session.end(stopping());
    } else if (sessions.size() > intake.limits().streamsMax()) {
      session.end(
          Status.RESOURCE_EXHAUSTED.withDescription(
              "more than "
                  + intake.limits().streamsMax()
                  + " streams at this node; open at another"));
    }
    return session;
  }

  private static Status stopping() {
    return Status.UNAVAILABLE.withDescription("the node is stopping; open at another");
  }

  @Override
  public void putLink(PutLinkRequest request, StreamObserver<PutLinkResponse> response) {
    links.put(request, Caller.current(), response);
  }

  @Override
  public void deleteLink(DeleteLinkRequest request, StreamObserver<DeleteLinkResponse> response) {
    links.delete(request, response);
  }

  @Override
  public void changeLinks(
      ChangeLinksRequest request, StreamObserver<ChangeLinksResponse> response) {
    jointChanges.make(request, Caller.current(), response);
  }

  @Override
  public void acceptSweep(
      AcceptSweepRequest request, StreamObserver<AcceptSweepResponse> response) {
    OneCommand.propose(
        proposals,
        Command.newBuilder()
            .setAcceptSweep(AcceptSweep.newBuilder().setSource(request.getSource())),
        response,
        result ->
            AcceptSweepResponse.newBuilder()
                .setRevision(result.getRevision())
                .setJob(result.getSource().getJob())
                .build());
  }

  @Override
  public void removeSource(
      RemoveSourceRequest request, StreamObserver<RemoveSourceResponse> response) {
    OneCommand.propose(
        proposals,
        Command.newBuilder()
            .setRemoveSource(RemoveSource.newBuilder().setSource(request.getSource())),
        response,
        result ->
            RemoveSourceResponse.newBuilder()
                .setRevision(result.getRevision())
                .setJob(result.getSource().getJob())
                .build());
  }

  @Override
  public void listLinks(ListLinksRequest request, StreamObserver<ListLinksResponse> response) {
    links.list(response);
  }

  /** Ends all streams with UNAVAILABLE, and proposes nothing more. */
  @Override
  public void close() {
    closed = true;
    sessions.forEach(session -> session.end(stopping()));
    intake.gatherer().close();
  }
}
