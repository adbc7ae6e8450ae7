package bindery.deploy.feed;

import bindery.deploy.testbed.router.ParsedClientData;
import bindery.deploy.testbed.router.SocketRequestor;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Generates a DHCPv6 server's events and lease list as input for the example feeder, and the
 * bindings expected from them. A client's number determines its scenario.
 */
record SimulatedDhcpServer(String subnet) {
  /** Infinite lifetimes. */
  private static final String LIFETIMES =
      ",\"iaid\":1,\"preferred\":4294967295,\"valid\":4294967295";

  private static final long CLTT = 1_764_000_000;

  // Client scenarios, selected by the client number.
  private static final int ALSO_GETS_PREFIX = 1;
  private static final int RENEWS_VIA_ANOTHER_RELAY = 2;
  private static final int RELEASES = 3;
  private static final int DECLINES = 4;
  private static final int EXPIRES = 5;
  private static final int CONFIRMS_DIRECTLY = 6;
  private static final int MOVES_TO_ANOTHER_RELAY = 7;
  private static final int SCENARIO_COUNT = 8;

  private static String client(int number) {
    return "0003000102005e%06x".formatted(number);
  }

  private static int relay(int number) {
    return switch (number % SCENARIO_COUNT) {
      case RENEWS_VIA_ANOTHER_RELAY -> 0xbb;
      case MOVES_TO_ANOTHER_RELAY -> 0xcc;
      case CONFIRMS_DIRECTLY -> 0;
      default -> 0xaa;
    };
  }

  private static boolean losesLease(int number) {
    int scenario = number % SCENARIO_COUNT;
    return scenario == RELEASES || scenario == DECLINES || scenario == EXPIRES;
  }

  private String line(String event, int number, long cltt, int relay, String lifetimes) {
    StringBuilder leases = new StringBuilder();
    leases.append("{\"address\":\"%s::%x\"%s}".formatted(subnet, 0x1000 + number, lifetimes));
    if (number % SCENARIO_COUNT == ALSO_GETS_PREFIX) {
      leases.append(
          ",{\"prefix\":\"3fff:%s:%x::/48\"%s}".formatted(lastGroup(), number, lifetimes));
    }
    String relays =
        "{\"hop\":0,\"link\":\"%s::1\",\"peer\":\"fe80::%x\",\"options\":\"%s\"}"
            .formatted(subnet, number, options(relay));
    return """
        {"event":"%s","client":"%s","cltt":%d,"leases":[%s],"relays":[%s]}
        """
        .formatted(event, client(number), cltt, leases, relay == 0 ? "" : relays);
  }

  private static String options(int relay) {
    return "0035000a0003000102005e1000%02x".formatted(relay);
  }

  /** Returns a client's events in order, one line each. */
  List<String> events(int number) {
    List<String> events = new ArrayList<>();
    events.add(line("grant", number, CLTT, 0xaa, LIFETIMES));
    String secondEvent =
        switch (number % SCENARIO_COUNT) {
          case RENEWS_VIA_ANOTHER_RELAY -> "renew";
          case RELEASES -> "release";
          case DECLINES -> "decline";
          case EXPIRES -> "expire";
          case CONFIRMS_DIRECTLY -> "confirm";
          case MOVES_TO_ANOTHER_RELAY -> "moved";
          default -> "";
        };
    if (!secondEvent.isEmpty()) {
      // An expiry is not an exchange, so it carries the CLT of the last exchange.
      long cltt = secondEvent.equals("expire") ? CLTT : CLTT + 60;
      events.add(
          line(
              secondEvent,
              number,
              cltt,
              relay(number),
              secondEvent.equals("renew") ? LIFETIMES : ""));
    }
    return events;
  }

  /**
   * Returns a client's line in the server's lease list, or empty if the client ends up with no
   * lease.
   */
  Optional<String> leaseListLine(int number) {
    long cltt = events(number).size() > 1 ? CLTT + 60 : CLTT;
    return losesLease(number)
        ? Optional.empty()
        : Optional.of(line("grant", number, cltt, relay(number), LIFETIMES));
  }

  /** Returns the lease list for a range of clients. */
  String leaseList(int first, int count) {
    StringBuilder lines = new StringBuilder();
    IntStream.range(first, first + count).forEach(i -> leaseListLine(i).ifPresent(lines::append));
    return lines.toString();
  }

  /** Returns the final bindings of a range of clients, in the format of {@link #formatBindings}. */
  SortedSet<String> expectedBindings(int first, int count) {
    SortedSet<String> expected = new TreeSet<>();
    for (int number = first; number < first + count; number++) {
      if (!losesLease(number)) {
        String link = "20010db8000" + lastGroup() + "0000%016x";
        String leases = "address/" + link.formatted(0x1000 + number) + "/128";
        if (number % SCENARIO_COUNT == ALSO_GETS_PREFIX) {
          leases += " prefix/3fff000%s%04x%020x/48".formatted(lastGroup(), number, 0);
        }
        int relay = relay(number);
        String header = "0c00" + link.formatted(1) + "fe80%028x".formatted(number);
        String relayData = relay == 0 ? "" : link.formatted(1) + header + options(relay);
        expected.add(client(number) + " " + leases + " " + relayData);
      }
    }
    return expected;
  }

  /** Returns the last group of the subnet, which is one digit. */
  private String lastGroup() {
    return subnet.substring(subnet.length() - 1);
  }

  /** Formats an answer's bindings like {@link #expectedBindings}, and fails on a duplicate. */
  static SortedSet<String> formatBindings(SocketRequestor.Answer answer) {
    SortedSet<String> bindings = new TreeSet<>();
    for (ParsedClientData data : answer.clientData()) {
      String line =
          data.client() + " " + String.join(" ", data.leases().keySet()) + " " + data.relayData();
      if (!bindings.add(line)) {
        throw new AssertionError("returned twice: " + line);
      }
    }
    return bindings;
  }
}
