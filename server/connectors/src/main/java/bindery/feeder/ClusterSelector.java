package bindery.feeder;

import bindery.apiclient.ClusterProbe;
import bindery.apiclient.ServerList;
import bindery.base.BackgroundRunner;
import bindery.base.Scheduler;
import bindery.model.HostPort;
import bindery.v1.CheckFeederRequest;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the cluster that a long-running feeder feeds, if its servers belong to more than one.
 *
 * <p>The feeder's own cluster is that of its first session, and all its calls require that DUID.
 * Only after a node has refused such a call does this class probe the listed nodes. If none of its
 * own cluster accepts the feeder, it chooses another cluster, because that may be a rebuilt one
 * that routers depend on. It keeps probing, and returns when it can. Once every listed node has
 * another DUID, the chosen cluster becomes the feeder's own, so an old node that starts later does
 * not draw the feeder away.
 *
 * <p>The selector has a file of its own, so a rollback finds the other files unchanged. Its first
 * line is the own DUID in hexadecimal. While another cluster is fed, a second line has that DUID,
 * so that a restart does not wait for dead nodes again. Thread-safe; no lock is held during a
 * probe.
 */
final class ClusterSelector {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterSelector.class);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  private static final Duration PROBE_INTERVAL = Duration.ofSeconds(5);
  // Longer than an election, which must not drive the feeder to another cluster.
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);
  private static final HexFormat HEX = HexFormat.of();

  private final ServerList servers;
  private final ServerList adminServers;
  private final CheckFeederRequest feeder;
  private final Optional<StateFile> file;

  // Both are empty until the first session.
  @GuardedBy("this") private ByteString own = ByteString.EMPTY;

  @GuardedBy("this") private ByteString chosen = ByteString.EMPTY;

  @GuardedBy("this") private @Nullable FeedStream stream;

  @GuardedBy("this") private List<String> loggedDenials = List.of();

  ClusterSelector(
      ServerList servers, ServerList adminServers, CheckFeederRequest feeder, Optional<Path> file) {
    this.servers = servers;
    this.adminServers = adminServers;
    this.feeder = feeder;
    this.file = file.map(path -> new StateFile(path.toAbsolutePath()));
  }

  /** Reads the file, and polls until the caller closes the returned runner. */
  BackgroundRunner start(Scheduler scheduler) {
    file.ifPresent(saved -> saved.load(this::parse, ClusterSelector::onFileFailed));
    BackgroundRunner runner = scheduler.newRunner("select-cluster");
    runner.repeatAfterReturnedDelay("select-cluster", POLL_INTERVAL, this::poll);
    return runner;
  }

  private synchronized void parse(List<String> lines) {
    if (lines.isEmpty()
        || lines.size() > 2
        || !lines.stream().allMatch(line -> line.matches("(\\p{XDigit}{2}){3,130}"))) {
      throw new IllegalArgumentException(
          "invalid content (expected one or two DUIDs in hexadecimal)");
    }
    own = ByteString.copyFrom(HEX.parseHex(lines.get(0)));
    choose(ByteString.copyFrom(HEX.parseHex(lines.get(lines.size() - 1))));
  }

  /** Notes the feeder's new stream. May block on the disk. */
  synchronized void onOpened(FeedStream opened) {
    stream = opened;
    checkStream();
  }

  // A node of 2.0.0 sends no DUID, so the first one can also come with a reconnect.
  private synchronized void checkStream() {
    FeedStream current = stream;
    if (current == null || current.opened().getClusterDuid().isEmpty()) {
      return;
    }
    ByteString fed = current.opened().getClusterDuid();
    if (own.isEmpty()) {
      choose(fed);
      adoptChosen();
    } else if (!fed.equals(chosen)) {
      current.endForResync("the feeder moves to the cluster with DUID " + format(chosen));
    }
  }

  private Duration poll() {
    checkStream();
    if (!needsProbe()) {
      return POLL_INTERVAL;
    }
    List<ClusterProbe> nodes = new ArrayList<>();
    for (Supplier<ClusterProbe> probe :
        ClusterProbe.startAll(adminServers, feeder, PROBE_TIMEOUT)) {
      ClusterProbe node = probe.get();
      if (chooseIfOwn(node) || Thread.currentThread().isInterrupted()) {
        return PROBE_INTERVAL;
      }
      nodes.add(node);
    }
    return chooseOther(nodes) ? PROBE_INTERVAL : POLL_INTERVAL;
  }

  private synchronized boolean needsProbe() {
    boolean wasFeedRefused = servers.clusterHeader().takeRefusal();
    boolean wasCallRefused = adminServers.clusterHeader().takeRefusal();
    return !chosen.equals(own) || ((wasFeedRefused || wasCallRefused) && !hasSession());
  }

  private synchronized boolean hasSession() {
    return stream != null && stream.hasSession();
  }

  private synchronized boolean chooseIfOwn(ClusterProbe node) {
    if (!node.acceptsFeeder() || !node.cluster().equals(own)) {
      return false;
    }
    if (!chosen.equals(own)) {
      LOG.warn(
          "event=own_cluster {} accepts this feeder again, so it returns to its own cluster; if you"
              + " have rebuilt the cluster, stop the old nodes, or remove them from the list of servers",
          node.address());
      choose(own);
      save();
      checkStream();
    }
    return true;
  }

  /** Returns false if no node accepts the feeder. */
  private synchronized boolean chooseOther(List<ClusterProbe> nodes) {
    List<ClusterProbe> usable = nodes.stream().filter(ClusterProbe::acceptsFeeder).toList();
    if (usable.isEmpty()) {
      logDenials(nodes);
      return false;
    }
    List<ByteString> ownOrUnknown = List.of(own, ByteString.EMPTY);
    List<HostPort> possiblyOwn =
        nodes.stream()
            .filter(node -> ownOrUnknown.contains(node.cluster()))
            .map(ClusterProbe::address)
            .toList();
    // An open session outweighs a probe that has failed.
    if (!hasSession() && !usable.stream().map(ClusterProbe::cluster).toList().contains(chosen)) {
      ClusterProbe next = usable.get(0);
      LOG.warn(
          "event=other_cluster no listed node of this feeder's cluster (DUID {}) accepts it, so it"
              + " feeds the cluster of {} (DUID {}){}; unless you have rebuilt the cluster, see"
              + " docs/reference/status.md#servers-of-different-clusters",
          format(own),
          next.address(),
          format(next.cluster()),
          possiblyOwn.isEmpty()
              ? " from now on"
              : " until its own returns at one of " + possiblyOwn);
      choose(next.cluster());
      save();
      checkStream();
    }
    if (possiblyOwn.isEmpty()) {
      adoptChosen();
    }
    return true;
  }

  // The feeder's own calls show only that the node belongs to another cluster.
  @GuardedBy("this") private void logDenials(List<ClusterProbe> nodes) {
    List<String> denials = nodes.stream().flatMap(node -> node.denial().stream()).toList();
    if (!denials.isEmpty() && !denials.equals(loggedDenials)) {
      LOG.warn(
          "event=other_cluster no listed node accepts this feeder, and it keeps trying: {}; start"
              + " its own cluster, or run it with a certificate or user that these nodes accept",
          String.join("; ", denials));
    }
    loggedDenials = denials;
  }

  @GuardedBy("this") private void choose(ByteString cluster) {
    chosen = cluster;
    servers.clusterHeader().require(cluster);
    adminServers.clusterHeader().require(cluster);
  }

  @GuardedBy("this") private void adoptChosen() {
    own = chosen;
    save();
  }

  @GuardedBy("this") private void save() {
    String text = format(own) + "\n" + (chosen.equals(own) ? "" : format(chosen) + "\n");
    file.ifPresent(saved -> saved.save(text, ClusterSelector::onFileFailed));
  }

  private static String format(ByteString duid) {
    return HEX.formatHex(duid.toByteArray());
  }

  private static void onFileFailed(Path file, String reason) {
    LOG.warn(
        "event=cluster_file_unusable cannot read or write {}: {}; feeding continues, but at its"
            + " start the feeder may not know its own cluster; if this repeats, check the space and"
            + " permissions of the directory",
        file,
        reason);
  }
}
