package bindery.raft.ratis;

import static bindery.raft.ratis.RatisInternals.APPENDER_STREAMS;
import static bindery.raft.ratis.RatisInternals.CLIENT_EVENT_LOOP;
import static bindery.raft.ratis.RatisInternals.ENTRY_STREAM;
import static bindery.raft.ratis.RatisInternals.HEARTBEAT_CHANNEL;
import static bindery.raft.ratis.RatisInternals.MAIN_CHANNEL;

import java.io.IOException;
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
  /** Holds the two channels to a member. The main one carries log entries and votes. */
  record Channels(ManagedChannel main, ManagedChannel heartbeats) {
    boolean isConnected() {
      ConnectivityState state = heartbeats.getState(false);
      // Only a leader uses the heartbeat channel, so check the main channel if that one is idle.
      return (state == ConnectivityState.IDLE ? main.getState(false) : state)
          == ConnectivityState.READY;
    }

    /** Makes the next calls connect again. Running calls continue. */
    void dropConnections() {
      main.enterIdle();
      heartbeats.enterIdle();
    }

    void abort() {
      main.shutdownNow();
      heartbeats.shutdownNow();
    }
  }

  private RatisTransport() {}

  /** Returns the event loop of the outgoing connections. */
  static EventLoopGroup clientEventLoop(RaftServer server) {
    return (EventLoopGroup) CLIENT_EVENT_LOOP.read(server.getServerRpc());
  }

  /** Returns the channels to a member, or empty if they are being closed. */
  static Optional<Channels> channels(RaftServer server, RaftPeer member) {
    PeerProxyMap<?> clients = ((GrpcServicesImpl) server.getServerRpc()).getProxies();
    try {
      return Optional.of(channelsOf(clients.computeIfAbsent(member).get()));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Returns the channels of Ratis's client for one member. */
  static Channels channelsOf(Object client) {
    return new Channels(
        (ManagedChannel) MAIN_CHANNEL.read(client),
        (ManagedChannel) HEARTBEAT_CHANNEL.read(client));
  }

  /** Returns the stream for log entries, or null if the appender's next request opens a new one. */
  static @Nullable CallStreamObserver<?> entryStream(GrpcLogAppender appender) {
    Object streams = APPENDER_STREAMS.readNullable(appender);
    return streams == null ? null : (CallStreamObserver<?>) ENTRY_STREAM.readNullable(streams);
  }
}
