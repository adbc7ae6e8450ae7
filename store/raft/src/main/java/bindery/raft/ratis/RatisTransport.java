package bindery.raft.ratis;

import static bindery.raft.ratis.RatisInternals.field;
import static bindery.raft.ratis.RatisInternals.read;
import static bindery.raft.ratis.RatisInternals.type;

import java.io.IOException;
import java.lang.reflect.Field;
import java.util.Objects;
import java.util.Optional;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.ConnectivityState;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.stub.CallStreamObserver;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.util.PeerProxyMap;
import org.jspecify.annotations.Nullable;

/** Reads the private fields of Ratis 3.3.0's gRPC transport, for which Ratis has no API. */
final class RatisTransport {
  private static final Field EVENT_LOOP =
      field(type("grpc.server.GrpcServicesImpl"), "clientWorkers");
  private static final Field MAIN_CHANNEL =
      field(type("grpc.server.GrpcServerProtocolClient"), "channel");
  private static final Field HEARTBEAT_CHANNEL =
      field(type("grpc.server.GrpcServerProtocolClient"), "hbChannel");
  private static final Field STREAMS =
      field(type("grpc.server.GrpcLogAppender"), "appendLogRequestObserver");
  private static final Field ENTRY_STREAM =
      field(type("grpc.server.GrpcLogAppender$StreamObservers"), "appendLog");

  /** Holds the two channels to a member. The main one carries log entries and votes. */
  record Channels(ManagedChannel main, ManagedChannel heartbeats) {
    boolean isConnected() {
      ConnectivityState state = heartbeats.getState(false);
      // Only a leader uses the heartbeat channel.
      return (state == ConnectivityState.IDLE ? main.getState(false) : state)
          == ConnectivityState.READY;
    }

    void abort() {
      main.shutdownNow();
      heartbeats.shutdownNow();
    }
  }

  private RatisTransport() {}

  /** Returns the event loop of the outgoing connections. */
  static EventLoopGroup clientEventLoop(RaftServer server) {
    return (EventLoopGroup) Objects.requireNonNull(read(EVENT_LOOP, server.getServerRpc()));
  }

  /** Returns the channels to a member, or empty if they are being closed. */
  static Optional<Channels> channels(RaftServer server, RaftPeer member) {
    PeerProxyMap<?> clients = ((GrpcServicesImpl) server.getServerRpc()).getProxies();
    try {
      Object client = clients.computeIfAbsent(member).get();
      return Optional.of(
          new Channels(
              (ManagedChannel) Objects.requireNonNull(read(MAIN_CHANNEL, client)),
              (ManagedChannel) Objects.requireNonNull(read(HEARTBEAT_CHANNEL, client))));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Returns the stream for log entries, or null if the appender's next request opens a new one. */
  static @Nullable CallStreamObserver<?> entryStream(GrpcLogAppender appender) {
    Object streams = read(STREAMS, appender);
    return streams == null ? null : (CallStreamObserver<?>) read(ENTRY_STREAM, streams);
  }
}
