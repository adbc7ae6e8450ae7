package bindery.deploy.lookup;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.cluster.Ports;
import bindery.deploy.testbed.router.NodeLeaseQueries;
import bindery.model.Ipv6Address;
import bindery.v1.FeedGrpc;
import bindery.v1.Link;
import bindery.v1.Prefix;
import bindery.v1.PutLinkRequest;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs {@link LargeCall}s against one packaged node, and checks meanwhile that a router and a help
 * desk get every answer.
 *
 * <p>Each relay has granted {@value #LINES} prefixes, with the options of a router and an access
 * node. Behind relay 0, five clients have held each prefix in turn.
 */
final class LookupLoad implements AutoCloseable {
  static final int LINES = 10_000;

  private static final int LINES_PER_ACCESS_NODE = 10;
  private static final int RELAYS_PER_COMMAND = 5;
  private static final int PREFIXES_PER_LINK = 900;
  private static final long QUERY_PAUSE_MILLIS = 200;

  private final Cluster cluster;
  private final List<ManagedChannel> channels = new ArrayList<>();

  /** Counts the calls that read their reply, and the router's queries. */
  record Outcome(
      int complete, List<LargeCall> busy, int cancelled, int queries, long slowestQueryMillis) {
    @Override
    public String toString() {
      return "%s complete, %s busy, %s cancelled; %s queries, the slowest %s ms"
          .formatted(complete, busy.size(), cancelled, queries, slowestQueryMillis);
    }
  }

  LookupLoad(Path directory, Map<String, String> environment) throws Exception {
    PackagedProgram program = PackagedProgram.unpack(directory);
    cluster =
        Cluster.onLoopback(program, directory.resolve("cluster"), 1, Ports.freeBase())
            .setEnvironment(environment)
            .start();
  }

  Node node() {
    return cluster.node(1);
  }

  static String relayId(int number) {
    return "00030001020000%06x".formatted(number);
  }

  /** Defines a link for each of the relays 0 to {@code lastRelay}, and feeds their leases. */
  void feed(int lastRelay) {
    cluster.awaitServing(1);
    FeedGrpc.FeedBlockingStub feed = FeedGrpc.newBlockingStub(connect().api());
    for (int relay = 0; relay <= lastRelay; relay++) {
      var unused = feed.putLink(PutLinkRequest.newBuilder().setLink(link(relay)).build());
    }
    long cltt = Instant.now().getEpochSecond() - 60;
    StringBuilder lines = new StringBuilder();
    for (int relay = 0; relay <= lastRelay; relay++) {
      for (int line = 0; line < LINES; line++) {
        lines.append(grant(relay, line, cltt));
      }
      if (relay == lastRelay || (relay + 1) % RELAYS_PER_COMMAND == 0) {
        cluster.feed(1, lines.toString());
        lines.setLength(0);
      }
    }
  }

  private static Link.Builder link(int relay) {
    Link.Builder link = Link.newBuilder().setName("link-" + relay);
    for (int i = 0; i < PREFIXES_PER_LINK; i++) {
      byte[] address = Ipv6Address.parse("2001:db8:%x:%x::".formatted(relay, i)).toArray();
      link.addPrefixes(Prefix.newBuilder().setAddress(ByteString.copyFrom(address)).setLength(64));
    }
    return link;
  }

  private static String grant(int relay, int line, long cltt) {
    int holders = relay == 0 ? 5 : 1;
    int client = relay * LINES + line;
    String router = option(18, "ae" + relay + ".demux0") + "0035000a" + relayId(relay);
    String accessNode =
        option(18, "olt" + relay + ".north.example.net xpon 0/1/2:" + line)
            + option(37, "\0\0\0\1access-line-" + client)
            + option(38, "customer-" + client + "@example.net")
            + "0035000a"
            + relayId(LINES + client / LINES_PER_ACCESS_NODE);
    return """
        {"op":"put","client":"0003000102005e%06x","prefix":"3fff:%x:%x::/56","iaid":1,\
        "preferred":86400,"valid":86400,"cltt":%s,"hostname":"router-%s.customers.example.net",\
        "relays":[{"hop":1,"link":"2001:db8:%x::1","peer":"fe80::1","options":"%s"},\
        {"hop":0,"link":"::","peer":"fe80::1","options":"%s"}]}
        """
        .formatted(
            client,
            relay,
            line / holders,
            cltt + line % holders,
            client,
            relay,
            router,
            accessNode);
  }

  private static String option(int code, String text) {
    return "%04x%04x".formatted(code, text.length())
        + HexFormat.of().formatHex(text.getBytes(StandardCharsets.US_ASCII));
  }

  private LargeCall.Target connect() {
    ManagedChannel channel =
        NettyChannelBuilder.forTarget(node().apiAddress())
            .usePlaintext()
            .flowControlWindow(64 << 10)
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .build();
    channels.add(channel);
    return new LargeCall.Target(
        new InetSocketAddress(url("/").getHost(), node().httpPort()), channel);
  }

  private URI url(String path) {
    return URI.create("http://" + node().httpAddress() + path);
  }

  /** Returns the last line of the reply. */
  JsonNode get(String path) throws IOException {
    URLConnection connection = url(path).toURL().openConnection(Proxy.NO_PROXY);
    connection.setReadTimeout((int) Cluster.TIMEOUT.toMillis());
    try (InputStream in = connection.getInputStream()) {
      List<JsonNode> lines =
          new ObjectMapper().readerFor(JsonNode.class).<JsonNode>readValues(in).readAll();
      return lines.get(lines.size() - 1);
    }
  }

  /** Starts the calls without reading their replies, until the result is closed. */
  AutoCloseable stall(List<LargeCall> calls) throws IOException {
    LargeCall.Target target = connect();
    List<AutoCloseable> open = new ArrayList<>();
    for (LargeCall call : calls) {
      open.add(call.stall(target));
    }
    return () -> {
      for (AutoCloseable call : open) {
        call.close();
      }
    };
  }

  /**
   * Starts all calls at once, and cancels those that have not ended at the limit. On a slow
   * machine, it waits up to two more minutes for the first complete reply.
   */
  Outcome run(List<LargeCall> calls, Duration limit) throws Exception {
    LargeCall.Target target = connect();
    ExecutorService clients = Executors.newCachedThreadPool();
    try {
      AtomicBoolean hasReply = new AtomicBoolean();
      List<Future<Boolean>> replies = new ArrayList<>();
      for (LargeCall call : calls) {
        replies.add(
            clients.submit(
                () -> {
                  boolean isComplete = call.read(target);
                  hasReply.compareAndSet(false, isComplete);
                  return isComplete;
                }));
      }
      clients.shutdown();
      long deadline = System.nanoTime() + limit.toNanos();
      int queries = 0;
      long slowestMillis = 0;
      do {
        queries++;
        slowestMillis = Math.max(slowestMillis, queryAsRouter());
      } while (!clients.awaitTermination(QUERY_PAUSE_MILLIS, TimeUnit.MILLISECONDS)
          && System.nanoTime() - deadline < (hasReply.get() ? 0 : Cluster.TIMEOUT.toNanos()));
      assertOneAddressIsAnswered();
      int complete = 0;
      int cancelled = 0;
      List<LargeCall> busy = new ArrayList<>();
      for (int i = 0; i < calls.size(); i++) {
        if (!replies.get(i).isDone()) {
          cancelled++;
        } else if (replies.get(i).get()) {
          complete++;
        } else {
          busy.add(calls.get(i));
        }
      }
      return new Outcome(complete, busy, cancelled, queries, slowestMillis);
    } finally {
      clients.shutdownNow();
      node().process().requireAlive();
    }
  }

  private long queryAsRouter() throws IOException {
    long start = System.nanoTime();
    assertThat(NodeLeaseQueries.byRelayId(node(), relayId(1))).hasSize(LINES);
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
  }

  void assertOneAddressIsAnswered() throws IOException {
    assertThat(get("/api/v1/leases?q=3fff:1:7::1").get("leases")).hasSize(1);
    assertThat(get("/api/v1/history?q=3fff:0:7::1").findValues("client")).hasSize(5);
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
    cluster.close();
  }
}
