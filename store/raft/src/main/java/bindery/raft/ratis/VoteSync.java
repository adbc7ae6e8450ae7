package bindery.raft.ratis;

import bindery.raft.storage.SegmentDirectorySync.DirectorySyncer;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Fsyncs the log directory before this node grants a vote, and before it asks for votes, which
 * implies its own. Ratis saves a vote by renaming a file, and does not fsync the directory. After a
 * power cut, the node could vote again in the same term.
 *
 * <p>If the fsync fails, the call fails. A pre-vote is not saved, and needs no fsync. Thread-safe.
 */
final class VoteSync implements ServerInterceptor, ClientInterceptor {
  private static final String METHOD =
      RaftServerProtocolServiceGrpc.getRequestVoteMethod().getFullMethodName();

  private final Path directory;
  private final DirectorySyncer syncer;

  VoteSync(Path directory, DirectorySyncer syncer) {
    this.directory = directory;
    this.syncer = syncer;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    if (!call.getMethodDescriptor().getFullMethodName().equals(METHOD)) {
      return next.startCall(call, headers);
    }
    IncomingCall<Q, R> incoming = new IncomingCall<>(call);
    return new SimpleForwardingServerCallListener<>(next.startCall(incoming, headers)) {
      @Override
      public void onMessage(Q message) {
        incoming.isVote = isVoteRequest(message);
        super.onMessage(message);
      }
    };
  }

  private final class IncomingCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
    // Ratis replies within a callback, and gRPC serializes those.
    private boolean isVote;
    private Status syncStatus = Status.OK;

    IncomingCall(ServerCall<Q, R> call) {
      super(call);
    }

    @Override
    public void sendMessage(R message) {
      if (isVote
          && message instanceof RequestVoteReplyProto reply
          && reply.getServerReply().getSuccess()) {
        syncStatus = sync();
      }
      if (syncStatus.isOk()) {
        super.sendMessage(message);
      }
    }

    @Override
    public void close(Status status, Metadata trailers) {
      super.close(syncStatus.isOk() ? status : syncStatus, trailers);
    }
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    ClientCall<Q, R> call = next.newCall(method, options);
    if (!method.getFullMethodName().equals(METHOD)) {
      return call;
    }
    return new SimpleForwardingClientCall<>(call) {
      @Override
      public void sendMessage(Q message) {
        Status syncStatus = isVoteRequest(message) ? sync() : Status.OK;
        if (!syncStatus.isOk()) {
          throw syncStatus.asRuntimeException(); // the stub cancels the call
        }
        super.sendMessage(message);
      }
    };
  }

  private static boolean isVoteRequest(Object message) {
    return message instanceof RequestVoteRequestProto request && !request.getPreVote();
  }

  private Status sync() {
    try {
      syncer.sync(directory);
      return Status.OK;
    } catch (IOException e) {
      return Status.INTERNAL
          .withDescription("cannot fsync the Raft vote in " + directory + ": " + e)
          .withCause(e);
    }
  }
}
