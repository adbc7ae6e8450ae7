package bindery.raft.peer;

import bindery.base.FutureFailure;
import bindery.peer.v1.HelloReply;
import bindery.peer.v1.HelloReply.Verdict;
import bindery.peer.v1.HelloRequest;
import bindery.peer.v1.Identity;
import bindery.raft.model.PeerTls;
import bindery.raft.model.ReplicaOptions.MemberIdentity;
import bindery.raft.storage.BootstrapPermit;
import bindery.raft.storage.DataDirectory;
import bindery.raft.storage.DirectoryMarker;
import bindery.util.NetworkErrors;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import javax.net.ssl.SSLException;

/**
 * Implements {@code bindery node --init}: writes a {@link BootstrapPermit}, unless the node or a
 * listed member has the cluster's data.
 *
 * <p>A member that does not answer prevents nothing, because the first node of a cluster has no
 * running peer. The node may be running meanwhile.
 */
public final class ClusterInit {
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(15);

  public enum Outcome {
    /** The node may create the cluster. */
    PERMITTED,
    /** The directory has the cluster's data. Nothing was written. */
    HAS_DATA,
    /** The other members have created the cluster, and expect this node. Nothing was written. */
    EXPECTED
  }

  /**
   * The result of {@link #run}.
   *
   * @param silentMembers the members that were asked, and did not answer
   */
  public record Result(Outcome outcome, List<String> silentMembers) {
    public Result {
      silentMembers = List.copyOf(silentMembers);
    }
  }

  private ClusterInit() {}

  /**
   * Asks the other members, and writes the permit if none has data. Blocks for at most 15 s.
   *
   * @throws IOException if the node could not run with this directory; the message has the remedy
   */
  public static Result run(MemberIdentity own, Optional<PeerTls> tls) throws IOException {
    try {
      Optional<DirectoryMarker> marker =
          DataDirectory.readMarker(own.dataDirectory(), own.cluster(), own.node());
      if (marker
          .filter(m -> m.state() == DirectoryMarker.State.JOINED || m.isRestored())
          .isPresent()) {
        return new Result(Outcome.HAS_DATA, List.of());
      }
      Result result = askMembers(own, marker, tls);
      if (result.outcome() == Outcome.PERMITTED) {
        BootstrapPermit.write(own.dataDirectory());
      }
      return result;
    } catch (FileSystemException e) {
      throw DataDirectory.unusableError(own.dataDirectory(), e);
    }
  }

  private static Result askMembers(
      MemberIdentity own, Optional<DirectoryMarker> marker, Optional<PeerTls> tls)
      throws IOException {
    // The cluster's name is omitted, so that no member records this directory for the node.
    Identity.Builder sender = Identity.newBuilder().setNode(own.node());
    marker.ifPresent(m -> sender.setFolder(ByteString.copyFrom(m.directoryId().toArray())));
    HelloRequest request = HelloRequest.newBuilder().setIdentity(sender).build();
    try (Peers peers = new Peers(own.node(), own.members(), tls)) {
      Map<String, CompletableFuture<HelloReply>> replies = new TreeMap<>();
      for (String member : peers.others()) {
        replies.put(member, peers.client(member).orElseThrow().heartbeat(request, REPLY_TIMEOUT));
      }
      boolean exists = false;
      List<String> silent = new ArrayList<>();
      for (Map.Entry<String, CompletableFuture<HelloReply>> reply : replies.entrySet()) {
        try {
          exists |= hasData(own, reply.getKey(), reply.getValue().join());
        } catch (CompletionException e) {
          checkAbsent(reply.getKey(), FutureFailure.root(e));
          silent.add(reply.getKey());
        }
      }
      return new Result(exists ? Outcome.EXPECTED : Outcome.PERMITTED, silent);
    }
  }

  // After a TLS failure, the member runs and may have data.
  private static void checkAbsent(String member, Throwable failure) throws IOException {
    if (failure instanceof SSLException || failure instanceof GeneralSecurityException) {
      throw new IOException(
          String.format(
              "cannot ask member %s whether the cluster exists: %s; check the certificates and TLS"
                  + " settings of both nodes",
              member, NetworkErrors.describe(failure)));
    }
  }

  /** Returns whether the member has data. Throws if it would not accept this node. */
  private static boolean hasData(MemberIdentity own, String member, HelloReply reply)
      throws IOException {
    if (!reply.getIdentity().getCluster().equals(own.cluster())) {
      throw new IOException(
          String.format(
              "the node at the address of member %s belongs to cluster %s (expected %s); check"
                  + " cluster and members in the configuration",
              member, reply.getIdentity().getCluster(), own.cluster()));
    }
    if (!PeerHeartbeats.hasData(reply.getProgress())) {
      if (reply.getDryRunVerdict() == Verdict.OTHER_FOLDER) {
        throw new IOException(
            String.format(
                "member %s has no data, but has recorded another data directory for %s, and would"
                    + " refuse this one. If the node's disk is missing, mount it. To create a new"
                    + " cluster, stop all nodes, move everything out of their data directories, and"
                    + " repeat this command",
                member, own.node()));
      }
      return false;
    }
    if (reply.getDryRunVerdict() == Verdict.WELCOME) {
      return true;
    }
    String problem =
        reply.getDryRunVerdict() == Verdict.OTHER_FOLDER
            ? String.format(
                "%s has had another data directory, so its disk is missing at %s. Mount that disk."
                    + " If it is lost, replace the member with one that has a new name (bindery"
                    + " member replace)",
                own.node(), own.dataDirectory())
            : String.format(
                "it does not expect a first start of %s. If the node's disk is missing, mount it."
                    + " If the node is new, start it without --init, and run bindery member add or"
                    + " bindery member replace",
                own.node());
    throw new IOException(
        String.format(
            "cluster %s already exists, so nothing was changed: member %s has its data, and %s. To"
                + " discard that cluster, first stop all its nodes permanently",
            own.cluster(), member, problem));
  }
}
