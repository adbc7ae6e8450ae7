package bindery.feed;

import bindery.base.Scheduler;
import bindery.feed.link.ChangeLinksHandler;
import bindery.feed.link.LinkHandler;
import bindery.grpc.ApiCaller;
import bindery.grpc.ClientConnection;
import bindery.grpc.Proposer;
import bindery.grpc.StreamingService;
import bindery.grpc.UnaryProposal;
import bindery.log.v1.AcceptSweep;
import bindery.log.v1.Command;
import bindery.log.v1.RemoveFeeder;
import bindery.log.v1.RemoveSource;
import bindery.raft.ReplicatedStore;
import bindery.store.StoreView;
import bindery.v1.AcceptSweepRequest;
import bindery.v1.AcceptSweepResponse;
import bindery.v1.ChangeLinksRequest;
import bindery.v1.ChangeLinksResponse;
import bindery.v1.CheckFeederRequest;
import bindery.v1.CheckFeederResponse;
import bindery.v1.CheckLinkUsageRequest;
import bindery.v1.CheckLinkUsageResponse;
import bindery.v1.DeleteLinkRequest;
import bindery.v1.DeleteLinkResponse;
import bindery.v1.FeedGrpc;
import bindery.v1.FeedRequest;
import bindery.v1.FeedResponse;
import bindery.v1.ListLinksRequest;
import bindery.v1.ListLinksResponse;
import bindery.v1.PutLinkRequest;
import bindery.v1.PutLinkResponse;
import bindery.v1.RemoveFeederRequest;
import bindery.v1.RemoveFeederResponse;
import bindery.v1.RemoveSourceRequest;
import bindery.v1.RemoveSourceResponse;
import bindery.v1.ReportFindingsRequest;
import bindery.v1.ReportFindingsResponse;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Implements the gRPC service {@code bindery.v1.Feed} for one node. Close it before its server. */
public final class FeedService extends FeedGrpc.FeedImplBase implements StreamingService {
  private final LinkHandler links;
  private final ChangeLinksHandler changeLinksHandler;
  private final CheckFeederHandler checks;
  private final Proposer proposer;
  private final FeedContext context;
  private final Set<FeedSession> sessions = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  FeedService(
      PriorityProposer proposer,
      LinkHandler links,
      CheckFeederHandler checks,
      FeedLimits limits,
      FeedMetrics metrics,
      SessionRegistry registry,
      Supplier<StoreView> views,
      Scheduler scheduler) {
    this.links = links;
    this.checks = checks;
    changeLinksHandler = new ChangeLinksHandler(proposer, links);
    this.proposer = proposer;
    context = FeedContext.of(proposer, limits, metrics, registry, views, scheduler);
  }

  public static FeedService of(
      ReplicatedStore replica,
      SessionRegistry sessions,
      PrometheusRegistry registry,
      Scheduler scheduler) {
    PriorityProposer proposer = replica::propose;
    FeedMetrics metrics = new FeedMetrics(registry);
    FeedService feed =
        new FeedService(
            proposer,
            new LinkHandler(proposer, replica::barrier, replica.store()::view, scheduler),
            new CheckFeederHandler(
                replica::barrier,
                replica.store()::view,
                new SessionLocator(sessions, () -> replica.status().members()),
                proposer,
                scheduler),
            FeedLimits.DEFAULT,
            metrics,
            sessions,
            replica::trustedView,
            scheduler);
    metrics.registerPendingBytes(feed::pendingBytes);
    return feed;
  }

  @Override
  public int streamsMax() {
    return context.limits().streamsMax();
  }

  @Override
  public ByteString clusterDuid() {
    return context.clusterDuid().get();
  }

  long pendingBytes() {
    return context.budget().bytes();
  }

  /** Returns the pending bytes that have not been proposed yet. */
  long waitingBytes() {
    return context.batcher().waitingBytes();
  }

  @Override
  public StreamObserver<FeedRequest> stream(StreamObserver<FeedResponse> responses) {
    FeedSession session =
        new FeedSession(
            context,
            checks,
            ApiCaller.current(),
            ClientConnection.current(),
            (ServerCallStreamObserver<FeedResponse>) responses,
            sessions::remove);
    sessions.add(session);
    session.start();
    if (closed) {
      session.close(stopping());
    } else if (sessions.size() > context.limits().streamsMax()) {
      session.close(
          Status.RESOURCE_EXHAUSTED.withDescription(
              "too many feed streams on this node (limit "
                  + context.limits().streamsMax()
                  + "); connect to another node"));
    }
    return session;
  }

  private static Status stopping() {
    return Status.UNAVAILABLE.withDescription("the node is stopping; connect to another node");
  }

  @Override
  public void putLink(PutLinkRequest request, StreamObserver<PutLinkResponse> response) {
    links.put(request, ApiCaller.current(), response);
  }

  @Override
  public void deleteLink(DeleteLinkRequest request, StreamObserver<DeleteLinkResponse> response) {
    links.delete(request, response);
  }

  @Override
  public void changeLinks(
      ChangeLinksRequest request, StreamObserver<ChangeLinksResponse> response) {
    changeLinksHandler.handle(request, ApiCaller.current(), response);
  }

  @Override
  public void acceptSweep(
      AcceptSweepRequest request, StreamObserver<AcceptSweepResponse> response) {
    UnaryProposal.propose(
        proposer,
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
    UnaryProposal.propose(
        proposer,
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
  public void removeFeeder(
      RemoveFeederRequest request, StreamObserver<RemoveFeederResponse> response) {
    UnaryProposal.propose(
        proposer,
        Command.newBuilder()
            .setRemoveFeeder(
                RemoveFeeder.newBuilder()
                    .setSource(request.getSource())
                    .setFeeder(request.getFeeder())),
        response,
        result -> RemoveFeederResponse.newBuilder().setRevision(result.getRevision()).build());
  }

  @Override
  public void reportFindings(
      ReportFindingsRequest request, StreamObserver<ReportFindingsResponse> response) {
    FindingsHandler.handle(proposer, request, ApiCaller.current(), response);
  }

  @Override
  public void checkFeeder(
      CheckFeederRequest request, StreamObserver<CheckFeederResponse> response) {
    checks.handle(request, ApiCaller.current(), ClientConnection.current(), response);
  }

  @Override
  public void listLinks(ListLinksRequest request, StreamObserver<ListLinksResponse> response) {
    links.list(response);
  }

  @Override
  public void checkLinkUsage(
      CheckLinkUsageRequest request, StreamObserver<CheckLinkUsageResponse> response) {
    links.checkUsage(request, response);
  }

  /** Closes all streams with UNAVAILABLE and stops proposing. */
  @Override
  public void close() {
    closed = true;
    sessions.forEach(session -> session.close(stopping()));
    context.batcher().close();
    checks.close();
  }
}
