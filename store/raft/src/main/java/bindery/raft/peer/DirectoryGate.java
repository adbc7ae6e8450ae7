package bindery.raft.peer;

import bindery.model.Bytes;
import bindery.peer.v1.Identity;
import bindery.raft.storage.DirectoryMarker;
import bindery.raft.storage.KnownMembers;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Refuses the requests and replies of a member that runs with another data directory than the
 * recorded one, or with the data of another cluster.
 *
 * <p>An operator can rebuild a cluster under the same names while an old member is down. Ratis
 * cannot distinguish the two clusters when that member returns. So each call and each reply on the
 * Raft port has a header with the id of its sender's directory. Replies matter too: Ratis takes a
 * later term from them, and they carry checkpoints.
 *
 * <p>A member without a recorded id may have joined while this node was down. It is refused only by
 * a further header, which has the DUID of the sender's cluster, and is empty while the sender has
 * no data. A restore keeps the DUID, so the directories are still needed. Version 2.0.0 does not
 * send that header. Thread-safe, and never blocks.
 */
public final class DirectoryGate implements ServerInterceptor {
  private static final Metadata.Key<byte[]> NODE =
      Metadata.Key.of("bindery-node-bin", Metadata.BINARY_BYTE_MARSHALLER);
  private static final Metadata.Key<byte[]> DIRECTORY_ID =
      Metadata.Key.of("bindery-directory-bin", Metadata.BINARY_BYTE_MARSHALLER);
  private static final Metadata.Key<byte[]> CLUSTER_DUID =
      Metadata.Key.of("bindery-cluster-bin", Metadata.BINARY_BYTE_MARSHALLER);

  private final String node;
  private final byte[] encodedNode;
  private final byte[] directoryId;
  private final KnownMembers knownMembers;
  private final Map<String, Bytes> heartbeatIds = new ConcurrentHashMap<>();
  private volatile Bytes clusterDuid = Bytes.EMPTY;

  public DirectoryGate(DirectoryMarker own, KnownMembers knownMembers) {
    node = own.node();
    encodedNode = node.getBytes(StandardCharsets.UTF_8);
    directoryId = own.directoryId().toArray();
    this.knownMembers = knownMembers;
  }

  /** Returns the id of each other member's directory, by name. */
  public Map<String, Bytes> recordedDirectories() {
    return knownMembers.all();
  }

  /** Returns the DUID of this node's cluster; empty while the node has no data. */
  public Bytes clusterDuid() {
    return clusterDuid;
  }

  public void setClusterDuid(Bytes duid) {
    clusterDuid = duid;
  }

  /** Returns whether both this node and the sender of a DUID have data, of different clusters. */
  boolean isOtherCluster(byte @Nullable [] duid) {
    Bytes own = clusterDuid;
    return duid != null && duid.length > 0 && !own.isEmpty() && !own.equals(Bytes.of(duid));
  }

  /** Notes the directory in a heartbeat, or in the reply to one, from a node of this cluster. */
  void onHeartbeat(Identity sender) {
    if (knownMembers.directoryId(sender.getNode()).isPresent()) {
      heartbeatIds.put(sender.getNode(), Bytes.of(sender.getFolder().toByteArray()));
    }
  }

  /** Returns the members whose latest heartbeat came from another directory, sorted by name. */
  public List<String> refusedMembers() {
    return heartbeatIds.entrySet().stream()
        .filter(entry -> refusalOf(entry.getKey(), entry.getValue().toArray()).isPresent())
        .map(Map.Entry::getKey)
        .sorted()
        .toList();
  }

  private Optional<Status> refusalOf(String member, byte @Nullable [] id) {
    Optional<Bytes> recorded = knownMembers.directoryId(member);
    if (recorded.isEmpty() || recorded.equals(Optional.ofNullable(id).map(Bytes::of))) {
      return Optional.empty();
    }
    return refusal(
        id == null
            ? "member %s has received no data directory id from %s".formatted(node, member)
            : "member %s has recorded a different data directory for %s".formatted(node, member));
  }

  private Optional<Status> refusalOf(String member, Metadata headers) {
    Optional<Status> ofDirectory = refusalOf(member, headers.get(DIRECTORY_ID));
    return ofDirectory.isEmpty() && isOtherCluster(headers.get(CLUSTER_DUID))
        ? refusal(
            "the data directory of %s and that of %s belong to two clusters with one name"
                .formatted(node, member))
        : ofDirectory;
  }

  private static Optional<Status> refusal(String reason) {
    return Optional.of(Status.UNAVAILABLE.withDescription(reason));
  }

  private Metadata ownHeaders() {
    Metadata headers = new Metadata();
    headers.put(NODE, encodedNode);
    headers.put(DIRECTORY_ID, directoryId);
    headers.put(CLUSTER_DUID, clusterDuid.toArray());
    return headers;
  }

  // A heartbeat must always pass, because a node learns from the reply that it is refused.
  private static boolean isHeartbeat(MethodDescriptor<?, ?> method) {
    return method.getFullMethodName().equals(PeerMethods.HELLO.getFullMethodName());
  }

  /** Returns the interceptor for this node's calls to a member. */
  public ClientInterceptor forCallsTo(String member) {
    return new ClientInterceptor() {
      @Override
      public <Q, R> ClientCall<Q, R> interceptCall(
          MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        ClientCall<Q, R> call = next.newCall(method, options);
        return isHeartbeat(method)
            ? call
            : new ReplyFilter<>(call, ownHeaders(), reply -> refusalOf(member, reply));
      }
    };
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    if (isHeartbeat(call.getMethodDescriptor())) {
      return next.startCall(call, headers);
    }
    ServerCall<Q, R> withOwnHeaders =
        new SimpleForwardingServerCall<>(call) {
          @Override
          public void sendHeaders(Metadata replyHeaders) {
            replyHeaders.merge(ownHeaders());
            super.sendHeaders(replyHeaders);
          }
        };
    Optional<String> sender = senderOf(headers);
    return new RequestFilter<>(
        call,
        next.startCall(withOwnHeaders, headers),
        request ->
            RequestFilter.raftHeaderOf(request)
                .map(raft -> refusalOfRaftRequest(raft, headers))
                .orElseGet(() -> sender.flatMap(member -> refusalOf(member, headers))));
  }

  /** Returns the name that the caller gives in its headers, if any. */
  static Optional<String> senderOf(Metadata headers) {
    return Optional.ofNullable(headers.get(NODE))
        .map(name -> new String(name, StandardCharsets.UTF_8));
  }

  private Optional<Status> refusalOfRaftRequest(RaftRpcRequestProto request, Metadata headers) {
    // Ratis ignores the recipient's name. A restored node at an old member's address would follow
    // the old cluster's leader, for which it has no recorded id.
    String recipient = request.getReplyId().toStringUtf8();
    if (!recipient.equals(node)) {
      return refusal("the Raft request reached node %s (expected %s)".formatted(node, recipient));
    }
    // The first leader of another cluster has no DUID yet. A member that has joined this one has.
    String sender = request.getRequestorId().toStringUtf8();
    byte[] duid = headers.get(CLUSTER_DUID);
    if (duid != null
        && duid.length == 0
        && !clusterDuid.isEmpty()
        && knownMembers.directoryId(sender).isEmpty()) {
      return refusal("%s has a cluster's data, and does not know %s".formatted(node, sender));
    }
    return refusalOf(sender, headers);
  }
}
