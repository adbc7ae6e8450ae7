package bindery.deploy.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.apiclient.ApiException;
import bindery.base.DurableFiles;
import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.PackagedProgram.CommandResult;
import bindery.deploy.testbed.cluster.ClientIndexTable;
import bindery.deploy.testbed.network.SimulatedNetwork;
import bindery.deploy.testbed.process.FaultRunReport;
import bindery.deploy.testbed.process.LoopDisk;
import bindery.v1.HashResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * Damages stores where a repair is difficult: {@code StoreDamageRun DIR FAULT}. The damage is in
 * the index by client, which a query by link does not read. Two of the three nodes must run at all
 * times.
 */
final class StoreDamageRun {
  private static final Duration TIMEOUT = Duration.ofMinutes(4);
  private static final Duration LONGER_THAN_A_SCRUB = Duration.ofSeconds(25);
  private static final String LINK = "2001:db8:77::";
  private static final String CLIENT = "00:03:00:01:02:00:00:00:00:";
  private static final int LEASES = 200;

  enum Fault {
    /** Two stores are damaged at the same time. */
    TWO_NODES,
    /** All stores are damaged, and all nodes then restart with a request for a repair. */
    ALL_NODES,
    /** The damaged node was restored from a snapshot, so its configuration lists only itself. */
    AFTER_RESTORE,
    /** The damaged node has no space for a copy. */
    WITHOUT_SPACE,
    /** A file is damaged on the disk, and intact in the page cache. */
    BEHIND_PAGE_CACHE,
    /** Reads of one file fail with EIO. */
    BAD_SECTOR
  }

  private final PackagedProgram program;
  private final FaultCluster cluster;
  private final Path directory;
  private final SupervisedNode first;

  private StoreDamageRun(PackagedProgram program, FaultCluster cluster, Path directory) {
    this.program = program;
    this.cluster = cluster;
    this.directory = directory;
    first = cluster.node(1);
  }

  public static void main(String[] arguments) throws Exception {
    Path directory = Path.of(arguments[0]);
    PackagedProgram program = PackagedProgram.unpack(directory);
    try (FaultCluster cluster = FaultCluster.start(program, directory, new FaultRunReport())) {
      Fault fault = Fault.valueOf(arguments[1]);
      new StoreDamageRun(program, cluster, directory).run(fault);
      // A snapshot copies the store's files, so it needs a node with an intact store.
      if (fault != Fault.ALL_NODES) {
        cluster.checkBackup();
      }
    }
  }

  private void run(Fault fault) throws Exception {
    importLeases();
    switch (fault) {
      case TWO_NODES -> damageTwoNodes();
      case ALL_NODES -> damageAllNodes();
      case AFTER_RESTORE -> damageAfterRestore();
      case WITHOUT_SPACE -> damageWithoutSpace();
      case BEHIND_PAGE_CACHE -> damageBehindPageCache();
      case BAD_SECTOR -> failReads();
    }
    awaitAnswers();
    assertThat(cluster.hashes().values().stream().map(HashResponse::getHash).distinct()).hasSize(1);
    System.out.println(fault + ": all nodes have the " + LEASES + " leases");
  }

  private static String address(SupervisedNode node, int port) {
    return SimulatedNetwork.address(node.host()) + ":" + port;
  }

  private CommandResult bindery(SupervisedNode node, String... arguments) {
    int port = arguments[0].equals("query") ? FaultCluster.QUERY_PORT : FaultCluster.API_PORT;
    return program.run(
        Stream.concat(Stream.of(arguments), Stream.of("--server", address(node, port)))
            .toArray(String[]::new));
  }

  private static void assertSuccess(CommandResult result) {
    assertThat(result.exitCode()).as(result.err()).isZero();
  }

  private void importLeases() throws Exception {
    StringBuilder rows =
        new StringBuilder(
            "address,duid,valid_lifetime,expire,subnet_id,pref_lifetime,lease_type,iaid,prefix_len,"
                + "fqdn_fwd,fqdn_rev,hostname,hwaddr,state,user_context,hwtype,hwaddr_source,pool_id\n");
    long expiry = Instant.now().getEpochSecond() + 7_200;
    for (int i = 0; i < LEASES; i++) {
      rows.append(
          "%s1:%x,%s%02x,7200,%d,1,3600,0,1,128,0,0,,,0,,1,0,0\n"
              .formatted(LINK, i, CLIENT, i, expiry));
    }
    Path file = Files.writeString(directory.resolve("leases.csv"), rows);
    assertSuccess(bindery(first, "link", "put", "a", LINK + "/64"));
    assertSuccess(bindery(first, "feed", "kea-csv", file.toString(), "--source=kea"));
    awaitAnswers();
    for (SupervisedNode node : cluster.all()) {
      await()
          .atMost(TIMEOUT)
          .pollInterval(Duration.ofSeconds(1))
          .ignoreException(ApiException.class)
          .until(
              () -> {
                var unused = cluster.hashes(); // releases snapshots that delay compaction
                return ClientIndexTable.isCompacted(node.dataDirectory());
              });
    }
  }

  private void awaitAnswers() {
    for (SupervisedNode node : cluster.all()) {
      CommandResult answer =
          await()
              .atMost(TIMEOUT)
              .until(
                  () -> bindery(node, "query", "link", LINK + "1"),
                  result -> result.exitCode() == 0);
      assertThat(answer.out().lines().filter(line -> line.contains(LINK))).hasSize(LEASES);
    }
  }

  private void awaitLogged(SupervisedNode node, String text) {
    await()
        .atMost(TIMEOUT)
        .failFast(
            "two nodes are down",
            () -> cluster.all().stream().filter(SupervisedNode::isAlive).count() < 2)
        .until(() -> node.hasLogged(text));
  }

  private void assertNoExit() {
    await()
        .during(LONGER_THAN_A_SCRUB)
        .atMost(TIMEOUT)
        .until(() -> cluster.all().stream().allMatch(node -> node.unexpectedExits() == 0));
    awaitAnswers();
  }

  private static void flipBit(SupervisedNode node) throws IOException {
    ClientIndexTable.flipBit(node.dataDirectory());
  }

  private void damageTwoNodes() throws IOException {
    flipBit(first);
    flipBit(cluster.node(2));

    awaitLogged(first, "event=store_repaired");
    awaitLogged(cluster.node(2), "event=store_repaired");
  }

  private void damageAllNodes() throws IOException {
    for (SupervisedNode node : cluster.all()) {
      flipBit(node);
    }
    for (SupervisedNode node : cluster.all()) {
      assertThat(bindery(node, "query", "client", CLIENT + "00").err())
          .contains("cannot read its store");
    }
    cluster.all().forEach(node -> awaitLogged(node, "restore a snapshot"));
    assertThat(bindery(first, "health").err()).contains("restore a snapshot");
    assertNoExit();

    cluster.all().forEach(SupervisedNode::kill);
    for (SupervisedNode node : cluster.all()) { // as version 0.3.0 leaves them
      Files.delete(node.dataDirectory().resolve("damaged-reason"));
      Files.createFile(node.dataDirectory().resolve("damaged"));
      node.start();
    }
    assertNoExit();
  }

  private void damageAfterRestore() throws IOException {
    String snapshot = directory.resolve("snapshot").toString();
    assertSuccess(bindery(first, "snapshot", "save", snapshot));
    for (SupervisedNode node : cluster.all()) {
      node.kill();
      DurableFiles.delete(node.dataDirectory());
    }
    assertSuccess(
        program.run(
            "snapshot",
            "restore",
            snapshot,
            "--data",
            first.dataDirectory().toString(),
            "--node",
            first.name()));
    first.configure(List.of(first), false);
    first.start();
    for (SupervisedNode node : List.of(cluster.node(2), cluster.node(3))) {
      node.configure(cluster.all(), true);
      node.start();
      await()
          .atMost(TIMEOUT)
          .until(() -> cluster.leader().isPresent() && cluster.status(node.host()).isPresent());
      assertSuccess(
          bindery(first, "member", "add", node.name(), address(node, FaultCluster.RAFT_PORT)));
      assertSuccess(bindery(first, "member", "promote", node.name()));
    }
    awaitAnswers();
    flipBit(first);

    awaitLogged(first, "event=store_repaired");
  }

  private void damageWithoutSpace() throws IOException {
    first.disk().leaveFree(24L << 20);
    flipBit(first);

    awaitLogged(first, "not enough disk space");
    assertNoExit();
    first.disk().free();
    awaitLogged(first, "event=store_repaired");
  }

  private void damageBehindPageCache() throws IOException {
    Path table = ClientIndexTable.find(first.dataDirectory());
    byte[] cached = Files.readAllBytes(table);
    first.disk().flipBitOnDevice(Arrays.copyOf(cached, 256));
    assertThat(table).hasBinaryContent(cached);

    awaitLogged(first, "event=store_repaired");
  }

  private void failReads() throws IOException {
    LoopDisk failing = new LoopDisk(directory.resolve("failing"));
    Path table = ClientIndexTable.find(first.dataDirectory());
    Path link =
        Files.createSymbolicLink(
            table.resolveSibling("link"), Files.copy(table, failing.path().resolve("table")));
    Files.move(link, table, StandardCopyOption.ATOMIC_MOVE);
    failing.failReads();

    awaitLogged(first, "a file of the store is unreadable");
    awaitLogged(first, "event=store_repaired");
  }
}
