package bindery.deploy.testbed.network;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.process.RestartableProcess;
import bindery.deploy.testbed.process.SystemCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Simulates hosts as network namespaces, and can partition, delay or throttle the traffic between
 * them. This process's namespace routes between the hosts, so each direction can be cut separately.
 * Cut traffic is dropped silently, as by a failing switch.
 *
 * <p>Everything disappears when the process exits. Thread-safe.
 */
public final class SimulatedNetwork {
  // The base priority of the routing rules; each cut direction has one.
  private static final int PRIORITY = 100;

  // The table that routes packets to the delay. Its rules come after those that drop packets.
  private static final int DELAY_TABLE = 1_000;

  private final int hosts;
  private final Set<List<Integer>> cuts = new HashSet<>();
  private final Set<Integer> throttled = new HashSet<>();

  private SimulatedNetwork(int hosts) {
    this.hosts = hosts;
  }

  /** Creates hosts 1..{@code hosts} in this process's network and mount namespaces. */
  public static SimulatedNetwork of(int hosts) throws IOException {
    Files.writeString(Path.of("/proc/sys/net/ipv4/ip_forward"), "1\n");
    for (int host = 1; host <= hosts; host++) {
      host(host).create().connect("r" + host, address(host) + "/30");
      SystemCommands.run("ip address add " + gateway(host) + "/30 dev r" + host);
      host(host).ip("route add default via " + gateway(host));
    }
    return new SimulatedNetwork(hosts);
  }

  private static String gateway(int host) {
    return "10.77." + host + ".1";
  }

  public static String address(int host) {
    return "10.77." + host + ".2";
  }

  /** Returns the network that contains this process's addresses towards the hosts. */
  public static String requestors() {
    return "10.77.0.0/16";
  }

  public static NetworkNamespace host(int number) {
    return new NetworkNamespace("h" + number);
  }

  /**
   * Delays all packets between the hosts from now on. Traffic from and to this process is not
   * delayed. Call this at most once.
   *
   * @return the measured round-trip time between hosts 1 and 2
   */
  public Duration delay(Duration roundTrip, Path log) throws IOException {
    String oneWayMillis = String.valueOf(roundTrip.toMillis() / 2.0);
    var forwarder =
        new RestartableProcess(
            "delay", List.of("python3", "bench/delay.py", "delay", oneWayMillis), Map.of(), log);
    forwarder.start();
    forwarder.awaitLog("ready");
    SystemCommands.run("ip link set delay up txqueuelen 10000");
    SystemCommands.run("ip route add default dev delay table " + DELAY_TABLE);
    disableReversePathFilter("all");
    disableReversePathFilter("delay");
    for (int host = 1; host <= hosts; host++) {
      disableReversePathFilter("r" + host);
      SystemCommands.run(
          "ip rule add iif r%d priority %d table %d".formatted(host, DELAY_TABLE, DELAY_TABLE));
    }
    Duration measured = measureRoundTrip();
    assertThat(measured).as("the round-trip time").isGreaterThanOrEqualTo(roundTrip);
    return measured;
  }

  private static void disableReversePathFilter(String device) throws IOException {
    Files.writeString(Path.of("/proc/sys/net/ipv4/conf", device, "rp_filter"), "0\n");
  }

  // A connection to a closed port is refused after one round trip.
  private static Duration measureRoundTrip() {
    String script =
        """
        import socket, sys, timeit
        connect = lambda: socket.socket().connect_ex((sys.argv[1], 9))
        print(round(min(timeit.repeat(connect, number=1)) * 1e9))
        """;
    String nanos =
        SystemCommands.output(
            host(1).command("timeout", "60", "python3", "-c", script, address(2)));
    return Duration.ofNanos(Long.parseLong(nanos.strip()));
  }

  /** Drops the packets from one host to another. */
  public synchronized void cut(int from, int to) {
    if (cuts.add(List.of(from, to))) {
      rule("add", from, to);
    }
  }

  /** Reverts {@link #cut}. */
  public synchronized void heal(int from, int to) {
    if (cuts.remove(List.of(from, to))) {
      rule("del", from, to);
    }
  }

  private static void rule(String verb, int from, int to) {
    SystemCommands.run(
        "ip rule %s from %s to %s priority %d blackhole"
            .formatted(verb, address(from), address(to), PRIORITY + 10 * from + to));
  }

  /**
   * Drops the TCP connections that other hosts open to a port of this host, as a wrong firewall
   * rule does. Connections that the host opens itself continue to work.
   */
  public void blockPort(int host, int port) {
    portRule("add", host, port);
  }

  /** Removes the rule of {@link #blockPort}. */
  public void unblockPort(int host, int port) {
    portRule("del", host, port);
  }

  private static void portRule(String verb, int host, int port) {
    SystemCommands.run(
        "ip rule %s to %s ipproto tcp dport %d priority %d blackhole"
            .formatted(verb, address(host), port, PRIORITY + host));
  }

  /** Limits the traffic to a host to 3 Mbit/s, and drops packets that wait over half a second. */
  public synchronized void throttle(int host) {
    if (throttled.add(host)) {
      SystemCommands.run(
          "tc qdisc add dev r" + host + " root tbf rate 3mbit burst 32kb latency 500ms");
    }
  }

  /** Reverts {@link #throttle}. */
  public synchronized void unthrottle(int host) {
    if (throttled.remove(host)) {
      SystemCommands.run("tc qdisc del dev r" + host + " root");
    }
  }

  /** Cuts a host's outgoing traffic, its incoming traffic, or both. */
  public void isolate(int host, boolean out, boolean in) {
    for (int other = 1; other <= hosts; other++) {
      if (other != host && out) {
        cut(host, other);
      }
      if (other != host && in) {
        cut(other, host);
      }
    }
  }

  /** Restores all traffic from and to a host. */
  public void reconnect(int host) {
    for (int other = 1; other <= hosts; other++) {
      if (other != host) {
        heal(host, other);
        heal(other, host);
      }
    }
  }
}
