package bindery.deploy.relay;

import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.process.RestartableProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Plays the scenario of {@link ManyLinksLong}. */
final class ManyLinksRun {
  private static final int ROUNDS = 3;

  private ManyLinksRun() {}

  private static String prefix(int client) {
    return "3fff:%x::/56".formatted(client);
  }

  private static String put(SingleNodeRelay relay, int client, int link) {
    return relay.put(
        client,
        prefix(client),
        SingleNodeRelay.hop(0, "2001:db8:%x::1".formatted(link), "fe80::1", ""));
  }

  private static String route(int client, int link) {
    return prefix(client) + " via fe80::1 dev v" + link;
  }

  static void run(Testbed testbed, int links, String active) throws Exception {
    SingleNodeRelay relay = new SingleNodeRelay(testbed, active);
    String mode = active.equals("any") ? "mode=shared_subscription" : "mode=polling";
    relay.links(IntStream.rangeClosed(1, links).mapToObj("2001:db8:%x::/64"::formatted).toList());
    List<String> lines = new ArrayList<>();
    List<String> expected = new ArrayList<>();
    StringBuilder ports = new StringBuilder();
    for (int link = 1; link <= links; link++) {
      // No carrier and no link-local address: the kernel would be busy with those for minutes.
      ports.append(
          """
          link add v%1$d type veth peer name c%1$d
          link set v%1$d addrgenmode none up
          address add 2001:db8:%1$x::1/64 dev v%1$d nodad
          """
              .formatted(link));
      lines.add(put(relay, link, link));
      expected.add(route(link, link));
    }
    relay.ip(ports.toString());
    relay.feed(lines);

    long startNanos = System.nanoTime();
    RestartableProcess service = relay.startRoutes("");
    relay.router().awaitRoutes(expected);
    System.out.printf(
        "%d links, %s: all routes %.1f s after the start%n", links, mode, secondsSince(startNanos));
    service.awaitLog(mode);
    for (int round = 1; round <= ROUNDS; round++) {
      relay.tick();
      startNanos = System.nanoTime();
      relay.feed(List.of(relay.end(round, prefix(round)), put(relay, links + round, links)));
      long fedNanos = System.nanoTime();
      expected.remove(route(round, round));
      expected.add(route(links + round, links));
      relay.router().awaitRoutes(expected);
      System.out.printf(
          "%d links, %s: a new and a released prefix took %.1f s after the feeder exited,"
              + " %.1f s after it started%n",
          links, mode, secondsSince(fedNanos), secondsSince(startNanos));
    }
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }
}
