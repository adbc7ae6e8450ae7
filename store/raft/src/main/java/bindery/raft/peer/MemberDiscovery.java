package bindery.raft.peer;

import bindery.base.LocalUsers;
import bindery.base.Member;
import bindery.model.HostPort;
import bindery.peer.v1.HelloReply;
import bindery.peer.v1.HelloRequest;
import bindery.peer.v1.Identity;
import bindery.peer.v1.Progress;
import bindery.raft.storage.LastRaftConfiguration;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallExecutorSupplier;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;

/**
 * Learns the current members from their heartbeats, while this node waits for a checkpoint at
 * startup and its Raft server does not run yet. The members that it knows may all have been
 * replaced while it was down.
 *
 * <p>A heartbeat counts only if its sender has recorded this node's data directory, which no member
 * of another cluster has. Every call fails, so this node still counts as down.
 *
 * @param listen the address of the Raft port
 */
public record MemberDiscovery(
    Identity self, String listen, PeerSecurity security, LocalUsers localUsers) {
  private static final long CLOSE_SECONDS_MAX = 5;

  private static final ServerCallExecutorSupplier DEFAULT_EXECUTOR =
      new ServerCallExecutorSupplier() {
        @Override
        public <Q, R> @Nullable Executor getExecutor(ServerCall<Q, R> call, Metadata headers) {
          return null;
        }
      };

  /**
   * Listens on the Raft port until the result is closed.
   *
   * @param onMembers receives the list of each heartbeat, on the port's threads
   */
  public Closeable start(Consumer<List<Member>> onMembers) throws IOException {
    HostPort address = HostPort.parse(listen);
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(new InetSocketAddress(address.host(), address.port()))
            .addService(
                ServerServiceDefinition.builder(PeerMethods.SERVICE)
                    .addMethod(
                        PeerMethods.HELLO,
                        ServerCalls.asyncUnaryCall(
                            (request, reply) -> onHeartbeat(request, reply, onMembers)))
                    .build());
    if (security.tls().isEmpty()) {
      RaftPortUserGate.install(builder, localUsers, DEFAULT_EXECUTOR);
    }
    Server server;
    try {
      server = security.secure(builder).build().start();
    } catch (IOException e) {
      throw new IOException("cannot listen for Raft on " + listen + ": " + e.getMessage(), e);
    }
    return () -> stop(server);
  }

  private void onHeartbeat(
      HelloRequest request, StreamObserver<HelloReply> reply, Consumer<List<Member>> onMembers) {
    Progress theirs = request.getProgress();
    Status status = Status.UNAVAILABLE.withDescription("node " + self.getNode() + " is starting");
    if (self.getFolder().equals(theirs.getDirectoriesMap().get(self.getNode()))) {
      try {
        LogEntryProto entry =
            LogEntryProto.parseFrom(theirs.getConfiguration().getEntry().toByteArray());
        onMembers.accept(List.copyOf(LastRaftConfiguration.of(entry).all().values()));
      } catch (InvalidProtocolBufferException e) {
        status = Status.INVALID_ARGUMENT.withDescription("cannot parse the list of members");
      }
    }
    reply.onError(status.asRuntimeException());
  }

  private static void stop(Server server) {
    try {
      var unused = server.shutdownNow().awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
