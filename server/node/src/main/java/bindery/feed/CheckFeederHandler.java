package bindery.feed;

import bindery.base.DaemonThreads;
import bindery.grpc.ApiCaller;
import bindery.grpc.ClientConnection;
import bindery.grpc.GrpcErrors;
import bindery.log.v1.Feeder;
import bindery.log.v1.Source;
import bindery.model.PlainName;
import bindery.store.StoreView;
import bindery.v1.CheckFeederRequest;
import bindery.v1.CheckFeederResponse;
import bindery.v1.CheckFeederResponse.SessionState;
import bindery.v1.FeederConnection;
import bindery.v1.Open;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Reports to a long-running feeder who uses its name and what others have done to its source, for
 * {@code CheckFeeder} and before an {@code Open}. Reads the store on its own thread. Thread-safe.
 */
final class CheckFeederHandler implements AutoCloseable {
  private static final int QUEUED_MAX = 4_096;

  private final Supplier<CompletableFuture<?>> barrier;
  private final Supplier<StoreView> views;
  private final SessionLocator sessions;
  private final ExecutorService reader =
      new ThreadPoolExecutor(
          1,
          1,
          0,
          TimeUnit.SECONDS,
          new ArrayBlockingQueue<>(QUEUED_MAX),
          new DaemonThreads("feeder-checks"));

  CheckFeederHandler(
      Supplier<CompletableFuture<?>> barrier, Supplier<StoreView> views, SessionLocator sessions) {
    this.barrier = barrier;
    this.views = views;
    this.sessions = sessions;
  }

  void handle(
      CheckFeederRequest request,
      ApiCaller caller,
      ClientConnection client,
      StreamObserver<CheckFeederResponse> response) {
    Status status = validate(request, caller);
    if (!status.isOk()) {
      response.onError(status.asRuntimeException());
      return;
    }

    var unused =
        check(request)
            .whenComplete(
                (result, error) -> {
                  if (error != null) {
                    response.onError(GrpcErrors.of(error).asRuntimeException());
                  } else {
                    if (request.getWaiting() && result.getEpoch() != 0) {
                      sessions.local().addWaiter(describeWaiter(request, client));
                    }
                    response.onNext(result);
                    response.onCompleted();
                  }
                });
  }

  private static FeederConnection describeWaiter(
      CheckFeederRequest request, ClientConnection client) {
    return FeederConnection.newBuilder()
        .setSource(request.getSource())
        .setFeeder(request.getFeeder())
        .setInstance(request.getInstance())
        .setAddress(client.address())
        .setCertificateEndSeconds(client.certificateEndSeconds())
        .setLongRunning(true)
        .setWaiting(true)
        .setNeedsReload(request.getNeedsReload())
        .build();
  }

  private static Status validate(CheckFeederRequest request, ApiCaller caller) {
    if (!PlainName.matches(request.getSource()) || !PlainName.matches(request.getFeeder())) {
      return Status.INVALID_ARGUMENT.withDescription(
          "invalid source or feeder (expected " + PlainName.WORDS + ")");
    }
    return caller.mayFeedAs(request.getSource())
        ? Status.OK
        : caller.deny(
            "feed as source " + request.getSource(), "a certificate that names this source");
  }

  CompletableFuture<CheckFeederResponse> checkBefore(Open open) {
    return check(
        CheckFeederRequest.newBuilder()
            .setSource(open.getSource())
            .setFeeder(open.getFeeder())
            .build());
  }

  /** Returns OK if a feeder with an instance may replace the previous session of its name. */
  static Status admit(Open open, CheckFeederResponse previous) {
    boolean replacesIt =
        open.hasReplacesInstance() && open.getReplacesInstance() == previous.getInstance();
    boolean isInTheWay =
        open.getReconnect()
            ? previous.getState() != SessionState.SESSION_STATE_UNSPECIFIED
            : previous.getState() == SessionState.ACTIVE && !replacesIt;
    return isInTheWay && previous.getInstance() != open.getInstance()
        ? Status.ALREADY_EXISTS.withDescription(
            "another program at %s has opened a session as feeder %s of source %s"
                .formatted(previous.getAddress(), open.getFeeder(), open.getSource()))
        : Status.OK;
  }

  private CompletableFuture<CheckFeederResponse> check(CheckFeederRequest request) {
    return barrier.get().thenApplyAsync(point -> read(request), reader);
  }

  private CheckFeederResponse read(CheckFeederRequest request) {
    CheckFeederResponse.Builder response = CheckFeederResponse.newBuilder();
    try (StoreView view = views.get()) {
      Source source =
          view.sources().stream()
              .filter(each -> each.getName().equals(request.getSource()))
              .findFirst()
              .orElse(Source.getDefaultInstance());
      for (Feeder feeder : source.getFeedersList()) {
        if (feeder.getName().equals(request.getFeeder())) {
          addSession(source, feeder, response);
        } else if (view.rules().tracksCoverage() && isEndedImport(source, feeder)) {
          // Older levels do not store which feeders are live, and two would trigger each other.
          addImportIfLatest(source, feeder, response);
        }
      }
      if (request.hasLinksRevision() && request.getLinksRevision() != view.linksChanged()) {
        response.setLinksRevision(view.linksChanged());
        view.topology().links().stream()
            .flatMap(link -> link.getSubnetsList().stream())
            .filter(subnet -> subnet.getSource().equals(request.getSource()))
            .forEach(subnet -> response.addSubnetIds(subnet.getSubnetId()));
      }
    }
    return response.build();
  }

  private void addSession(Source source, Feeder feeder, CheckFeederResponse.Builder response) {
    SessionLocator.Located session = sessions.locate(source.getName(), feeder);
    response
        .setSession(Math.max(0, feeder.getSession()))
        .setEpoch(feeder.getEpoch())
        .setLastSequence(feeder.getLastSequence())
        .setSyncGeneration(feeder.getSyncGeneration())
        .setState(session.state())
        .setAddress(session.connection().getAddress())
        .setInstance(session.connection().getInstance())
        .setLongRunning(session.connection().getLongRunning())
        .setTookOver(session.connection().getTookOver())
        .setSilentMillis(session.silentMillis())
        .setConfirmedUntil(feeder.getCoverage().getAccountedUntil())
        .setExpectsHeartbeats(
            source.getFollows()
                && source.getFeedersList().stream()
                    .noneMatch(other -> other.hasCoverage() && other.getId() != feeder.getId()));
    FeederConnection connection = session.connection();
    if (connection.hasGrantCount()) {
      response
          .getGrantsBuilder()
          .setCount(connection.getGrantCount())
          .setNewestCltt(connection.getNewestCltt())
          .setObservedSince(connection.getGrantsObservedSince());
    }
  }

  private void addImportIfLatest(
      Source source, Feeder feeder, CheckFeederResponse.Builder response) {
    if (feeder.getSyncGeneration() <= response.getImportGeneration()) {
      return;
    }
    response.setImportGeneration(feeder.getSyncGeneration()).clearImportNewestCltt();
    SessionLocator.Located session = sessions.locate(source.getName(), feeder);
    if (session.state() == SessionState.CLOSED && session.connection().hasGrantCount()) {
      response.setImportNewestCltt(session.connection().getNewestCltt());
    }
  }

  // An aborted import removes nothing, but may have added leases that the server no longer has.
  private boolean isEndedImport(Source source, Feeder feeder) {
    return !feeder.hasCoverage()
        && (!feeder.getSyncOpen()
            || sessions.locate(source.getName(), feeder).state() == SessionState.CLOSED);
  }

  @Override
  public void close() {
    reader.shutdownNow();
  }
}
