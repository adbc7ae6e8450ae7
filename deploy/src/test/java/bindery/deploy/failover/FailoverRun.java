package bindery.deploy.failover;

import static bindery.deploy.failover.FailoverSite.NODES;
import static bindery.deploy.failover.FailoverSite.RELAY;
import static bindery.deploy.failover.FailoverSite.SERVER_HOST;
import static bindery.deploy.failover.FailoverSite.UNLISTED_HOST;
import static bindery.deploy.failover.FailoverSite.VIRTUAL_ADDRESS;
import static bindery.deploy.failover.FailoverSite.port;
import static bindery.deploy.failover.FailoverSite.waitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.client.RawDhcpOption;
import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.feeder.JsonPutLines;
import bindery.deploy.testbed.process.SystemCommands;
import bindery.deploy.testbed.router.SocketRequestor;
import java.io.IOException;
import java.net.ConnectException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Stops a feeder, and restarts, kills and disconnects nodes, while a relay queries through HAProxy
 * and through keepalived's virtual address. Prints how long each failover takes.
 */
final class FailoverRun {
  // The answer is larger than all socket buffers between a node and the relay.
  private static final int BINDINGS = 10_000;
  private static final byte[] ANY_LINK = new byte[16];
  private static final byte[] RELAY_ID = HexFormat.of().parseHex("0003000102005e1000aa");
  private static final byte[] CLIENT =
      HexFormat.of().parseHex(JsonPutLines.DUID_FORMAT.formatted(1));
  private static final int RELAY_TIMEOUT_MILLIS = 10_000;
  private static final int LONG_TIMEOUT_MILLIS = 120_000;
  private static final int ATTEMPTS_MAX = 100;
  private static final long QUERY_PAUSE_MILLIS = 20;

  private final PackagedProgram program;
  private final FailoverSite site;
  private final ExecutorService threads = Executors.newCachedThreadPool();

  private FailoverRun(Testbed testbed) throws IOException {
    program = testbed.program();
    site = new FailoverSite(testbed);
  }

  /** Runs the scenario with this number of nodes in the rolling restart. */
  static void run(Testbed testbed, int restarts) throws Exception {
    FailoverRun run = new FailoverRun(testbed);
    try {
      run.start();
      run.checkAccess();
      run.checkStoppedFeeder();
      run.checkRollingRestart(restarts);
      run.checkKilledNode();
      run.checkVanishedHost();
    } catch (Exception | AssertionError e) {
      run.site.printLogs();
      throw e;
    }
  }

  private void start() {
    site.awaitReady();
    PackagedProgram.CommandResult feed =
        program.runWithInput(
            JsonPutLines.of(0, BINDINGS),
            "feed",
            "json",
            "-",
            "--source",
            "kea",
            "--server",
            FailoverSite.api("n1"));
    assertThat(feed.exitCode()).as(feed.err()).isZero();
    site.awaitHealthy();
  }

  private void checkAccess() throws IOException {
    queryUntilAnswered(SERVER_HOST);
    awaitNodeLog("event=query by=tcp from=[" + RELAY + "]:", " proxy=[" + SERVER_HOST + "]:");
    checkUnlistedHostIsRefused();
    awaitNodeLog("event=requestor_not_listed from=[" + UNLISTED_HOST + "]:", " proxy=");
    checkUdp();

    // The server's host is a requestor too, and queries through its own HAProxy.
    List<String> query = new ArrayList<>(FailoverSite.SERVER.command());
    query.addAll(
        program.commandLine(
            "query", "client", HexFormat.of().formatHex(CLIENT), "--server", "::1"));
    SystemCommands.run(query);
    awaitNodeLog("event=query by=tcp from=[" + SERVER_HOST + "]:", " proxy=");
  }

  private void awaitNodeLog(String first, String second) {
    waitUntil(
        "a node logs " + first,
        () -> {
          for (String node : NODES) {
            if (site.node(node)
                .log()
                .lines()
                .anyMatch(l -> l.contains(first) && l.contains(second))) {
              return true;
            }
          }
          return false;
        });
  }

  private static void checkUnlistedHostIsRefused() throws IOException {
    for (String address : List.of(SERVER_HOST, VIRTUAL_ADDRESS)) {
      try (Socket socket = new Socket()) {
        socket.bind(new InetSocketAddress(UNLISTED_HOST, 0));
        socket.connect(port(address), LONG_TIMEOUT_MILLIS);
        socket.setSoTimeout(LONG_TIMEOUT_MILLIS);
        socket.getOutputStream().write(SocketRequestor.byClient(CLIENT, ANY_LINK, false));
        assertThat(socket.getInputStream().read()).as("a reply from " + address).isEqualTo(-1);
      } catch (SocketException e) {
        assertThat(e).hasMessageMatching("Connection reset.*|Broken pipe");
      }
    }
  }

  // A connected socket accepts a reply only from the address that it queried.
  private static void checkUdp() throws IOException {
    byte[] frame = SocketRequestor.byClient(CLIENT, ANY_LINK, false);
    try (DatagramSocket socket = new DatagramSocket(port(RELAY))) {
      socket.connect(port(VIRTUAL_ADDRESS));
      socket.setSoTimeout(1_000);
      DatagramPacket reply = new DatagramPacket(new byte[1_500], 1_500);
      waitUntil(
          "a UDP reply from the virtual address",
          () -> {
            socket.send(new DatagramPacket(frame, 2, frame.length - 2));
            socket.receive(reply);
            return true;
          });
      assertThat(RawDhcpOption.parse(reply.getData(), 4, reply.getLength()))
          .anyMatch(option -> option.code() == 45);
    }
  }

  // No Kea runs here, so the nodes must stay reachable although their data may be outdated.
  private void checkStoppedFeeder() throws Exception {
    String server = "--server=" + FailoverSite.api("n1");
    site.runAndKillFeeder("stopped");
    program.runSuccessfully("settings", "set", "--source-silent-after=1s", server);
    site.awaitUnfed();

    for (String address : List.of(SERVER_HOST, VIRTUAL_ADDRESS)) {
      queryUntilAnswered(address);
    }
    checkUnlistedHostIsRefused();
    checkUdp();

    // Only the one-time import remains, which is older than source-silent-after too.
    program.runSuccessfully("source", "remove", "stopped", server);
    site.awaitHealthy();
  }

  private void checkRollingRestart(int restarts) throws Exception {
    SteadyRelay throughProxy = new SteadyRelay(SERVER_HOST);
    SteadyRelay throughVirtual = new SteadyRelay(VIRTUAL_ADDRESS);
    // The leader goes first, and has the virtual address.
    int first = NODES.indexOf(moveLeaderToVirtualAddress());
    for (int i = 0; i < restarts; i++) {
      restart(NODES.get((first + i) % NODES.size()));
    }
    throughProxy.stop();
    throughVirtual.stop();
    System.out.println("rolling restart, HAProxy: " + throughProxy);
    System.out.println("rolling restart, keepalived: " + throughVirtual);

    assertThat(throughProxy.answered).hasPositiveValue();
    assertThat(throughProxy.failures).isEmpty();
    // A move of the address may reset a connection, but a stopping node refuses no query.
    assertThat(throughVirtual.answered).hasPositiveValue();
    assertThat(throughVirtual.failures).allMatch(IOException.class::isInstance);
  }

  private void restart(String node) throws Exception {
    PausedAnswer running = startAnswerThroughProxy(node);
    site.node(node).process().terminate();
    waitUntil(node + " closes its port", () -> isRefused(FailoverSite.address(node)));
    assertComplete(running.finish(), BINDINGS);
    assertThat(site.node(node).process().awaitExit(Cluster.TIMEOUT)).isZero();
    site.node(node).start();
    site.awaitHealthy();
  }

  private static boolean isRefused(String address) throws IOException {
    try (Socket socket = new Socket()) {
      socket.connect(port(address), RELAY_TIMEOUT_MILLIS);
      return false;
    } catch (ConnectException e) {
      return true;
    }
  }

  /** Starts a large answer through HAProxy, again and again until the given node sends it. */
  private PausedAnswer startAnswerThroughProxy(String node) throws Exception {
    for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      PausedAnswer answer = new PausedAnswer(SERVER_HOST);
      waitUntil("a node is blocked", () -> !FailoverSite.nodesBlockedByHaproxy().isEmpty());
      if (FailoverSite.nodesBlockedByHaproxy().contains(node)) {
        return answer;
      }
      assertComplete(answer.finish(), BINDINGS);
    }
    throw new AssertionError("HAProxy sends no query to " + node);
  }

  private void checkKilledNode() throws Exception {
    for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      String node = moveLeaderToVirtualAddress();
      PausedAnswer throughProxy = startAnswerThroughProxy(node);
      PausedAnswer throughVirtual = new PausedAnswer(VIRTUAL_ADDRESS);
      if (FailoverSite.holders().equals(List.of(node))) {
        kill(node, throughProxy, throughVirtual);
        return;
      }
      // A stall has moved the address, so a kill would not interrupt the second answer.
      assertComplete(throughProxy.finish(), BINDINGS);
      var unused = catchThrowable(throughVirtual::finish);
    }
    throw new AssertionError("the virtual address does not stay at the leader");
  }

  private void kill(String node, PausedAnswer throughProxy, PausedAnswer throughVirtual)
      throws Exception {
    long start = System.nanoTime();
    site.node(node).kill();
    measure(
        "SIGKILL",
        start,
        () -> retry(throughProxy, SERVER_HOST),
        () -> retry(throughVirtual, VIRTUAL_ADDRESS));
    site.node(node).start();
    site.awaitHealthy();
  }

  private void checkVanishedHost() throws Exception {
    String node = moveLeaderToVirtualAddress();
    PausedAnswer throughProxy = startAnswerThroughProxy(node);
    long start = System.nanoTime();
    FailoverSite.unplug(node);
    // An answer from the virtual address would end only at the relay's own timeout.
    measure(
        "vanished host",
        start,
        () -> retry(throughProxy, SERVER_HOST),
        () -> queryUntilAnswered(VIRTUAL_ADDRESS));
  }

  /** Runs both recoveries in parallel, prints their times, and checks the new serving node. */
  private void measure(String fault, long startNanos, Runnable proxy, Runnable virtual)
      throws Exception {
    List<Future<Long>> millis = new ArrayList<>();
    for (Runnable recovery : List.of(proxy, virtual)) {
      millis.add(
          threads.submit(
              () -> {
                recovery.run();
                return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
              }));
    }
    System.out.printf(
        "%s of the leader, whole answer after: HAProxy %d ms, keepalived %d ms%n",
        fault, millis.get(0).get(), millis.get(1).get());
    checkUnlistedHostIsRefused();
    checkUdp();
  }

  private static void retry(PausedAnswer interrupted, String address) {
    Throwable failure = catchThrowable(interrupted::finish);
    assertThat(failure).hasCauseInstanceOf(IOException.class);
    if (address.equals(SERVER_HOST)) {
      assertThat(failure.getCause())
          .as("HAProxy closes the connection")
          .isNotInstanceOf(SocketTimeoutException.class);
    }
    queryUntilAnswered(address);
  }

  private static void queryUntilAnswered(String address) {
    waitUntil(
        "an answer from " + address,
        () -> {
          byte[] query = SocketRequestor.byRelay(RELAY_ID, ANY_LINK, true);
          SocketRequestor.Answer answer =
              SocketRequestor.send(port(address), query, 1_000, RELAY_TIMEOUT_MILLIS);
          return answer.finalStatus() == 0 && answer.clientData().size() == BINDINGS;
        });
  }

  private static void assertComplete(SocketRequestor.Answer answer, int bindings) {
    assertThat(answer.finalStatus()).isZero();
    assertThat(answer.clientData().size()).isEqualTo(bindings);
  }

  private String moveLeaderToVirtualAddress() throws IOException {
    // The transfer itself may move the address.
    waitUntil(
        "the leader has the virtual address",
        () -> {
          String holder = FailoverSite.holders().get(0);
          program.runSuccessfully("move-leader", holder, "--server", FailoverSite.api(holder));
          site.awaitHealthy();
          return FailoverSite.holders().equals(List.of(holder));
        });
    return FailoverSite.holders().get(0);
  }

  /** Reads the first message of a large answer, and the rest in {@link #finish}. */
  private final class PausedAnswer {
    private final CompletableFuture<Boolean> resumed = new CompletableFuture<>();
    private final Future<SocketRequestor.Answer> answer;

    PausedAnswer(String address) throws InterruptedException {
      CountDownLatch paused = new CountDownLatch(1);
      answer =
          threads.submit(
              () ->
                  SocketRequestor.send(
                      port(address),
                      SocketRequestor.byRelay(RELAY_ID, ANY_LINK, true),
                      RELAY_TIMEOUT_MILLIS,
                      RELAY_TIMEOUT_MILLIS,
                      1,
                      () -> {
                        paused.countDown();
                        resumed.join();
                      }));
      assertThat(paused.await(LONG_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)).isTrue();
    }

    SocketRequestor.Answer finish() throws ExecutionException, InterruptedException {
      resumed.complete(true);
      return answer.get();
    }
  }

  /** Sends one small query after another, each on a new connection, and never retries. */
  private static final class SteadyRelay {
    final AtomicInteger answered = new AtomicInteger();
    final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    SteadyRelay(String address) {
      var unused =
          timer.scheduleWithFixedDelay(
              () -> query(address), 0, QUERY_PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void query(String address) {
      try {
        byte[] query = SocketRequestor.byClient(CLIENT, ANY_LINK, false);
        assertComplete(
            SocketRequestor.send(port(address), query, RELAY_TIMEOUT_MILLIS, RELAY_TIMEOUT_MILLIS),
            1);
        answered.incrementAndGet();
      } catch (IOException | AssertionError e) {
        failures.add(e);
      }
    }

    void stop() throws InterruptedException {
      timer.shutdown();
      assertThat(timer.awaitTermination(LONG_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)).isTrue();
    }

    @Override
    public String toString() {
      return answered + " answered, " + failures.size() + " failed " + failures;
    }
  }
}
