package bindery.raft.peer;

import bindery.base.LocalUsers;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallExecutorSupplier;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ServerTransportFilter;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.jspecify.annotations.Nullable;

/**
 * Rejects the calls of this host's other users on a Raft port without TLS. The API has its own
 * gate, because Ratis has its own copy of gRPC.
 */
public final class RaftPortUserGate extends ServerTransportFilter implements ServerInterceptor {
  private static final Attributes.Key<LocalUsers.Connection> USER = Attributes.Key.create("user");

  private final LocalUsers users;

  private RaftPortUserGate(LocalUsers users) {
    this.users = users;
  }

  /**
   * Adds the gate to a server, where it runs before the interceptors that were added earlier.
   *
   * @param executors replaces the server's supplier. It is asked only about admitted calls
   */
  public static void install(
      NettyServerBuilder server, LocalUsers users, ServerCallExecutorSupplier executors) {
    RaftPortUserGate gate = new RaftPortUserGate(users);
    server
        .addTransportFilter(gate)
        .intercept(gate)
        .callExecutor(
            // gRPC asks in its thread pool. So no call that moves to a network thread has to wait.
            new ServerCallExecutorSupplier() {
              @Override
              public <Q, R> @Nullable Executor getExecutor(
                  ServerCall<Q, R> call, Metadata headers) {
                return awaitRefusal(call).isEmpty() ? executors.getExecutor(call, headers) : null;
              }
            });
  }

  private static Optional<LocalUsers.Refusal> awaitRefusal(ServerCall<?, ?> call) {
    return Objects.requireNonNull(call.getAttributes().get(USER)).awaitRefusal();
  }

  @Override
  public Attributes transportReady(Attributes connection) {
    var client =
        (InetSocketAddress) Objects.requireNonNull(connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
    var server =
        (InetSocketAddress) Objects.requireNonNull(connection.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR));
    return connection.toBuilder()
        .set(USER, new LocalUsers.Connection(users, LocalUsers.Port.RAFT, client, server))
        .build();
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    Optional<LocalUsers.Refusal> refusal = awaitRefusal(call);
    if (refusal.isEmpty()) {
      return next.startCall(call, headers);
    }
    users.report(refusal.get(), /* canCostRoutes= */ false);
    call.close(Status.UNAUTHENTICATED.withDescription(refusal.get().text()), new Metadata());
    return new ServerCall.Listener<>() {};
  }
}
