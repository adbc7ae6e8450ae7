package bindery.raft.peer;

import bindery.peer.v1.Checkpoint;
import bindery.peer.v1.Chunk;
import bindery.peer.v1.FetchChunk;
import bindery.peer.v1.HelloReply;
import bindery.peer.v1.HelloRequest;
import bindery.peer.v1.InviteReply;
import bindery.peer.v1.InviteRequest;
import bindery.peer.v1.LastQueriesReply;
import bindery.peer.v1.LastQueriesRequest;
import bindery.peer.v1.OpenCheckpoint;
import bindery.peer.v1.ProposeReply;
import bindery.peer.v1.ProposeRequest;
import bindery.peer.v1.ReadIndexReply;
import bindery.peer.v1.ReadIndexRequest;
import bindery.peer.v1.ReconfigureReply;
import bindery.peer.v1.ReconfigureRequest;
import bindery.peer.v1.ReleaseCheckpoint;
import bindery.peer.v1.Released;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.apache.ratis.thirdparty.io.grpc.Drainable;
import org.apache.ratis.thirdparty.io.grpc.KnownLength;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor.MethodType;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Defines the gRPC method descriptors of {@code peer.proto} for Ratis's shaded gRPC. The peer
 * service shares the Raft port, so members need only one address.
 */
public final class PeerMethods {
  public static final String SERVICE = "bindery.peer.v1.Peer";

  private static final int SMALL_MESSAGE_BYTES = 4 << 10;

  public static final MethodDescriptor<HelloRequest, HelloReply> HELLO =
      method("Hello", MethodType.UNARY, HelloRequest.parser(), HelloReply.parser());
  public static final MethodDescriptor<ProposeRequest, ProposeReply> PROPOSE =
      method("Propose", MethodType.BIDI_STREAMING, ProposeRequest.parser(), ProposeReply.parser());
  public static final MethodDescriptor<ReadIndexRequest, ReadIndexReply> READ_INDEX_STREAM =
      method(
          "ReadIndexStream",
          MethodType.BIDI_STREAMING,
          ReadIndexRequest.parser(),
          ReadIndexReply.parser());
  public static final MethodDescriptor<OpenCheckpoint, Checkpoint> OPEN_CHECKPOINT =
      method("OpenCheckpoint", MethodType.UNARY, OpenCheckpoint.parser(), Checkpoint.parser());
  public static final MethodDescriptor<FetchChunk, Chunk> FETCH_CHUNK =
      method("FetchChunk", MethodType.UNARY, FetchChunk.parser(), Chunk.parser());
  public static final MethodDescriptor<ReleaseCheckpoint, Released> RELEASE_CHECKPOINT =
      method("ReleaseCheckpoint", MethodType.UNARY, ReleaseCheckpoint.parser(), Released.parser());
  public static final MethodDescriptor<InviteRequest, InviteReply> INVITE =
      method("Invite", MethodType.UNARY, InviteRequest.parser(), InviteReply.parser());
  public static final MethodDescriptor<ReconfigureRequest, ReconfigureReply> RECONFIGURE =
      method(
          "Reconfigure", MethodType.UNARY, ReconfigureRequest.parser(), ReconfigureReply.parser());

  public static final MethodDescriptor<LastQueriesRequest, LastQueriesReply> LAST_QUERIES =
      method(
          "LastQueries", MethodType.UNARY, LastQueriesRequest.parser(), LastQueriesReply.parser());

  private PeerMethods() {}

  private static <Q extends MessageLite, R extends MessageLite> MethodDescriptor<Q, R> method(
      String name, MethodType type, Parser<Q> requests, Parser<R> replies) {
    return MethodDescriptor.<Q, R>newBuilder()
        .setType(type)
        .setFullMethodName(MethodDescriptor.generateFullMethodName(SERVICE, name))
        .setRequestMarshaller(new ProtoMarshaller<>(requests))
        .setResponseMarshaller(new ProtoMarshaller<>(replies))
        .build();
  }

  /** Lets gRPC take the bytes directly. It would otherwise copy them through a buffer of 8 KiB. */
  private static final class EncodedMessage extends ByteArrayInputStream implements Drainable {
    EncodedMessage(byte[] bytes) {
      super(bytes);
    }

    @Override
    public int drainTo(OutputStream target) throws IOException {
      return (int) transferTo(target);
    }
  }

  private record ProtoMarshaller<T extends MessageLite>(Parser<T> parser)
      implements MethodDescriptor.Marshaller<T> {
    @Override
    public InputStream stream(T value) {
      return new EncodedMessage(value.toByteArray());
    }

    @Override
    public T parse(InputStream stream) {
      try {
        // Parsing from the stream would allocate a buffer of 4 KiB for each message.
        return stream instanceof KnownLength && stream.available() <= SMALL_MESSAGE_BYTES
            ? parser.parseFrom(stream.readNBytes(stream.available()))
            : parser.parseFrom(stream);
      } catch (IOException e) {
        throw Status.INVALID_ARGUMENT
            .withDescription("cannot parse the peer message: " + e.getMessage())
            .withCause(e)
            .asRuntimeException();
      }
    }
  }
}
