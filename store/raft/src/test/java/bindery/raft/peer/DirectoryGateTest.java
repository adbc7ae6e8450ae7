package bindery.raft.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.model.Bytes;
import bindery.peer.v1.Identity;
import bindery.raft.storage.DirectoryMarker;
import bindery.raft.storage.KnownMembers;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptors;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the gate of n1, which has recorded directory 2 for n2. */
final class DirectoryGateTest {
  private static final String REFUSED = "n1 has recorded a different data directory for n2";
  private static final long TERM = 7;

  private final AtomicInteger handled = new AtomicInteger();
  private Path directory;
  private KnownMembers known;
  private DirectoryGate gate;

  @BeforeEach
  void open(@TempDir Path path) throws IOException {
    directory = path;
    known = KnownMembers.open(path);
    assertThat(known.recognize("n2", id(2))).isTrue();
    gate = new DirectoryGate(marker("n1", 1), known);
  }

  @Test
  void calls_recordedDirectory_passWithoutAHeartbeat() throws Exception {
    DirectoryGate n2 = otherGate("n2", 2);
    assertThat(vote("n2", List.of(n2.forCallsTo("n1")), "n1", List.of(gate))).isEqualTo(TERM);
    assertThat(vote("n1", List.of(gate.forCallsTo("n2")), "n2", List.of(n2))).isEqualTo(TERM);
  }

  // As after a partition, during which the member restarted without its disk.
  @Test
  void calls_otherDirectorySinceTheLastHeartbeat_areRefused() throws Exception {
    gate.onHeartbeat(identity("n2", 2));
    DirectoryGate n2 = otherGate("n2", 9);
    assertThatThrownBy(() -> vote("n2", List.of(n2.forCallsTo("n1")), "n1", List.of(gate)))
        .hasMessageContaining(REFUSED);
    assertThat(handled).hasValue(0);
    assertThatThrownBy(() -> vote("n1", List.of(gate.forCallsTo("n2")), "n2", List.of(n2)))
        .hasMessageContaining(REFUSED);
  }

  @Test
  void calls_withoutADirectoryId_areRefusedDespiteAHeartbeat() {
    String reason = "n1 has received no data directory id from n2";
    gate.onHeartbeat(identity("n2", 2));

    assertThatThrownBy(() -> vote("n2", List.of(), "n1", List.of(gate)))
        .hasMessageContaining(reason);
    assertThatThrownBy(() -> vote("n1", List.of(gate.forCallsTo("n2")), "n2", List.of()))
        .hasMessageContaining(reason);
  }

  @Test
  void refusedMembers_followTheLatestHeartbeat() {
    assertThat(gate.refusedMembers()).isEmpty();

    gate.onHeartbeat(identity("n2", 9));
    assertThat(gate.refusedMembers()).containsExactly("n2");

    gate.onHeartbeat(identity("n2", 2));
    assertThat(gate.refusedMembers()).isEmpty();
  }

  @Test
  void calls_memberWithoutARecord_pass() throws Exception {
    DirectoryGate n4 = otherGate("n4", 4);
    assertThat(vote("n4", List.of(n4.forCallsTo("n1")), "n1", List.of(gate))).isEqualTo(TERM);
    assertThat(vote("n4", List.of(), "n1", List.of(gate))).isEqualTo(TERM);
    assertThat(vote("n1", List.of(gate.forCallsTo("n4")), "n4", List.of())).isEqualTo(TERM);
  }

  @Test
  void calls_ofAnotherCluster_areRefusedInBothDirections() throws Exception {
    DirectoryGate n2 = otherGate("n2", 2);
    gate.setClusterDuid(id(1));
    n2.setClusterDuid(id(2));

    assertThatThrownBy(() -> vote("n2", List.of(n2.forCallsTo("n1")), "n1", List.of(gate)))
        .hasMessageContaining("two clusters");
    assertThat(handled).hasValue(0);
    assertThatThrownBy(() -> vote("n1", List.of(gate.forCallsTo("n2")), "n2", List.of(n2)))
        .hasMessageContaining("two clusters");
  }

  @Test
  void calls_senderWithoutData_passOnlyIfItIsKnown() throws Exception {
    DirectoryGate n2 = otherGate("n2", 2);
    DirectoryGate n4 = otherGate("n4", 4);
    gate.setClusterDuid(id(1));

    assertThatThrownBy(() -> vote("n4", List.of(n4.forCallsTo("n1")), "n1", List.of(gate)))
        .hasMessageContaining("does not know n4");
    assertThat(vote("n2", List.of(n2.forCallsTo("n1")), "n1", List.of(gate))).isEqualTo(TERM);
    assertThat(vote("n1", List.of(gate.forCallsTo("n4")), "n4", List.of(n4))).isEqualTo(TERM);
    assertThat(vote("n4", List.of(), "n1", List.of(gate))).as("as from 2.0.0").isEqualTo(TERM);
  }

  @Test
  void refusedMembers_memberRemoved_isEmpty() throws Exception {
    gate.onHeartbeat(identity("n2", 9));
    known.retain(Set.of("n1"));
    assertThat(gate.refusedMembers()).isEmpty();
  }

  @Test
  void request_forAnotherName_isRefused() {
    assertThatThrownBy(() -> vote("n4", List.of(), "n3", List.of(gate)))
        .hasMessageContaining("reached node n1 (expected n3)");
    assertThat(handled).hasValue(0);
  }

  /** Requests a vote over a real connection, and returns the term in the reply. */
  private long vote(
      String from, List<ClientInterceptor> caller, String to, List<ServerInterceptor> responder)
      throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress(loopback, 0))
            .addService(ServerInterceptors.intercept(new Voter(), responder))
            .build()
            .start();
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(new InetSocketAddress(loopback, server.getPort()))
            .usePlaintext()
            .intercept(caller)
            .build();
    try {
      RaftRpcRequestProto.Builder names =
          RaftRpcRequestProto.newBuilder()
              .setRequestorId(RaftPeerId.valueOf(from).toByteString())
              .setReplyId(RaftPeerId.valueOf(to).toByteString());
      return RaftServerProtocolServiceGrpc.newBlockingStub(channel)
          .withDeadlineAfter(60, TimeUnit.SECONDS)
          .requestVote(RequestVoteRequestProto.newBuilder().setServerRequest(names).build())
          .getTerm();
    } finally {
      channel.shutdownNow();
      server.shutdownNow();
    }
  }

  private final class Voter
      extends RaftServerProtocolServiceGrpc.RaftServerProtocolServiceImplBase {
    @Override
    public void requestVote(
        RequestVoteRequestProto request, StreamObserver<RequestVoteReplyProto> reply) {
      handled.incrementAndGet();
      reply.onNext(RequestVoteReplyProto.newBuilder().setTerm(TERM).build());
      reply.onCompleted();
    }
  }

  private DirectoryGate otherGate(String node, int directoryId) throws IOException {
    Path data = Files.createDirectory(directory.resolve(node));
    return new DirectoryGate(marker(node, directoryId), KnownMembers.open(data));
  }

  private static DirectoryMarker marker(String node, int directoryId) {
    return new DirectoryMarker(
        "north",
        node,
        DirectoryMarker.groupOf("north"),
        id(directoryId),
        DirectoryMarker.State.JOINED,
        -1);
  }

  private static Identity identity(String node, int directoryId) {
    return Identity.newBuilder()
        .setNode(node)
        .setFolder(ByteString.copyFrom(id(directoryId).toArray()))
        .build();
  }

  private static Bytes id(int value) {
    return Bytes.of(new byte[] {(byte) value});
  }
}
