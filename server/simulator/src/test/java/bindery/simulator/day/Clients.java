package bindery.simulator.day;

import bindery.simulator.judge.Promise;
import bindery.simulator.judge.Promises;
import bindery.simulator.kea.KeaModel;
import bindery.simulator.kea.Lease;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Plays the DHCPv6 clients, and records their Replies as {@link Promises}. A client renews after
 * half of the lifetime, and asks again in the next tick if it gets no Reply. Odd numbers start on
 * link 2, and even ones on link 1.
 */
final class Clients {
  private static final int NEVER = Integer.MAX_VALUE;
  private static final int FIRST_CLIENT_OF_NEW_LINK = 300;
  private static final int FIRST_TEST_CLIENT = 500;
  private static final int SHORT_TIMER_PERCENT = 30;
  // A client's first port is its number. These bits lead to ports that nobody else has.
  private static final int MOVED_PORT = 1 << 10;
  private static final int NEW_ROUTER_PORT = 1 << 11;

  private final Site site;
  private final Promises promises;
  private final Map<Integer, Client> customers = new TreeMap<>();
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

  private static final class Client {
    final int number;
    int link;
    int port;
    int loopsUntil; // until then, it also asks between the ticks
    int due = NEVER; // when it next asks for a lease
    @Nullable Promise promise;

    Client(int number, int link) {
      this.number = number;
      this.link = link;
      port = number;
    }

    Client(int number) {
      this(number, 1 + number % 2);
    }

    boolean isPresent() {
      return due != NEVER;
    }
  }

  Clients(Site site, Promises promises) {
    this.site = site;
    this.promises = promises;
  }

  private int now() {
    return site.agenda().now();
  }

  private Client customer(int number) {
    return customers.computeIfAbsent(number, Client::new);
  }

  /** Lets each client ask whose time has come. */
  void askIfDue() {
    for (Client client : customers.values()) {
      if (client.due <= now()) {
        ask(client, site.serverOf(client.link));
      }
    }
  }

  /** Lets each client ask that is in a loop. Returns whether there is one. */
  boolean askIfLooping() {
    List<Client> looping =
        customers.values().stream()
            .filter(client -> client.isPresent() && client.loopsUntil > now())
            .toList();
    looping.forEach(client -> ask(client, site.serverOf(client.link)));
    return !looping.isEmpty();
  }

  /** Sends a Request, Renew or Rebind. */
  private void ask(Client client, Optional<KeaModel> server) {
    Promise held = client.promise != null && client.promise.isUsedAt(now()) ? client.promise : null;
    int hint = held == null ? KeaModel.NO_HINT : held.prefix();
    Lease lease =
        server
            .flatMap(kea -> kea.grant(client.number, client.link, hint, client.port))
            .orElse(null);
    if (lease == null) {
      client.due = now() + Day.TICK;
      return;
    }
    if (held != null && held.prefix() == lease.prefix()) {
      promises.extend(held, lease, server.orElseThrow(), client.port, now());
    } else {
      stopUsingPrefix(client); // the Reply has the old prefix with a lifetime of 0
      client.promise =
          promises.begin(
              lease, server.orElseThrow(), client.port, client.number < FIRST_TEST_CLIENT, now());
    }
    int percent = hasTwoTimers && client.number % 3 != 0 ? SHORT_TIMER_PERCENT : 50;
    client.due = now() + (int) (lease.valid() * percent / 100);
  }

  private void stopUsingPrefix(Client client) {
    if (client.promise != null) {
      client.promise.abandon(now());
      client.promise = null;
    }
  }

  private void leave(Client client, Optional<KeaModel> releasesAt) {
    Promise held = client.promise;
    if (held != null && held.isUsedAt(now())) {
      releasesAt
          .flatMap(kea -> kea.release(client.number, held.prefix()))
          .ifPresent(row -> promises.release(row, now()));
    }
    stopUsingPrefix(client);
    client.due = NEVER;
  }

  void arrive(int number) {
    if (!customer(number).isPresent()) {
      customer(number).due = now();
    }
  }

  void release(int number) {
    leave(customer(number), site.serverOf(customer(number).link));
  }

  void vanish(int number) {
    leave(customer(number), Optional.empty());
  }

  void redial(int number) {
    if (customer(number).isPresent()) {
      release(number);
      customer(number).due = now() + Day.TICK;
    }
  }

  void reboot(int number) {
    if (customer(number).isPresent()) {
      customer(number).due = now();
    }
  }

  void changePort(int number) {
    customer(number).port ^= MOVED_PORT;
    reboot(number);
  }

  void visitOtherServer(int number) {
    Client client = customer(number);
    Optional<KeaModel> other = site.otherThan(site.hostOf(client.link)).runningKea();
    if (client.isPresent() && other.isPresent()) {
      ask(client, other);
    }
  }

  /** Switches on the customers of a new link. */
  void populate(int link, int count) {
    for (int i = 0; i < count; i++) {
      int number = nextClientOfNewLink++;
      customers.put(number, new Client(number, link));
      arrive(number);
    }
  }

  /** Switches on clients that have never had a lease. */
  void addNewcomers(int count) {
    IntStream.rangeClosed(1, Day.NEWCOMERS)
        .map(index -> site.day().customers() + index)
        .filter(number -> !customers.containsKey(number))
        .limit(count)
        .forEach(this::arrive);
  }

  private List<Client> customersOn(int link) {
    return customers.values().stream().filter(client -> client.link == link).toList();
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
      stopUsingPrefix(client);
      client.link = toLink;
      reboot(client.number);
    }
  }

  void loopFor(int number, int seconds) {
    customer(number).loopsUntil = now() + seconds;
  }

  void shortenSomeTimers(boolean reconnectsAll) {
    hasTwoTimers = true;
    if (reconnectsAll) {
      rebootAll();
    }
  }

  void rebootAll() {
    customers.keySet().forEach(this::reboot);
  }

  /** Gives a customer its first lease, before the day starts. */
  void connect(int number, KeaModel server) {
    ask(customer(number), Optional.of(server));
  }

  /** Lets the clients of a link react to a new server. Half of them need a tick to notice. */
  void onServerChanged(int link, Reaction reaction) {
    for (Client client : customers.values()) {
      if (client.link == link && client.isPresent() && reaction != Reaction.AT_T1) {
        client.port ^= reaction == Reaction.NEW_PORTS ? NEW_ROUTER_PORT : 0;
        client.due = Math.min(client.due, now() + Day.TICK * (client.number / 2 % 2));
      }
    }
  }

  /** Returns the number of a new client that needs no route. */
  int newTestClient() {
    return nextTestClient++;
  }

  /** Lets a new test client ask a host once, and returns the action with which it releases. */
  Runnable test(Host host) {
    Client client = new Client(newTestClient());
    ask(client, host.runningKea());
    return () -> leave(client, host.runningKea());
  }
}
