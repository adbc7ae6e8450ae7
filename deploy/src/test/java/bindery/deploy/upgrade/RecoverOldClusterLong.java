package bindery.deploy.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import bindery.deploy.judge.BackupCheck;
import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.PackagedProgram.CommandResult;
import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.cluster.Ports;
import io.grpc.StatusException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills a three-node cluster of an unsupported level under load. This version must refuse each
 * member's directory without a change, and {@code bindery recover} must convert one without a loss.
 * {@code deploy/upgrade} builds the old release and passes the path of its tarball.
 */
final class RecoverOldClusterLong {
  private static final int FLUSHED_LEASES = 5_000;
  private static final int TAIL_LEASES_MIN = 2_000;
  private static final int BATCH_SIZE = 20;
  private static final Pattern LOG_END = Pattern.compile("term (\\d+),? (?:and )?index (\\d+)");

  private final NumberedLeases leases = new NumberedLeases();
  @TempDir private Path directory = Path.of("");

  /** The last entry of a member's log, as the refusal prints it. */
  private record LogEnd(Node node, long term, long index) {}

  @Test
  void recover_killedClusterOfAnOldLevel_keepsEveryAcknowledgedLease() throws Exception {
    PackagedProgram released = MixedVersionCluster.unpackRelease(directory);
    PackagedProgram current = PackagedProgram.unpack(directory);

    try (Cluster old = Cluster.onLoopback(released, directory.resolve("old"), 3, Ports.freeBase());
        Cluster recovered =
            Cluster.onLoopback(current, directory.resolve("new"), 1, Ports.freeBase())) {
      killUnderLoad(old.start());
      List<LogEnd> ends = new ArrayList<>();
      for (Node node : old.nodes()) {
        ends.add(assertRefusedWithoutAChange(node, current));
      }
      Node newest =
          Collections.max(ends, Comparator.comparing(LogEnd::term).thenComparing(LogEnd::index))
              .node();

      Node first = recovered.node(1).set("node", "m1");
      recover(current, old, newest, first.setMembers(List.of(first)));
      first.start().awaitReady();
      leases.assertStoredBy(first);

      join(current, recovered, "m2");
      join(current, recovered, "m3");
      recovered.awaitReady();
      recovered.nodes().forEach(leases::assertStoredBy);
      recovered.assertHashesMatch();
      BackupCheck.run(current, directory, first.apiAddress());
      System.out.printf(
          "recovered %d acknowledged leases from %s%n", leases.acknowledged(), newest.name());
    }
  }

  private void killUnderLoad(Cluster old) throws Exception {
    CommandResult link = old.run("link", "put", NumberedLeases.LINK, NumberedLeases.PREFIX);
    assertThat(link.exitCode()).as(link.err()).isZero();
    Node leader = old.leader();
    leases.feed(leader, FLUSHED_LEASES, 500);
    old.nodes().forEach(NumberedLeases::flush);

    var load =
        new FutureTask<Void>(
            () -> {
              leases.feed(leader, Integer.MAX_VALUE, BATCH_SIZE);
              return null;
            });
    new Thread(load, "load").start();
    await()
        .atMost(Cluster.TIMEOUT)
        .until(() -> load.isDone() || leases.acknowledged() >= FLUSHED_LEASES + TAIL_LEASES_MIN);
    assertThat(load).as("the load").isNotDone();
    // The cluster still commits without the first node, so the logs end at different entries.
    old.nodes().stream().filter(node -> !node.equals(leader)).forEach(Node::kill);
    leader.kill();
    assertThatThrownBy(() -> load.get(Cluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
        .hasCauseInstanceOf(StatusException.class);
  }

  private static LogEnd assertRefusedWithoutAChange(Node node, PackagedProgram current)
      throws Exception {
    Map<Path, String> before = hashFiles(node.dataDirectory());

    CommandResult check = current.run("node", "--config", node.writeConfig().toString(), "--check");
    assertThat(check.exitCode()).as(check.out() + check.err()).isNotZero();
    assertThat(check.out() + check.err()).contains("upgrade finalize", "bindery recover");
    assertThat(hashFiles(node.dataDirectory())).as("after the check").isEqualTo(before);

    int oldLogLength = node.log().length();
    node.setProgram(current).start();
    assertThat(node.process().awaitExit(Cluster.TIMEOUT)).as(node::log).isNotZero();
    String refusal = node.log().substring(oldLogLength);
    assertThat(refusal).contains("upgrade finalize", "bindery recover");
    assertThat(hashFiles(node.dataDirectory())).as("after the start").isEqualTo(before);

    Matcher end = LOG_END.matcher(refusal);
    assertThat(end.find()).as("the end of the log in %s", refusal).isTrue();
    return new LogEnd(node, Long.parseLong(end.group(1)), Long.parseLong(end.group(2)));
  }

  /** Returns the SHA-256 hash of each file in a tree, and an empty text for each directory. */
  private static Map<Path, String> hashFiles(Path root)
      throws IOException, NoSuchAlgorithmException {
    MessageDigest digest = MessageDigest.getInstance("SHA-256");
    Map<Path, String> hashes = new TreeMap<>();
    try (Stream<Path> tree = Files.walk(root)) {
      for (Path path : tree.toList()) {
        byte[] hash =
            Files.isDirectory(path) ? new byte[0] : digest.digest(Files.readAllBytes(path));
        hashes.put(root.relativize(path), HexFormat.of().formatHex(hash));
      }
    }
    return hashes;
  }

  private static void recover(PackagedProgram current, Cluster old, Node survivor, Node into)
      throws IOException {
    Files.createDirectories(into.dataDirectory().resolve("..").normalize());
    current.runSuccessfully(
        "recover",
        survivor.dataDirectory().toString(),
        "--into=" + into.dataDirectory(),
        "--node=" + into.name(),
        old.nodes().stream()
            .filter(node -> !node.equals(survivor))
            .map(Node::name)
            .collect(Collectors.joining(",", "--lost=", "")));
  }

  private static void join(PackagedProgram current, Cluster cluster, String name) {
    Node node = cluster.addJoiningNode().set("node", name).setMembers(cluster.nodes());
    node.start().awaitListening();
    String server = "--server=" + cluster.node(1).apiAddress();
    current.inProcess().runSuccessfully("member", "add", name, node.raftAddress(), server);
    current.inProcess().runSuccessfully("member", "promote", name, server);
  }
}
