package bindery.raft.peer;

import bindery.model.Bytes;
import bindery.peer.v1.HelloReply.Verdict;
import bindery.peer.v1.Identity;
import bindery.peer.v1.InviteRequest;
import bindery.peer.v1.Progress;
import bindery.raft.storage.DataDirectory;
import bindery.raft.storage.DirectoryMarker;
import bindery.raft.storage.KnownMembers;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Blocks Raft traffic until a majority recognizes this node's data directory, so that a member that
 * lost its disk cannot vote again under the same name.
 *
 * <p>A voter that forgets its votes and acknowledgments can lose a committed entry, and Ratis
 * treats an empty directory as a first start. So each data directory has a random id, sent with
 * every peer heartbeat. Each member durably records the first id that it sees for a name, and
 * rejects any other. {@link DirectoryGate} applies that record to all other calls.
 *
 * <p>A node with a new directory answers only heartbeats until a majority, itself included, has
 * accepted it. A majority suffices so that a first start works with a member down; that member can
 * start later. The port opens without waiting for replies, so nodes can start in any order. A
 * joining node is blocked until the leader invites it: nobody can have voted under its name.
 *
 * <p>Ratis has a similar rule: the vote of a member with an empty log elects nobody. A cluster that
 * loses its leader before every member has the first entry (a second or two after bootstrap) waits
 * for that leader to return.
 *
 * <p>Members pass their records on in heartbeats, so one that has missed a join knows the directory
 * too. Limits: a replaced directory is admitted if no reachable member has heard of the original.
 * Members forget an id when they see its node leave the Raft configuration. One that was down then
 * keeps rejecting the name, so a new machine should get a new name.
 */
public final class MemberAdmission implements ServerInterceptor {
  private static final Logger LOG = LoggerFactory.getLogger(MemberAdmission.class);
  // The services that members call. Ratis also offers client and admin services on this port, which
  // would bypass the checks of membership changes.
  private static final Set<String> SERVICES =
      Set.of(PeerMethods.SERVICE, RaftServerProtocolServiceGrpc.SERVICE_NAME);
  // The methods that are allowed before admission.
  private static final Set<String> ALLOWED_BEFORE_ADMISSION =
      Set.of(PeerMethods.HELLO.getFullMethodName(), PeerMethods.INVITE.getFullMethodName());

  private final DataDirectory directory;
  private final KnownMembers knownMembers;
  private final DirectoryGate gate;
  private final Predicate<String> isMember;

  @GuardedBy("this") private final Set<String> acceptedBy = new HashSet<>();

  private final Set<String> joiningNames = ConcurrentHashMap.newKeySet();
  private final Map<String, Bytes> rejectedIds = new ConcurrentHashMap<>();
  private volatile boolean admitted;

  public MemberAdmission(
      DataDirectory directory,
      KnownMembers knownMembers,
      DirectoryGate gate,
      Predicate<String> isMember) {
    this.directory = directory;
    this.knownMembers = knownMembers;
    this.isMember = isMember;
    this.gate = gate;
    admitted = directory.marker().state() != DirectoryMarker.State.NEW;
  }

  public DirectoryGate gate() {
    return gate;
  }

  public Identity identity() {
    DirectoryMarker marker = directory.marker();
    return Identity.newBuilder()
        .setCluster(marker.cluster())
        .setNode(marker.node())
        .setFolder(ByteString.copyFrom(marker.directoryId().toArray()))
        .build();
  }

  /** Returns a member's identity with its recorded directory id, if there is one. */
  private Optional<Identity> recordedIdentity(String member) {
    return knownMembers
        .directoryId(member)
        .map(
            id ->
                identity().toBuilder()
                    .setNode(member)
                    .setFolder(ByteString.copyFrom(id.toArray()))
                    .build());
  }

  /** Checks another node's identity, and records its directory id on first contact. */
  public Verdict verify(Identity other) throws IOException {
    if (!other.getCluster().equals(directory.marker().cluster())) {
      return Verdict.OTHER_CLUSTER;
    }
    Verdict verdict = verifyMember(other);
    // Do this even if the sender is not a known member. This node's member list may be outdated,
    // and the sender may be the leader.
    gate.onHeartbeat(other);
    return verdict;
  }

  /** Checks the sender of a heartbeat or of its reply, which also shows the DUID of its cluster. */
  public Verdict verify(Identity other, Progress theirs) throws IOException {
    // Another directory is the more useful finding: usually a disk was not mounted.
    return gate.isOtherCluster(theirs.getClusterDuid().toByteArray()) && !hasOtherDirectory(other)
        ? Verdict.OTHER_CLUSTER
        : verify(other);
  }

  private boolean hasOtherDirectory(Identity other) {
    Bytes id = Bytes.of(other.getFolder().toByteArray());
    return !knownMembers.directoryId(other.getNode()).orElse(id).equals(id);
  }

  /**
   * Returns the verdict that a node would get if it named this cluster, and records nothing.
   * Unspecified for a node that names a cluster.
   */
  public Verdict dryRun(Identity other) {
    if (!other.getCluster().isEmpty()) {
      return Verdict.VERDICT_UNSPECIFIED;
    }
    if (!isMemberOrJoining(other.getNode())) {
      return Verdict.NOT_A_MEMBER;
    }
    return hasOtherDirectory(other) ? Verdict.OTHER_FOLDER : Verdict.WELCOME;
  }

  private Verdict verifyMember(Identity other) throws IOException {
    String name = other.getNode();
    if (!isMemberOrJoining(name)) {
      return Verdict.NOT_A_MEMBER;
    }
    Bytes directoryId = Bytes.of(other.getFolder().toByteArray());
    if (knownMembers.recognize(name, directoryId)) {
      return Verdict.WELCOME;
    }
    if (!directoryId.equals(rejectedIds.put(name, directoryId))) {
      LOG.error(
          "event=member-folder-unknown refused member {}: its data directory is not the one"
              + " recorded for that name, so this node ignores it and any cluster that it has"
              + " founded; stop that member, mount its disk or correct its option data, and start it"
              + " again; if its data is lost, replace it (bindery member replace), or run bindery"
              + " recover on this node if a majority has lost its data",
          name);
    }
    return Verdict.OTHER_FOLDER;
  }

  /** Records the directories that another member knows, for the members that have none here. */
  void learnDirectories(Map<String, ByteString> recorded) throws IOException {
    for (Map.Entry<String, ByteString> each : recorded.entrySet()) {
      String name = each.getKey();
      if (isMember.test(name)
          && !name.equals(directory.marker().node())
          && knownMembers.directoryId(name).isEmpty()) {
        var unused = knownMembers.recognize(name, Bytes.of(each.getValue().toByteArray()));
      }
    }
  }

  boolean isMemberOrJoining(String name) {
    return isMember.test(name) || joiningNames.contains(name);
  }

  /** Treats the name as a member's while this node, as leader, adds it. */
  public void beginJoin(String name) {
    joiningNames.add(name);
  }

  /**
   * Ends {@link #beginJoin}, whether or not the node was added.
   *
   * @param members the current members; the ids of all others are forgotten
   */
  public void endJoin(String name, Set<String> members) throws IOException {
    joiningNames.remove(name);
    knownMembers.retain(members);
  }

  /**
   * Checks whether this node may accept the invitation of a leader that adds it.
   *
   * @return the reason for a refusal, or empty if it may
   */
  Optional<String> checkInvitation(InviteRequest request) {
    DirectoryMarker own = directory.marker();
    if (!request.getIdentity().getCluster().equals(own.cluster())) {
      return Optional.of(
          "%s is configured for cluster %s (expected %s)"
              .formatted(own.node(), own.cluster(), request.getIdentity().getCluster()));
    }
    if (!request.getNode().equals(own.node())) {
      return Optional.of(
          "the node at that address is " + own.node() + " (expected " + request.getNode() + ")");
    }
    if (directory.mayBootstrap()) {
      return Optional.of(
          String.format(
              "%s was prepared for a new cluster with bindery node --init (expected an empty data"
                  + " directory); stop it, move everything out of %s, and start it again",
              own.node(), directory.path()));
    }
    // Only its own leader may invite a member, to repeat a failed addition.
    // A waiting node may also have recorded the leader before its restore, and would ignore it.
    Identity leader = request.getIdentity();
    boolean knowsAnotherCluster =
        recordedIdentity(leader.getNode())
            .map(recorded -> !recorded.equals(leader))
            .orElse(own.state() == DirectoryMarker.State.JOINED);
    if (knowsAnotherCluster) {
      return Optional.of(
          String.format(
              "%s has the data of another cluster with the same name (expected an empty data"
                  + " directory); stop it, move everything out of %s, and start it again",
              own.node(), directory.path()));
    }
    return Optional.empty();
  }

  /** Returns whether a majority has accepted this directory or the leader has invited it. */
  public boolean isAdmitted() {
    return admitted;
  }

  public synchronized void admitIfSoleVoter(int majority) throws IOException {
    if (majority == 1) {
      admit();
    }
  }

  synchronized void recordAcceptance(String member, int majority) throws IOException {
    if (!admitted && acceptedBy.add(member) && acceptedBy.size() + 1 >= majority) {
      admit();
    }
  }

  synchronized void admit() throws IOException {
    if (!admitted) {
      directory.updateMarker(marker -> marker.withState(DirectoryMarker.State.ADMITTED));
      admitted = true;
      LOG.info(
          "event=member-admitted the cluster accepted the data directory of {}, so this"
              + " node can now take part in replication",
          directory.marker().node());
    }
  }

  /** Returns the fatal error that a verdict means for this node, or null if there is none. */
  static @Nullable String errorFor(Verdict verdict, String member, DirectoryMarker own) {
    return switch (verdict) {
      // A lagging member may not know of a joining member yet.
      case WELCOME, NOT_A_MEMBER, VERDICT_UNSPECIFIED, UNRECOGNIZED -> null;
      case OTHER_FOLDER ->
          String.format(
              "member %s has recorded a different data directory for %s; this one is new or was"
                  + " replaced. A voter that lost its disk must not vote again under its old name."
                  + " Check that the disk with the original data directory of %s is mounted. Never"
                  + " use a backup, which lacks its latest votes. If the disk is lost, replace the"
                  + " member with one that has a new name (bindery member replace). The other"
                  + " members keep running meanwhile",
              member, own.node(), own.node());
      case OTHER_CLUSTER ->
          String.format(
              "the node at the address of member %s does not belong to cluster %s; check `members`"
                  + " in the configuration",
              member, own.cluster());
    };
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    String service = String.valueOf(call.getMethodDescriptor().getServiceName());
    if (!SERVICES.contains(service)) {
      return rejectCall(
          call,
          Status.PERMISSION_DENIED.withDescription(
              "service " + service + " is not available on the Raft port"));
    }
    if (!admitted
        && !ALLOWED_BEFORE_ADMISSION.contains(call.getMethodDescriptor().getFullMethodName())) {
      return rejectCall(
          call,
          Status.UNAVAILABLE.withDescription(
              "node " + directory.marker().node() + " has not been admitted to the cluster yet"));
    }
    return next.startCall(call, headers);
  }

  private static <Q, R> ServerCall.Listener<Q> rejectCall(ServerCall<Q, R> call, Status status) {
    call.close(status, new Metadata());
    return new ServerCall.Listener<>() {};
  }
}
