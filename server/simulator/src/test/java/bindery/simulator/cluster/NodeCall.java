package bindery.simulator.cluster;

import bindery.simulator.time.Program;
import bindery.v1.FeedRequest;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Carries one gRPC call of a {@link NodeChannel}, without flow control. The messages of a stream
 * pass through the event loop. A unary call is answered at once, because its caller blocks.
 */
final class NodeCall<Q, R> extends ClientCall<Q, R> {
  private static final Status DOWN = Status.UNAVAILABLE.withDescription("no connection");

  private final NodeChannel channel;
  private final NodeProcess node;
  private final MethodDescriptor<Q, R> method;
  private final boolean isStream;
  private ClientCall.Listener<R> client = new ClientCall.Listener<>() {};
  private ServerCall.Listener<Q> server = new ServerCall.Listener<>() {};
  private boolean isCancelled;
  private boolean isClosed;

  NodeCall(NodeChannel channel, NodeProcess node, MethodDescriptor<Q, R> method) {
    this.channel = channel;
    this.node = node;
    this.method = method;
    isStream = method.getType() != MethodDescriptor.MethodType.UNARY;
  }

  private void deliver(Program receiver, Runnable message) {
    if (isStream) {
      receiver.post(message);
    } else {
      message.run();
    }
  }

  private boolean reachesServer() {
    return channel.isUp() && !isCancelled && !isClosed;
  }

  private void deliverToServer(Runnable message) {
    deliver(node.program(), channel.context().wrap(message));
  }

  private void closeAtClient(Status status) {
    if (!isClosed) {
      isClosed = true;
      channel.streams().remove(this);
      deliver(channel.client(), () -> client.onClose(status, new Metadata()));
    }
  }

  private void cancelAtServer() {
    if (isStream && !isCancelled) {
      isCancelled = true;
      channel.streams().remove(this);
      node.program().post(() -> server.onCancel());
    }
  }

  void disconnect() {
    cancelAtServer();
    closeAtClient(DOWN);
  }

  @Override
  @SuppressWarnings("unchecked") // the method's name determines its types
  public void start(ClientCall.Listener<R> listener, Metadata headers) {
    client = listener;
    if (!channel.isUp()) {
      closeAtClient(DOWN);
      return;
    }
    if (isStream) {
      channel.streams().add(this);
    }
    var handler =
        (ServerCallHandler<Q, R>) node.method(method.getFullMethodName()).getServerCallHandler();
    deliverToServer(() -> server = handler.startCall(new ServerEnd(), headers));
  }

  @Override
  @SuppressWarnings("unchecked") // a FeedRequest stays one
  public void sendMessage(Q message) {
    if (reachesServer()) {
      Q passed = message instanceof FeedRequest request ? (Q) channel.pass(request) : message;
      deliverToServer(() -> server.onMessage(passed));
    }
  }

  @Override
  public void halfClose() {
    if (reachesServer()) {
      deliverToServer(() -> server.onHalfClose());
    }
    if (!isStream && !isClosed) {
      throw new IllegalStateException(method.getFullMethodName() + " was not answered at once");
    }
  }

  @Override
  public void cancel(@Nullable String reason, @Nullable Throwable cause) {
    // A killed program cancels its calls while it unwinds, but a real one would send nothing.
    if (!channel.client().isDead()) {
      cancelAtServer();
    }
  }

  @Override
  public void request(int count) {}

  private final class ServerEnd extends ServerCall<Q, R> {
    @Override
    public void sendMessage(R message) {
      if (!isClosed && !isCancelled && !channel.isStalled()) {
        deliver(channel.client(), () -> client.onMessage(message));
      }
    }

    @Override
    public void close(Status status, Metadata trailers) {
      closeAtClient(status);
    }

    @Override
    public boolean isCancelled() {
      return isCancelled;
    }

    @Override
    public MethodDescriptor<Q, R> getMethodDescriptor() {
      return method;
    }

    @Override
    public void request(int count) {}

    @Override
    public void sendHeaders(Metadata headers) {}
  }
}
