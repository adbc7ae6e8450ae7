package bindery.raft.ratis;

import static org.awaitility.Awaitility.await;

import bindery.raft.TestCluster;
import bindery.raft.storage.SegmentDirectorySync.DirectorySyncer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.util.TimeDuration;

/**
 * Runs one Ratis server behind {@link AppendGate} and {@link VoteSync}. The test plays the members
 * n1 and n3, which never answer a vote request. The log begins with their configuration, as entry 0
 * of term 1.
 */
final class LoneFollower implements AutoCloseable {
  static final String NAME = "lone";
  static final TermIndex FIRST_ENTRY = TermIndex.valueOf(1, 0);
  private static final Duration NEVER = Duration.ofHours(1);
  private static final String HOST = InetAddress.getLoopbackAddress().getHostAddress();

  /** The vote requests that the server has sent. */
  final Queue<RequestVoteRequestProto> voteRequests = new ConcurrentLinkedQueue<>();

  final RaftServer.Division division;
  final RaftLog log;
  final AppendGate gate;

  // The log writer waits for these before an fsync, and at the end of a truncation.
  volatile CompletableFuture<Void> mayFlush = CompletableFuture.completedFuture(null);
  volatile CompletableFuture<Void> mayTruncate = CompletableFuture.completedFuture(null);
  volatile DirectorySyncer voteSyncer = directory -> {};

  private final RaftGroupId group = RaftGroupId.randomId();
  private final AtomicLong calls = new AtomicLong();
  private final Server otherMembers;
  private final RaftServer server;
  private final ManagedChannel channel;

  LoneFollower(Path directory) throws IOException {
    this(directory, NEVER);
  }

  /** Starts a server whose election timeout is at least {@code timeout}, and hardly longer. */
  LoneFollower(Path directory, Duration timeout) throws IOException {
    otherMembers =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new SilentMember())
            .build()
            .start();
    gate = new AppendGate(group);
    LaggingVoter voter = new LaggingVoter();
    VoteSync votes = new VoteSync(directory, path -> voteSyncer.sync(path));
    Parameters parameters = new Parameters();
    GrpcConfigKeys.Server.setServicesCustomizer(
        parameters, (port, types) -> port.intercept(voter).intercept(gate).intercept(votes));
    server =
        RaftServer.newBuilder()
            .setServerId(RaftPeerId.valueOf(NAME))
            .setGroup(RaftGroup.valueOf(group, peers(NAME, "n1", "n3")))
            .setStateMachine(new PausingStateMachine())
            .setProperties(settings(directory, timeout))
            .setParameters(parameters)
            .build();
    gate.attach(server);
    server.start();
    division = server.getDivision(group);
    voter.attach(division);
    log = division.getRaftLog();
    channel = connect(server.getServerRpc().getInetSocketAddress().getPort());
    awaitReply(append("n1", 1, TermIndex.INITIAL_VALUE, members(1, 0, NAME, "n1", "n3")));
  }

  private static RaftProperties settings(Path directory, Duration timeout) {
    RaftProperties settings = new RaftProperties();
    RaftServerConfigKeys.setStorageDir(settings, List.of(directory.toFile()));
    GrpcConfigKeys.Server.setHost(settings, HOST);
    GrpcConfigKeys.setUseEpoll(settings, false);
    GrpcConfigKeys.Client.setWorkerGroupSize(settings, 1);
    RaftServerConfigKeys.Rpc.setTimeoutMin(settings, toRatis(timeout));
    RaftServerConfigKeys.Rpc.setTimeoutMax(settings, toRatis(timeout.plusMillis(1)));
    RaftServerConfigKeys.Rpc.setRequestTimeout(settings, toRatis(NEVER));
    RaftServerConfigKeys.Log.setLogMetadataEnabled(settings, false);
    RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(settings, false);
    RaftServerConfigKeys.Log.Appender.setInstallSnapshotEnabled(settings, false);
    return settings;
  }

  private static TimeDuration toRatis(Duration duration) {
    return TimeDuration.valueOf(duration.toMillis(), TimeUnit.MILLISECONDS);
  }

  private static ManagedChannel connect(int port) {
    return NettyChannelBuilder.forAddress(HOST, port)
        .usePlaintext()
        .proxyDetector(address -> null)
        .build();
  }

  /** Opens a channel to the other members. The caller shuts it down. */
  ManagedChannel connectToOtherMembers() {
    return connect(otherMembers.getPort());
  }

  private final class SilentMember
      extends RaftServerProtocolServiceGrpc.RaftServerProtocolServiceImplBase {
    @Override
    public void requestVote(
        RequestVoteRequestProto request, StreamObserver<RequestVoteReplyProto> reply) {
      voteRequests.add(request);
    }
  }

  private final class PausingStateMachine extends BaseStateMachine {
    @Override
    public CompletableFuture<Void> flush(long index) {
      return mayFlush;
    }

    @Override
    public CompletableFuture<Void> truncate(long index) {
      return mayTruncate;
    }
  }

  private List<RaftPeer> peers(String... names) {
    String address = HOST + ":" + otherMembers.getPort();
    return Arrays.stream(names)
        .map(name -> RaftPeer.newBuilder().setId(name).setAddress(address).build())
        .toList();
  }

  LogEntryProto members(long term, long index, String... names) {
    RaftConfigurationProto.Builder configuration = RaftConfigurationProto.newBuilder();
    peers(names).forEach(peer -> configuration.addPeers(peer.getRaftPeerProto()));
    return LogEntryProto.newBuilder()
        .setTerm(term)
        .setIndex(index)
        .setConfigurationEntry(configuration)
        .build();
  }

  static LogEntryProto command(long term, long index) {
    return LogEntryProto.newBuilder()
        .setTerm(term)
        .setIndex(index)
        .setStateMachineLogEntry(
            StateMachineLogEntryProto.newBuilder()
                .setClientId(ClientId.randomId().toByteString())
                .setLogData(ByteString.copyFromUtf8("command")))
        .build();
  }

  List<String> voters() {
    return division.getRaftConf().getCurrentPeers().stream()
        .map(peer -> peer.getId().toString())
        .toList();
  }

  private RaftRpcRequestProto header(String sender) {
    return RaftRpcRequestProto.newBuilder()
        .setRequestorId(ByteString.copyFromUtf8(sender))
        .setReplyId(ByteString.copyFromUtf8(NAME))
        .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(group.toByteString()))
        .setCallId(calls.incrementAndGet())
        .build();
  }

  /** A leader's stream of appends. None of them commits an entry. */
  final class AppendStream implements StreamObserver<AppendEntriesReplyProto> {
    private final String leader;
    private final long term;
    private final Map<Long, CompletableFuture<AppendEntriesReplyProto>> replies =
        new ConcurrentHashMap<>();
    private final StreamObserver<AppendEntriesRequestProto> requests;

    private AppendStream(String leader, long term) {
      this.leader = leader;
      this.term = term;
      requests = RaftServerProtocolServiceGrpc.newStub(channel).appendEntries(this);
    }

    CompletableFuture<AppendEntriesReplyProto> send(TermIndex previous, LogEntryProto... entries) {
      AppendEntriesRequestProto.Builder request =
          AppendEntriesRequestProto.newBuilder()
              .setServerRequest(header(leader))
              .setLeaderTerm(term)
              .setLeaderCommit(RaftLog.INVALID_LOG_INDEX)
              .addAllEntries(List.of(entries));
      if (previous.getIndex() >= 0) {
        request.setPreviousLog(previous.toProto());
      }
      CompletableFuture<AppendEntriesReplyProto> reply = new CompletableFuture<>();
      replies.put(request.getServerRequest().getCallId(), reply);
      requests.onNext(request.build());
      return reply;
    }

    void cancel() {
      requests.onError(new IOException("the leader gives up the stream"));
    }

    void halfClose() {
      requests.onCompleted();
    }

    @Override
    public void onNext(AppendEntriesReplyProto reply) {
      replies
          .getOrDefault(reply.getServerReply().getCallId(), new CompletableFuture<>())
          .complete(reply);
    }

    @Override
    public void onError(Throwable failure) {
      replies.values().forEach(reply -> reply.completeExceptionally(failure));
    }

    @Override
    public void onCompleted() {
      onError(new IOException("the follower has closed the stream"));
    }
  }

  AppendStream openStream(String leader, long term) {
    return new AppendStream(leader, term);
  }

  /** Sends entries, or a heartbeat if there are none, on a new stream. */
  CompletableFuture<AppendEntriesReplyProto> append(
      String leader, long term, TermIndex previous, LogEntryProto... entries) {
    return openStream(leader, term).send(previous, entries);
  }

  RequestVoteRequestProto voteRequest(long term, TermIndex lastEntry, boolean isPreVote) {
    return RequestVoteRequestProto.newBuilder()
        .setServerRequest(header("n3"))
        .setCandidateTerm(term)
        .setCandidateLastEntry(lastEntry.toProto())
        .setPreVote(isPreVote)
        .build();
  }

  /** Asks for a vote for n3, and returns whether it is granted. */
  CompletableFuture<Boolean> vote(long term, TermIndex lastEntry, boolean isPreVote) {
    CompletableFuture<RequestVoteReplyProto> reply = new CompletableFuture<>();
    RaftServerProtocolServiceGrpc.newStub(channel)
        .requestVote(voteRequest(term, lastEntry, isPreVote), completing(reply));
    return reply.thenApply(vote -> vote.getServerReply().getSuccess());
  }

  /** Makes the server a candidate of term 2, as in a leadership transfer from n1. */
  CompletableFuture<StartLeaderElectionReplyProto> startElection() {
    CompletableFuture<StartLeaderElectionReplyProto> reply = new CompletableFuture<>();
    RaftServerProtocolServiceGrpc.newStub(channel)
        .startLeaderElection(
            StartLeaderElectionRequestProto.newBuilder()
                .setServerRequest(header("n1"))
                .setLeaderLastEntry(FIRST_ENTRY.toProto())
                .build(),
            completing(reply));
    return reply;
  }

  CompletableFuture<InstallSnapshotReplyProto> notifyOfSnapshot(
      String leader, long term, LogEntryProto configuration) {
    CompletableFuture<InstallSnapshotReplyProto> reply = new CompletableFuture<>();
    RaftServerProtocolServiceGrpc.newStub(channel)
        .installSnapshot(completing(reply))
        .onNext(
            InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(header(leader))
                .setLeaderTerm(term)
                .setLastRaftConfigurationLogEntryProto(configuration)
                .setNotification(
                    InstallSnapshotRequestProto.NotificationProto.newBuilder()
                        .setFirstAvailableTermIndex(TermIndex.valueOf(term, 100).toProto()))
                .build());
    return reply;
  }

  static <T> StreamObserver<T> completing(CompletableFuture<T> result) {
    return new StreamObserver<>() {
      @Override
      public void onNext(T value) {
        result.complete(value);
      }

      @Override
      public void onError(Throwable failure) {
        result.completeExceptionally(failure);
      }

      @Override
      public void onCompleted() {}
    };
  }

  static <T> T awaitReply(CompletableFuture<T> reply) {
    return reply.orTimeout(TestCluster.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).join();
  }

  /** Fails if the reply arrives within the time that an unhindered one would need. */
  static void assertHeld(CompletableFuture<?> reply) {
    await()
        .during(Duration.ofMillis(300))
        .atMost(TestCluster.TIMEOUT)
        .failFast("the reply was not held", reply::isDone)
        .until(() -> !reply.isDone());
  }

  @Override
  public void close() throws IOException {
    mayTruncate.complete(null);
    mayFlush.complete(null);
    channel.shutdownNow();
    otherMembers.shutdownNow();
    RatisShutdown.close(server, group);
  }
}
