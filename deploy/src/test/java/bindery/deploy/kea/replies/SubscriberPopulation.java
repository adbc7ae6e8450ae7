package bindery.deploy.kea.replies;

import bindery.deploy.kea.SubscriberLine;
import bindery.deploy.kea.SubscriberNetwork.Port;
import bindery.deploy.kea.replies.LineGrant.Origin;
import bindery.deploy.testbed.client.DhcpLease.Ia;
import bindery.deploy.testbed.client.RawDhcpMessage;
import bindery.deploy.testbed.kea.KeaServer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;

/** Chooses, from a seed, what a group of clients and Kea's administrator do. */
final class SubscriberPopulation {
  private static final List<Port> PORTS = List.of(Port.values());
  private static final int SIZE = 30;
  private static final int LINES_MAX = 256;
  private static final int ADMIN_SECONDS = 7_200;
  private static final List<Integer> ALL = List.of(RawDhcpMessage.IA_NA, RawDhcpMessage.IA_PD);

  private final Random random;
  private final KeaRecords records;
  private final List<SubscriberLine> lines;
  private final List<Subscriber> subscribers = new ArrayList<>();
  private int nextLine;

  /**
   * Creates the clients.
   *
   * @param group distinguishes the clients and lines from those of other populations
   * @param lines receives every line that a client uses
   */
  SubscriberPopulation(int group, long seed, KeaRecords records, List<SubscriberLine> lines) {
    random = new Random(seed);
    this.records = records;
    this.lines = lines;
    nextLine = group * LINES_MAX + 1;
    for (int number = 0; number < SIZE; number++) {
      Port port = number == 0 ? Port.VLAN : PORTS.get(number % PORTS.size());
      Ia prefix = Ia.prefix(1);
      Ia address = Ia.address(1);
      List<Ia> ias =
          switch (number % 4) {
            case 1 -> List.of(prefix);
            case 2 -> List.of(address, prefix, Ia.prefix(2));
            default -> List.of(address, prefix);
          };
      subscribers.add(new Subscriber(duid(group, number), ias, newLine(port), records));
      if (number % 7 == 3) { // a router with a second line on the same link
        List<Ia> second = List.of(Ia.prefix(9));
        subscribers.add(new Subscriber(duid(group, number), second, newLine(port), records));
      }
    }
  }

  /** Returns a client's DUID. Client 0 has a reservation. */
  static String duid(int group, int number) {
    return "0003000102005e%04x%02x".formatted(group, number);
  }

  List<String> duids() {
    return subscribers.stream().map(Subscriber::duid).distinct().toList();
  }

  private SubscriberLine newLine(Port port) {
    SubscriberLine line = new SubscriberLine(port, nextLine++);
    lines.add(line);
    return line;
  }

  /** Lets each client do one thing, or nothing. */
  void act() throws IOException {
    for (Subscriber subscriber : subscribers) {
      act(subscriber, random.nextInt(100));
    }
  }

  /** Lets each client end its leases right after a grant or renewal. Some then get them again. */
  void flap() throws IOException {
    for (Subscriber client : subscribers) {
      client.ask(client.hasLeases() ? RawDhcpMessage.RENEW : RawDhcpMessage.REQUEST);
      int roll = random.nextInt(4);
      if (roll == 0 && client.line().port() != Port.DSL) {
        client.giveBack(RawDhcpMessage.DECLINE, List.of(RawDhcpMessage.IA_NA));
      } else {
        client.giveBack(RawDhcpMessage.RELEASE, ALL);
      }
      if (roll == 1) {
        client.ask(RawDhcpMessage.REQUEST);
      }
    }
  }

  private void act(Subscriber client, int roll) throws IOException {
    if (!client.hasLeases()) {
      if (roll < 75) {
        client.ask(RawDhcpMessage.REQUEST);
      }
    } else if (roll < 15) {
      client.ask(RawDhcpMessage.RENEW);
    } else if (roll < 20) {
      client.ask(RawDhcpMessage.REBIND);
    } else if (roll < 28) {
      client.renewDirectly();
    } else if (roll < 40) {
      client.giveBack(RawDhcpMessage.RELEASE, ALL);
    } else if (roll < 44) {
      client.giveBack(RawDhcpMessage.RELEASE, ALL);
      client.ask(RawDhcpMessage.REQUEST);
    } else if (roll < 47) {
      client.giveBack(RawDhcpMessage.RELEASE, List.of(RawDhcpMessage.IA_PD));
    } else if (roll < 50 && client.line().port() != Port.DSL) { // its pool is small
      client.giveBack(RawDhcpMessage.DECLINE, List.of(RawDhcpMessage.IA_NA));
    } else if (roll < 56) {
      client.reboot();
      client.ask(
          client.line().port() == Port.DSL ? RawDhcpMessage.REQUEST : RawDhcpMessage.SOLICIT);
    } else if (roll < 70) {
      Port other = PORTS.get(random.nextInt(PORTS.size()));
      client.moveTo(newLine(roll < 65 ? client.line().port() : other));
      if (roll % 3 == 0) {
        client.reboot();
      }
      client.ask(client.hasLeases() ? RawDhcpMessage.REBIND : RawDhcpMessage.REQUEST);
    } else if (roll < 78 && client.line().port() == Port.FIBRE) {
      client.register();
    }
  }

  /** Deletes some prefixes, changes the length of others, and gives others to another client. */
  void administer(KeaServer kea) throws IOException {
    long now = System.currentTimeMillis();
    List<LineGrant> candidates =
        records.replies.latest().stream()
            .filter(grant -> grant.lease().endsWith("/56"))
            .filter(grant -> grant.validUntil() > now + 60_000 && duids().contains(grant.client()))
            .sorted(Comparator.comparing(LineGrant::lease))
            .toList();
    int first = random.nextInt(Math.max(1, candidates.size()));
    for (int i = 0; i < Math.min(3, candidates.size()); i++) {
      LineGrant grant = candidates.get((first + i) % candidates.size());
      String key =
          "{ \"type\": \"IA_PD\", \"ip-address\": \"%s\" }"
              .formatted(Subscriber.text(grant.lease()));
      JsonNode found = kea.command("lease6-get", key);
      if (found.path("arguments").path("state").asInt(-1) != 0) {
        continue; // Kea ended it without a word to the client
      }
      if (i == 0) {
        kea.execute("lease6-del", key);
        records.delete(grant.lease(), grant.client(), System.currentTimeMillis());
      } else {
        update(kea, grant, (ObjectNode) found.get("arguments"), i == 1);
      }
    }
  }

  private void update(KeaServer kea, LineGrant grant, ObjectNode lease, boolean changesLength)
      throws IOException {
    String client = changesLength ? grant.client() : "0003000102005effffff";
    String key = changesLength ? grant.lease().replace("/56", "/60") : grant.lease();
    lease.put("prefix-len", changesLength ? 60 : 56).put("duid", client);
    lease.put("valid-lft", ADMIN_SECONDS).put("preferred-lft", ADMIN_SECONDS).remove("cltt");
    long now = System.currentTimeMillis();
    kea.execute("lease6-update", lease.toString());
    long until = now + ADMIN_SECONDS * 1_000L;
    records.grant(new LineGrant(key, client, grant.line, Origin.SERVER, now, until), now, false);
  }
}
