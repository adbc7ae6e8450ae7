package bindery.simulator.day;

import bindery.simulator.judge.Promise;
import bindery.simulator.judge.Promises;
import bindery.simulator.kea.HaUpdate;
import bindery.simulator.kea.KeaModel;
import bindery.simulator.kea.Lease;
import bindery.simulator.world.Leaseholder;
import bindery.simulator.world.Ledger;
import bindery.simulator.world.Population;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Lets the customers talk to the models of Kea. A client that gets no Reply asks again in the next
 * tick.
 */
final class Clients {
  private static final int FIRST_CLIENT_OF_NEW_LINK = 300;
  private static final int FIRST_TEST_CLIENT = 500;
  private static final int SHORT_TIMER_PERCENT = 30;
  // A client's first port is its number. These bits lead to ports that nobody else has.
  private static final int MOVED_PORT = 1 << 10;
  private static final int NEW_ROUTER_PORT = 1 << 11;

  private final Site site;
  private final Promises promises;
  private final Population<Client> customers = new Population<>(this::newClient);
  // The number of customers that each had.
  private final Map<Integer, Integer> abandonedLinks = new TreeMap<>();
  private int nextClientOfNewLink = FIRST_CLIENT_OF_NEW_LINK;
  private int nextTestClient = FIRST_TEST_CLIENT;
  private boolean hasTwoTimers;

  /** Says what clients do when their router moves to another server. */
  enum Reaction {
    AT_T1,
    REBIND,
    NEW_PORTS;

    static Reaction of(Event event) {
      return event.has("at-t1") ? AT_T1 : event.has("rebind") ? REBIND : NEW_PORTS;
    }
  }

  private static final class Client extends Leaseholder<Promise> {
    int link;
    int port;
    int loopsUntil; // until then, it also asks between the ticks

    Client(int number, Ledger<Promise> ledger) {
      super(number, ledger);
      link = linkOf(number);
      port = number;
    }

    Optional<Integer> prefixAt(int time) {
      return grants().stream().filter(it -> it.isUsedAt(time)).map(Promise::prefix).findFirst();
    }
  }

  Clients(Site site, Promises promises) {
    this.site = site;
    this.promises = promises;
  }

  private int now() {
    return site.agenda().now();
  }

  private Client newClient(int number) {
    return new Client(number, promises.ledger());
  }

  /** Lets each client ask whose time has come. */
  void askIfDue() {
    customers.due(now()).forEach(this::ask);
  }

  /** Lets each client ask that is in a loop. Returns whether there is one. */
  boolean askIfLooping() {
    List<Client> looping =
        customers.all().stream()
            .filter(client -> client.isPresent() && client.loopsUntil > now())
            .toList();
    looping.forEach(this::ask);
    return !looping.isEmpty();
  }

  private void ask(Client client) {
    ask(client, site.serverOf(client.link));
  }

  /** Sends a Request, Renew or Rebind. */
  private void ask(Client client, Optional<KeaModel> server) {
    int number = client.number();
    int hint = client.prefixAt(now()).orElse(KeaModel.NO_HINT);
    Lease lease =
        server.flatMap(kea -> kea.grant(number, client.link, hint, client.port)).orElse(null);
    if (lease == null) {
      client.askAt(now() + Day.TICK);
      return;
    }
    if (lease.prefix() != hint) {
      client.abandon(now()); // the Reply has the old prefix with a lifetime of 0
    }
    Promise promise =
        new Promise(lease, server.orElseThrow(), client.port, number < FIRST_TEST_CLIENT, now());
    promises.recordReply(promise);
    client.accept(promise);
    if (hasTwoTimers && number % 3 != 0) {
      client.askAt(now() + lease.valid() * SHORT_TIMER_PERCENT / 100);
    }
  }

  private void leave(Client client, Optional<KeaModel> releasesAt) {
    Optional<Lease> row =
        client
            .prefixAt(now())
            .flatMap(prefix -> releasesAt.flatMap(kea -> kea.release(client.number(), prefix)));
    if (row.isPresent()) {
      promises.recordRelease(row.get(), now());
      client.release(now());
    } else {
      client.abandon(now());
    }
  }

  void arrive(int number) {
    if (!customers.get(number).isPresent()) {
      customers.get(number).askAt(now());
    }
  }

  void release(int number) {
    leave(customers.get(number), site.serverOf(customers.get(number).link));
  }

  void vanish(int number) {
    leave(customers.get(number), Optional.empty());
  }

  void redial(int number) {
    if (customers.get(number).isPresent()) {
      release(number);
      customers.get(number).askAt(now() + Day.TICK);
    }
  }

  void reboot(int number) {
    if (customers.get(number).isPresent()) {
      customers.get(number).askAt(now());
    }
  }

  void changePort(int number) {
    customers.get(number).port ^= MOVED_PORT;
    reboot(number);
  }

  /** Runs two exchanges in one second, and delays the update of the first. */
  void overtake(int number, String exchanges, boolean delaysPartner, int seconds) {
    Client client = customers.get(number);
    Optional<KeaModel> server = site.serverOf(client.link);
    if (server.isEmpty()) {
      return;
    }
    Runnable ask = () -> ask(client);
    Runnable release = () -> release(number);
    Runnable delivery =
        server.get().holdUpdates(exchanges.equals("return") ? release : ask, delaysPartner);
    client.port ^= exchanges.equals("move") ? MOVED_PORT : 0;
    (exchanges.equals("release") ? release : ask).run();
    if (seconds == 0) {
      delivery.run();
    } else {
      site.agenda().after(seconds, delivery);
    }
  }

  /** Changes a client's lease on each running server, as a command does. Kea sends no update. */
  void changeLease(int number, Function<Lease, HaUpdate> change) {
    for (Promise grant : customers.get(number).grants()) {
      site.hosts()
          .forEach(
              host -> host.runningKea().ifPresent(kea -> kea.apply(change.apply(grant.row()))));
    }
  }

  void backdateLease(int number, int seconds) {
    int other = newTestClient();
    changeLease(
        number,
        old ->
            new HaUpdate(
                new Lease(
                    old.prefix(),
                    other,
                    old.cltt() - seconds,
                    old.valid(),
                    old.state(),
                    old.port()),
                false));
  }

  void reserve(int number) {
    Client client = customers.get(number);
    Optional<KeaModel> server = site.serverOf(client.link);
    for (Promise grant : client.grants()) {
      if (server.filter(kea -> kea.holds(grant.row())).isPresent()) {
        server.get().apply(new HaUpdate(grant.row(), true));
        client.abandon(now());
        ask(client);
      }
    }
  }

  void visitOtherServer(int number) {
    Client client = customers.get(number);
    Optional<KeaModel> other = site.otherThan(site.hostOf(client.link)).runningKea();
    if (client.isPresent() && other.isPresent()) {
      ask(client, other);
    }
  }

  /** Switches on the customers of a new link. */
  void populate(int link, int count) {
    for (int i = 0; i < count; i++) {
      int number = nextClientOfNewLink++;
      customers.get(number).link = link;
      arrive(number);
    }
  }

  /** Switches on clients that have never had a lease. */
  void addNewcomers(int count) {
    IntStream.rangeClosed(1, Day.NEWCOMERS)
        .map(index -> site.day().customers() + index)
        .filter(number -> !customers.contains(number))
        .limit(count)
        .forEach(this::arrive);
  }

  private List<Client> customersOn(int link) {
    return customers.all().stream().filter(client -> client.link == link).toList();
  }

  /** Returns whether all customers of a link have left or moved, and they were at least so many. */
  boolean hasAbandonedLink(int customersMin) {
    return abandonedLinks.values().stream().anyMatch(count -> count >= customersMin);
  }

  void leaveLink(int link, boolean releases) {
    abandonedLinks.put(link, customersOn(link).size());
    customersOn(link)
        .forEach(client -> leave(client, releases ? site.serverOf(link) : Optional.empty()));
  }

  /** Moves the customers of a link to another one. They drop their prefixes without a Release. */
  void moveAll(int fromLink, int toLink) {
    abandonedLinks.put(fromLink, customersOn(fromLink).size());
    for (Client client : customersOn(fromLink)) {
      client.link = toLink;
      if (client.isPresent()) {
        client.abandon(now());
        client.askAt(now());
      }
    }
  }

  void loopFor(int number, int seconds) {
    customers.get(number).loopsUntil = now() + seconds;
  }

  void shortenSomeTimers(boolean reconnectsAll) {
    hasTwoTimers = true;
    if (reconnectsAll) {
      rebootAll();
    }
  }

  void rebootAll() {
    customers.all().forEach(client -> reboot(client.number()));
  }

  /** Gives a customer its first lease, before the day starts. */
  void connect(int number, KeaModel server) {
    ask(customers.get(number), Optional.of(server));
  }

  /** Lets the clients of a link react to a new server. Half of them need a tick to notice. */
  void onServerChanged(int link, Reaction reaction) {
    for (Client client : customers.all()) {
      if (client.link == link && client.isPresent() && reaction != Reaction.AT_T1) {
        client.port ^= reaction == Reaction.NEW_PORTS ? NEW_ROUTER_PORT : 0;
        client.askAt(Math.min(client.due(), now() + Day.TICK * (client.number() / 2 % 2)));
      }
    }
  }

  /** Returns the number of a new client that needs no route. */
  int newTestClient() {
    return nextTestClient++;
  }

  /** Lets a new test client ask a host once, and returns the action with which it releases. */
  Runnable test(Host host) {
    Client client = newClient(newTestClient());
    ask(client, host.runningKea());
    return () -> leave(client, host.runningKea());
  }
}
