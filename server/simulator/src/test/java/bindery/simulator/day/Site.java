package bindery.simulator.day;

import bindery.log.v1.Command;
import bindery.log.v1.Link;
import bindery.log.v1.Prefix;
import bindery.log.v1.PutLink;
import bindery.log.v1.SourceSubnet;
import bindery.model.Ipv6Address;
import bindery.simulator.cluster.SimulatedNode;
import bindery.simulator.judge.Promises;
import bindery.simulator.judge.Story;
import bindery.simulator.kea.KeaModel;
import bindery.simulator.kea.KeaSettings;
import bindery.simulator.time.EventLoop;
import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Holds what events act on: two routers with their clients, the Kea hosts A and B, the cluster and
 * the operator. At the start of the day, both routers use host A. Router 2 has link 2, and router 1
 * all other links.
 */
final class Site {
  private final Path directory;
  private final EventLoop loop;
  private final SimulatedNode node;
  private final Story story;
  private final Agenda agenda = new Agenda();
  private final Host hostA;
  private final Host hostB;
  private final Map<Integer, Host> hostByRouter = new HashMap<>();
  private final Clients clients;
  private final Operator operator;
  private int firstFeederDelay;
  private long randomNumbers;

  Site(
      Day day, Path directory, EventLoop loop, SimulatedNode node, Promises promises, Story story) {
    this.directory = directory;
    this.loop = loop;
    this.node = node;
    this.story = story;
    KeaSettings settings =
        new KeaSettings(day.lifetime(), day.hasAffinity(), day.pool(), 2, Optional.empty());
    hostA = new Host("A", this, settings);
    hostB = new Host("B", this, settings);
    hostByRouter.put(1, hostA);
    hostByRouter.put(2, hostA);
    clients = new Clients(this, promises);
    operator = new Operator(this);
    for (int link = 1; link <= 2; link++) {
      Link.Builder definition =
          Link.newBuilder()
              .setName("link" + link)
              .addPrefixes(prefix("2001:db8:" + link + "::", 64))
              .addPools(prefix("3fff:" + link + "::", 32))
              .addSubnets(
                  SourceSubnet.newBuilder().setSource(SimulatedNode.SOURCE).setSubnetId(link));
      node.execute(Command.newBuilder().setPutLink(PutLink.newBuilder().setLink(definition)));
    }
  }

  private static Prefix.Builder prefix(String address, int length) {
    return Prefix.newBuilder()
        .setAddress(ByteString.copyFrom(Ipv6Address.parse(address).toArray()))
        .setLength(length);
  }

  Path directory() {
    return directory;
  }

  EventLoop loop() {
    return loop;
  }

  SimulatedNode node() {
    return node;
  }

  Story story() {
    return story;
  }

  Agenda agenda() {
    return agenda;
  }

  Clients clients() {
    return clients;
  }

  Operator operator() {
    return operator;
  }

  List<Host> hosts() {
    return List.of(hostA, hostB);
  }

  /** Returns the host that an event names. */
  Host host(Event event) {
    return event.has(hostB.name()) ? hostB : hostA;
  }

  Host otherThan(Host host) {
    return host.equals(hostA) ? hostB : hostA;
  }

  /** Returns the host to which a link's router relays. */
  Host hostOf(int link) {
    return Objects.requireNonNull(hostByRouter.get(routerOf(link)));
  }

  private static int routerOf(int link) {
    return link == 2 ? 2 : 1;
  }

  /** Returns the host that no router uses. */
  Optional<Host> idleHost() {
    return Optional.of(otherThan(hostOf(1))).filter(other -> !other.equals(hostOf(2)));
  }

  /** Returns the server that answers the clients of a link; empty if none does. */
  Optional<KeaModel> serverOf(int link) {
    return hostOf(link).runningKea();
  }

  int links() {
    return 2;
  }

  void pointRouter(int router, Host host, Clients.Reaction reaction) {
    hostByRouter.put(router, host);
    for (int link = 1; link <= links(); link++) {
      if (routerOf(link) == router) {
        clients.onServerChanged(link, reaction);
      }
    }
  }

  /**
   * Stands in for the feeders' random numbers, which need only differ. They ignore the last bit.
   */
  long nextRandom() {
    return ++randomNumbers << 1;
  }

  /** Starts Kea, and gives each customer a lease from the last half of a lifetime. */
  void startKea(Day day) {
    hostA.kea().start();
    int count = day.customers();
    for (int number = 1; number <= count; number++) {
      int age = day.lifetime() / 2 * (count + 1 - number) / (count + 1) / Day.BEAT * Day.BEAT;
      agenda.moveTo(-age);
      hostA.setClock(-age);
      clients.connect(number, hostA.kea());
    }
    agenda.moveTo(0);
    hostA.setClock(0);
  }

  /** Makes the feeder of host A start later. It has an effect only at the start of the day. */
  void delayFirstFeeder(int seconds) {
    firstFeederDelay = seconds;
  }

  void startFeeders() {
    agenda.after(firstFeederDelay, hostA::startFeeder);
  }

  void killNodeFor(int seconds) {
    if (node.isUp()) {
      node.kill();
      hosts().forEach(Host::breakStreams);
      agenda.after(seconds, node::start);
    }
  }
}
