package bindery.deploy.fault;

import static bindery.deploy.fault.LeaseFileTestbed.LINK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.PackagedProgram.CommandResult;
import bindery.deploy.testbed.process.RestartableProcess;
import bindery.deploy.testbed.process.SystemCommands;
import bindery.v1.HashResponse;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * Injects one fault that a cluster must repair without a command, while a feeder follows a Kea
 * lease file: {@code SelfHealingRun DIR FAULT}. Meanwhile each query must fail or have every lease.
 */
final class SelfHealingRun {
  private static final List<Integer> ALL = List.of(1, 2, 3);
  private static final Duration TIMEOUT = Duration.ofMinutes(4);

  enum Fault {
    /** Two of three clocks are a year ahead for some seconds. */
    CLOCKS_AHEAD,
    /** All nodes boot with their clocks in 1970. */
    CLOCKS_AT_1970,
    /** A byte changes in a table file of a running node. */
    BIT_ROT,
    /** One node's store lacks a binding that the others have, with valid checksums. */
    DIVERGED_STORE,
    /** A node gets a copy of its directory from before its last start. */
    REVERTED_DISK,
    /** The same with a copy from after its last start, so that the cluster loses updates. */
    REVERTED_DISK_UNNOTICED
  }

  private final LeaseFileTestbed testbed;
  private final FaultCluster cluster;

  private SelfHealingRun(LeaseFileTestbed testbed) {
    this.testbed = testbed;
    cluster = testbed.cluster();
  }

  public static void main(String[] arguments) throws Exception {
    Fault fault = Fault.valueOf(arguments[1]);
    LeaseFileTestbed.run(Path.of(arguments[0]), testbed -> new SelfHealingRun(testbed).run(fault));
  }

  private void run(Fault fault) throws Exception {
    try (RestartableProcess feeder = testbed.startFeeder("kea", Map.of())) {
      grant(1_000, ALL);
      switch (fault) {
        case CLOCKS_AHEAD -> setClocksAhead();
        case CLOCKS_AT_1970 -> bootIn1970();
        case BIT_ROT -> damageStore();
        case DIVERGED_STORE -> divergeStore();
        case REVERTED_DISK -> revertDisk();
        case REVERTED_DISK_UNNOTICED -> revertDiskUnnoticed(feeder);
      }
      grant(10, ALL);
      assertThat(cluster.awaitHealthy()).isEmpty();
      assertThat(cluster.hashes().values().stream().map(HashResponse::getHash).distinct())
          .hasSize(1);
      System.out.println(fault + ": all nodes have the " + testbed.leases() + " leases");
    }
  }

  /** Returns the number of leases in a host's answer; -1 if the query fails. */
  private long query(int host) {
    CommandResult answer = testbed.queryLink(host);
    return answer.exitCode() == 0 || answer.exitCode() == 4
        ? answer.out().lines().filter(line -> line.contains(LINK)).count()
        : -1;
  }

  private void append(int count) throws IOException {
    testbed.append("kea", count, Instant.now(), 7_200);
  }

  private void grant(int count, List<Integer> hosts) throws IOException {
    append(count);
    hosts.forEach(host -> await().atMost(TIMEOUT).until(() -> query(host) == testbed.leases()));
  }

  private void awaitWithRightAnswers(int leasesMin, Callable<Boolean> condition) {
    await()
        .atMost(TIMEOUT)
        .pollInSameThread()
        .until(
            () -> {
              ALL.forEach(
                  host ->
                      assertThat(query(host))
                          .as("leases at host %d", host)
                          .matches(count -> count < 0 || count >= leasesMin));
              return condition.call();
            });
  }

  private void setClocksAhead() throws Exception {
    int before = testbed.leases();
    cluster.node(1).setClock(Duration.ofDays(365));
    cluster.node(2).setClock(Duration.ofDays(365));
    awaitWithRightAnswers(before, () -> testbed.bindery(3, "health").err().contains("has jumped"));
    append(10);
    long during = Instant.now().getEpochSecond();
    awaitWithRightAnswers(before, () -> Instant.now().getEpochSecond() > during + 5);
    cluster.all().forEach(node -> node.setClock(Duration.ZERO));
    awaitWithRightAnswers(before, () -> query(3) == testbed.leases());

    assertThat(
            testbed.bindery(3, "lease", "history", LINK + "2:1", "--at", "@" + during).exitCode())
        .isEqualTo(6);
    await()
        .atMost(TIMEOUT)
        .until(
            () ->
                testbed.bindery(3, "lease", "history", LINK + "1:1", "--at", "now").exitCode()
                    == 0);
  }

  private void bootIn1970() {
    cluster.all().forEach(SupervisedNode::kill);
    for (SupervisedNode node : cluster.all()) {
      node.setClock(Duration.between(Instant.now(), Instant.EPOCH.plusSeconds(600)));
      node.start();
    }
    awaitWithRightAnswers(
        testbed.leases(),
        () ->
            query(1) == testbed.leases()
                && testbed.bindery(1, "health").err().contains("ahead of the members' clocks"));
    cluster.all().forEach(node -> node.setClock(Duration.ZERO));
  }

  private void damageStore() throws Exception {
    SupervisedNode damaged = cluster.node(1);
    assertThat(damaged.stop()).isTrue(); // flushes the store
    damaged.start();
    grant(10, ALL);
    try (Stream<Path> files = Files.walk(damaged.dataDirectory().resolve("store"));
        RandomAccessFile table =
            new RandomAccessFile(
                files
                    .filter(path -> path.toString().endsWith(".sst"))
                    .max(Comparator.comparingLong(path -> path.toFile().length()))
                    .orElseThrow()
                    .toFile(),
                "rw")) {
      table.seek(table.length() / 4);
      int original = table.read();
      table.seek(table.length() / 4);
      table.write(original ^ 1);
    }
    awaitWithRightAnswers(testbed.leases(), () -> damaged.hasLogged("event=store_repaired"));
  }

  private void divergeStore() throws Exception {
    SupervisedNode diverged = cluster.node(2);
    assertThat(diverged.stop()).isTrue();
    deleteFirstBinding(diverged.dataDirectory().resolve("store"));
    diverged.start();

    await().atMost(TIMEOUT).until(() -> diverged.hasLogged("event=store_repaired"));
    assertThat(diverged.hasLogged("differs from that of the majority")).isTrue();
    assertThat(cluster.node(1).hasLogged("event=store_repaired")).isFalse();
    assertThat(cluster.node(3).hasLogged("event=store_repaired")).isFalse();
  }

  // Only the comparison of the hashes can find this. Until then, the node omits the binding.
  private static void deleteFirstBinding(Path store) throws IOException, RocksDBException {
    String path;
    try (Stream<Path> files = Files.walk(store)) {
      path =
          files
              .filter(each -> Files.exists(each.resolve("CURRENT")))
              .findFirst()
              .orElseThrow()
              .toString();
    }
    List<ColumnFamilyHandle> handles = new ArrayList<>();
    try (Options options = new Options().setDisableAutoCompactions(true);
        ColumnFamilyOptions familyOptions = new ColumnFamilyOptions(options);
        DBOptions databaseOptions = new DBOptions(options);
        FlushOptions flush = new FlushOptions();
        RocksDB database =
            RocksDB.open(
                databaseOptions,
                path,
                RocksDB.listColumnFamilies(options, path).stream()
                    .map(name -> new ColumnFamilyDescriptor(name, familyOptions))
                    .toList(),
                handles)) {
      for (ColumnFamilyHandle family : handles) {
        if (new String(family.getName(), StandardCharsets.US_ASCII).equals("binding")) {
          try (RocksIterator rows = database.newIterator(family)) {
            rows.seekToFirst();
            database.delete(family, rows.key());
          }
          database.flush(flush, family);
        }
        family.close();
      }
    }
  }

  private void copyDirectory(SupervisedNode node) {
    SystemCommands.run("cp -a " + node.dataDirectory() + " " + testbed.file("copy"));
  }

  /** Lets only n1 and n2 commit updates, kills them, and puts the copy of n2 back. */
  private void loseUpdates() throws IOException {
    assertThat(cluster.node(3).stop()).isTrue();
    grant(1_000, List.of(1, 2));
    long granted = System.nanoTime();
    await()
        .until(
            () ->
                System.nanoTime() - granted > Duration.ofSeconds(3).toNanos()); // for the watermark
    cluster.node(1).kill();
    cluster.node(2).kill();
    SystemCommands.run("rm -rf " + cluster.node(2).dataDirectory());
    SystemCommands.run("cp -a " + testbed.file("copy") + " " + cluster.node(2).dataDirectory());
  }

  private void revertDisk() throws Exception {
    assertThat(cluster.node(2).stop()).isTrue();
    copyDirectory(cluster.node(2));
    Path starts = cluster.node(3).dataDirectory().resolve("starts");
    String before = Files.readString(starts);
    cluster.node(2).start();
    // n3 records the start only when n2 replies to its heartbeat.
    await().atMost(TIMEOUT).until(() -> !Files.readString(starts).equals(before));
    grant(10, ALL);
    loseUpdates();
    cluster.node(2).start();
    cluster.node(3).start();

    awaitWithRightAnswers(
        testbed.leases(), () -> cluster.node(2).hasLogged("event=member_reverted"));
    await().during(Duration.ofSeconds(15)).atMost(TIMEOUT).until(() -> cluster.leader().isEmpty());
    cluster.node(1).start();
    awaitWithRightAnswers(testbed.leases(), () -> query(2) == testbed.leases());
  }

  private void revertDiskUnnoticed(RestartableProcess feeder) throws Exception {
    cluster.node(2).pause();
    copyDirectory(cluster.node(2));
    cluster.node(2).resume();
    loseUpdates();
    feeder.signal("STOP"); // it would notice the loss itself
    cluster.node(2).start();
    cluster.node(3).start();
    await().atMost(TIMEOUT).until(() -> query(3) == testbed.leases() - 1_000);

    cluster.node(1).start();
    await().atMost(TIMEOUT).until(() -> cluster.node(1).hasLogged("event=store_repaired"));
    assertThat(
            cluster.node(2).hasLogged("event=data_lost")
                || cluster.node(3).hasLogged("event=data_lost"))
        .isTrue();
    feeder.signal("CONT");
  }
}
