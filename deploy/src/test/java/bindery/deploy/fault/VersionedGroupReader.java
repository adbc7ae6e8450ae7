package bindery.deploy.fault;

import bindery.deploy.judge.ConsistencyChecker;
import bindery.deploy.testbed.network.SimulatedNetwork;
import bindery.deploy.testbed.process.FaultRunReport;
import bindery.deploy.testbed.router.ParsedClientData;
import bindery.deploy.testbed.router.SocketRequestor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * Queries one node by link, relay-ID, remote-ID and client-id at random, and checks each answer,
 * until stopped.
 */
final class VersionedGroupReader implements Runnable {
  private static final long PAUSE_MILLIS = 15;
  private static final int CONNECT_MILLIS = 2_000;
  // Far longer than a node may take to refuse a query.
  private static final int READ_TIMEOUT_MILLIS = 60_000;
  private static final byte[] ANY_LINK = new byte[16];

  private final int host;
  private final ConsistencyChecker checker;
  private final FaultCluster cluster;
  private final FaultRunReport report;
  private final Random random;
  private final AtomicLong answered = new AtomicLong();
  private final AtomicLong unanswered = new AtomicLong();
  private volatile boolean isStopping;

  VersionedGroupReader(
      int host,
      ConsistencyChecker checker,
      FaultCluster cluster,
      FaultRunReport report,
      long seed) {
    this.host = host;
    this.checker = checker;
    this.cluster = cluster;
    this.report = report;
    random = new Random(seed);
  }

  void stop() {
    isStopping = true;
  }

  /** Returns the number of queries that the node has answered. */
  long answered() {
    return answered.get();
  }

  /** Returns the number of queries that were refused or failed. */
  long unanswered() {
    return unanswered.get();
  }

  @Override
  public void run() {
    try {
      while (!isStopping) {
        int feeder = 1 + random.nextInt(checker.feeders());
        int group = random.nextInt(checker.groups());
        switch (random.nextInt(4)) {
          case 0 ->
              runQuery(
                  feeder,
                  allGroups(),
                  SocketRequestor.byLink(GroupEncoding.linkAddress(feeder), true),
                  "link");
          case 1 ->
              runQuery(
                  feeder,
                  allGroups(),
                  SocketRequestor.byRelay(GroupEncoding.relayId(feeder), ANY_LINK, true),
                  "relay");
          case 2 ->
              runQuery(
                  feeder,
                  List.of(group),
                  SocketRequestor.byRemote(GroupEncoding.remoteId(feeder, group), ANY_LINK, true),
                  "remote");
          default -> {
            int client = random.nextInt(ConsistencyChecker.CLIENTS);
            byte[] query =
                SocketRequestor.byClient(GroupEncoding.duid(feeder, group, client), ANY_LINK, true);
            runQuery(feeder, List.of(group), query, "client");
          }
        }
        TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private List<Integer> allGroups() {
    return IntStream.range(0, checker.groups()).boxed().toList();
  }

  /** Queries the link of every feeder, and returns whether all queries were answered. */
  boolean queryAllLinks() {
    boolean isAnswered = true;
    for (int feeder = 1; feeder <= checker.feeders(); feeder++) {
      byte[] query = SocketRequestor.byLink(GroupEncoding.linkAddress(feeder), true);
      isAnswered &= runQuery(feeder, allGroups(), query, "link");
    }
    return isAnswered;
  }

  private boolean runQuery(int feeder, List<Integer> groups, byte[] query, String kind) {
    SupervisedNode node = cluster.node(host);
    boolean wasHealthy = node.isHealthy();
    int disturbances = node.disturbances();
    long[] minVersions = checker.minVersions(feeder);
    SocketRequestor.Answer answer;
    try {
      InetSocketAddress address =
          new InetSocketAddress(SimulatedNetwork.address(host), FaultCluster.QUERY_PORT);
      answer = SocketRequestor.send(address, query, CONNECT_MILLIS, READ_TIMEOUT_MILLIS);
    } catch (IOException e) {
      if (wasHealthy && node.isHealthy() && node.disturbances() == disturbances) {
        fail(e, kind);
      }
      report.increment("queries_failed");
      unanswered.incrementAndGet();
      return false;
    }
    node.recordAnswer(disturbances);
    if (answer.status() != 0 || answer.finalStatus() != 0) {
      report.increment("queries_refused");
      unanswered.incrementAndGet();
      return false;
    }
    report.increment("queries_answered");
    answered.incrementAndGet();
    checkAnswer(feeder, groups, minVersions, answer, kind);
    return true;
  }

  // Handles a failure at a node that was running throughout the query.
  private void fail(IOException failure, String kind) {
    String text = "host " + host + ", by " + kind + ": " + failure;
    if (failure instanceof SocketTimeoutException) {
      report.violation(text);
    } else {
      report.increment("queries_failed_at_a_node_that_runs");
      report.log(text);
    }
  }

  private void checkAnswer(
      int feeder,
      List<Integer> queried,
      long[] minVersions,
      SocketRequestor.Answer answer,
      String kind) {
    List<String> errors = new ArrayList<>();
    Map<Integer, Long> answeredVersions = new HashMap<>();
    Map<Integer, Integer> clients = new TreeMap<>();
    Set<String> seen = new HashSet<>();
    for (ParsedClientData data : answer.clientData()) {
      ByteBuffer duid = ByteBuffer.wrap(HexFormat.of().parseHex(data.client()));
      int group = duid.getShort(6);
      int client = duid.getShort(8);
      long version = GroupEncoding.version(data);
      if (duid.get(5) != feeder || !queried.contains(group)) {
        errors.add(data.client() + " does not match the query");
        continue;
      }
      String address =
          HexFormat.of()
              .formatHex(
                  GroupEncoding.address(feeder, group, ConsistencyChecker.slot(client, version)));
      if (ConsistencyChecker.isEnded(version)
          || !data.leases().keySet().equals(Set.of(key(address)))) {
        errors.add(data.client() + " at version " + version + " holds " + data.leases().keySet());
      }
      if (!seen.add(data.client()) || !seen.add(address)) {
        errors.add(data.client() + " or its address appears twice");
      }
      Long before = answeredVersions.put(group, version);
      if (before != null && before != version) {
        errors.add("group " + group + " appears at versions " + before + " and " + version);
      }
      clients.merge(group, 1, Integer::sum);
    }
    clients.forEach(
        (group, count) -> {
          if (!kind.equals("client") && count != ConsistencyChecker.CLIENTS) {
            errors.add(count + " clients of group " + group + " (expected all or none)");
          }
        });
    errors.addAll(checker.check(feeder, minVersions, queried, answeredVersions));
    errors.forEach(text -> report.violation("host " + host + ", by " + kind + ": " + text));
  }

  private static String key(String address) {
    return "address/" + address + "/128";
  }
}
