package bindery.raft.peer;

import bindery.base.DurableFiles;
import bindery.model.Member;
import bindery.peer.v1.HelloRequest;
import bindery.peer.v1.Identity;
import bindery.raft.model.ReplicaOptions.MemberIdentity;
import bindery.raft.storage.DataDirectory;
import bindery.raft.storage.DirectoryMarker;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops a node that has bootstrapped a second cluster because it started without its disk.
 *
 * <p>If the node's {@code members} option is outdated, it calls no real member, so {@link
 * MemberAdmission} refuses nothing. But the real members call it, and their heartbeats name the
 * directory that they expect.
 *
 * <p>A forgotten member sends the same heartbeats to a cluster that was rebuilt on purpose. So once
 * the new cluster is in service, only a sender with a quorum stops it. That sender's cluster can
 * answer the routers instead, and would give them outdated answers while feeders use the new one.
 *
 * <p>The state is one line in the file {@code bootstrapped}. A directory without that file is never
 * stopped: it was restored, has run with {@code join: true}, has seen a membership change, or was
 * created by version 0.7.0 or older. Thread-safe.
 */
public final class BootstrapGuard {
  /** How long a cluster must have a source until it is in service. Heartbeats come every 2 s. */
  static final Duration IN_SERVICE_AFTER = Duration.ofMinutes(1);

  private static final Logger LOG = LoggerFactory.getLogger(BootstrapGuard.class);
  private static final String EXEMPT = "";
  private static final String NEW = "new";
  private static final String IN_SERVICE = "in service";
  private static final String REFUSED_BY = "refused by ";

  private final DataDirectory directory;
  private final Path file;
  private final Set<String> configuredNames;
  private final Consumer<String> onRefused;

  @GuardedBy("this") private String state;

  @GuardedBy("this") private @Nullable Long firstSourceNanos;

  @GuardedBy("this") private boolean hasWarned;

  private BootstrapGuard(DataDirectory directory, List<Member> members, Consumer<String> onRefused)
      throws IOException {
    this.directory = directory;
    this.onRefused = onRefused;
    configuredNames = names(members);
    file = directory.path().resolve("bootstrapped");
    // Any bytes are valid in this charset, so a damaged file cannot prevent a start.
    state =
        Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1).strip() : EXEMPT;
  }

  /**
   * Reads the state, or records that this start may bootstrap a cluster.
   *
   * @param onRefused receives the reason why this node must exit
   * @throws IOException if the directory was refused in an earlier run, or the disk fails
   */
  public static BootstrapGuard open(
      DataDirectory directory, MemberIdentity identity, Consumer<String> onRefused)
      throws IOException {
    BootstrapGuard guard = new BootstrapGuard(directory, identity.members(), onRefused);
    guard.start(identity.isJoining());
    return guard;
  }

  private synchronized void start(boolean isJoining) throws IOException {
    if (state.startsWith(REFUSED_BY)) {
      throw new IOException(refusal(state.substring(REFUSED_BY.length())));
    }
    DirectoryMarker marker = directory.marker();
    if (isJoining) {
      save(EXEMPT);
    } else if (marker.state() != DirectoryMarker.State.JOINED && marker.checkpoint() < 0) {
      save(NEW);
    }
  }

  /**
   * Records the signs that this cluster is intended. Call it about every second.
   *
   * @param members the members of the Raft configuration
   */
  public synchronized void update(List<Member> members, BooleanSupplier hasSource, long nowNanos)
      throws IOException {
    if (!isGuarding()) {
      return;
    }
    if (!names(members).equals(configuredNames)) {
      save(EXEMPT);
    } else if (state.equals(NEW) && hasSource.getAsBoolean()) {
      if (firstSourceNanos == null) {
        firstSourceNanos = nowNanos;
      }
      if (nowNanos - firstSourceNanos >= IN_SERVICE_AFTER.toNanos()) {
        save(IN_SERVICE);
      }
    }
  }

  /** Checks the heartbeat of a node that has this cluster's name, but is not a member. */
  public synchronized void onHeartbeatOfNonMember(HelloRequest heartbeat) throws IOException {
    if (!expectsAnotherDirectory(heartbeat.getRecipient()) || state.startsWith(REFUSED_BY)) {
      return;
    }
    String sender = heartbeat.getIdentity().getNode();
    if (state.equals(NEW) || (state.equals(IN_SERVICE) && heartbeat.getHasQuorum())) {
      try {
        save(REFUSED_BY + sender);
      } finally {
        onRefused.accept(refusal(sender));
      }
    } else if (!hasWarned) {
      hasWarned = true;
      LOG.warn(
          "event=other_cluster_running node {} is not a member, and has recorded a different data"
              + " directory for this node, so two clusters have the same name; this node"
              + " continues; if you have rebuilt the cluster, stop {} permanently; otherwise check"
              + " that this node's disk is mounted",
          sender,
          sender);
    }
  }

  @GuardedBy("this") private boolean isGuarding() {
    return state.equals(NEW) || state.equals(IN_SERVICE);
  }

  private boolean expectsAnotherDirectory(Identity recipient) {
    DirectoryMarker own = directory.marker();
    return recipient.getNode().equals(own.node())
        && !Arrays.equals(recipient.getFolder().toByteArray(), own.directoryId().toArray());
  }

  private String refusal(String sender) {
    return String.format(
        "member %s has recorded a different data directory for %s; %s was empty at a start, so this"
            + " node began a second cluster in it. Check that the disk with the original data"
            + " directory is mounted. If the disk is lost, replace the member with one that has a"
            + " new name (bindery member replace). To rebuild the cluster on purpose, permanently"
            + " stop %s and every other old node, delete the file %s, and start this node again",
        sender, directory.marker().node(), directory.path(), sender, file);
  }

  @GuardedBy("this") private void save(String next) throws IOException {
    if (next.equals(state)) {
      return;
    }
    if (next.equals(EXEMPT)) {
      DurableFiles.deleteDurably(file);
    } else {
      DurableFiles.write(file, next + "\n");
    }
    state = next;
  }

  private static Set<String> names(List<Member> members) {
    return members.stream().map(Member::name).collect(Collectors.toSet());
  }
}
