package bindery.feeder;

import bindery.apiclient.ApiException.Kind;
import bindery.apiclient.MessageLimit;
import bindery.apiclient.ServerList.Server;
import bindery.base.NodeApi;
import bindery.v1.FeedGrpc;
import bindery.v1.FeedRequest;
import bindery.v1.FeedResponse;
import bindery.v1.Open;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import org.jspecify.annotations.Nullable;

/**
 * Wraps one {@code Feed.Stream} gRPC call to one node. Sends are guarded by the lock of the owning
 * {@link FeedStream}.
 */
public final class FeedCall implements ClientResponseObserver<FeedRequest, FeedResponse> {
  /** Receives the events of a call, from one thread at a time per call. */
  interface Listener {
    /** Called when the call can accept more messages. */
    void onReady(FeedCall call);

    void onResponse(FeedCall call, FeedResponse response);

    void onClosed(FeedCall call, Status status);
  }

  private final Listener listener;
  private final Server server;
  private @Nullable ClientCallStreamObserver<FeedRequest> requests;
  private boolean opened; // guarded by its stream

  FeedCall(Listener listener, Server server) {
    this.listener = listener;
    this.server = server;
  }

  void start(FeederId feeder, Open.Mode mode, boolean isReconnect) {
    server.channel().resetConnectBackoff();
    FeedGrpc.newStub(server.channel()).stream(this);
    Open.Builder open =
        feeder.role().toBuilder()
            .setSource(feeder.source())
            .setFeeder(feeder.feeder())
            .setEpoch(feeder.epoch())
            .setMode(mode)
            .setInstance(feeder.instance())
            .setReconnect(isReconnect && feeder.instance() != 0);
    requests().onNext(FeedRequest.newBuilder().setOpen(open).build());
  }

  /**
   * Returns the kind of permanent failure that a status indicates, or null if a retry may succeed.
   *
   * @param epoch the feeder's own epoch. Being fenced by that epoch is retryable: it means that the
   *     open request of an earlier call of this stream was committed late
   * @param awaitsRenewal whether a refused certificate is retried, since it may be renewed
   */
  static @Nullable Kind permanentFailureKind(Status status, long epoch, boolean awaitsRenewal) {
    return switch (status.getCode()) {
      case UNAUTHENTICATED -> awaitsRenewal ? null : Kind.REFUSED;
      case ALREADY_EXISTS -> Kind.FENCED;
      // A removed feeder has epoch 0. The next session shows whether it has lost anything.
      case FAILED_PRECONDITION ->
          holdsEpoch(status, epoch) || holdsEpoch(status, 0) ? null : Kind.FENCED;
      case INVALID_ARGUMENT, NOT_FOUND, PERMISSION_DENIED, UNIMPLEMENTED, OUT_OF_RANGE ->
          Kind.REFUSED;
      case OK,
          UNAVAILABLE,
          ABORTED,
          CANCELLED,
          DEADLINE_EXCEEDED,
          RESOURCE_EXHAUSTED,
          UNKNOWN,
          INTERNAL,
          DATA_LOSS ->
          null;
    };
  }

  private static boolean holdsEpoch(Status status, long epoch) {
    return String.valueOf(status.getDescription()).endsWith(NodeApi.HELD_EPOCH + epoch);
  }

  Server server() {
    return server;
  }

  boolean isOpened() {
    return opened;
  }

  void setOpened() {
    opened = true;
  }

  boolean isReady() {
    return opened && requests().isReady();
  }

  void send(FeedRequest request) {
    requests().onNext(request);
  }

  /** Half-closes the call after the messages already sent. */
  void complete() {
    requests().onCompleted();
  }

  void cancel(String reason) {
    requests().cancel(reason, null);
  }

  private ClientCallStreamObserver<FeedRequest> requests() {
    ClientCallStreamObserver<FeedRequest> started = requests;
    if (started == null) {
      throw new IllegalStateException("the feed call has not been started");
    }
    return started;
  }

  @Override
  public void beforeStart(ClientCallStreamObserver<FeedRequest> stream) {
    requests = stream;
    stream.setOnReadyHandler(() -> listener.onReady(this));
  }

  @Override
  public void onNext(FeedResponse response) {
    listener.onResponse(this, response);
  }

  @Override
  public void onError(Throwable error) {
    Status status = Status.fromThrowable(error);
    // Unlike an overload, an oversized message would fail again on retry.
    listener.onClosed(
        this,
        MessageLimit.isExceeded(error)
            ? Status.INVALID_ARGUMENT.withDescription(status.getDescription())
            : status);
  }

  @Override
  public void onCompleted() {
    listener.onClosed(this, Status.UNAVAILABLE.withDescription("the node closed the feed stream"));
  }
}
