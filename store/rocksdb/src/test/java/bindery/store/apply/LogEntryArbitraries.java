package bindery.store.apply;

import bindery.log.v1.Alive;
import bindery.log.v1.Apply;
import bindery.log.v1.Barrier;
import bindery.log.v1.BeginSync;
import bindery.log.v1.Command;
import bindery.log.v1.DeleteLink;
import bindery.log.v1.EndSync;
import bindery.log.v1.Group;
import bindery.log.v1.Item;
import bindery.log.v1.Lease.EndReason;
import bindery.log.v1.Link;
import bindery.log.v1.OpenSession;
import bindery.log.v1.PutLink;
import bindery.log.v1.RemoveSource;
import bindery.log.v1.Step;
import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.model.RemoteId;
import bindery.store.StoreSamples;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.Tuple;

/**
 * Generates random log entries for property tests, using so few clients, leases, links and times
 * that they often collide.
 */
public final class LogEntryArbitraries {
  record FeederName(String source, String feeder) {}

  static final List<FeederName> FEEDERS =
      List.of(new FeederName("kea", "a"), new FeederName("kea", "b"), new FeederName("isc", "a"));
  static final List<Duid> CLIENTS =
      List.of(StoreSamples.client(1), StoreSamples.client(2), StoreSamples.client(3));
  public static final List<Duid> RELAYS =
      List.of(Duid.parse("00:02:00:00:ab:cd:01"), Duid.parse("00:02:00:00:ab:cd:02"));
  static final List<RemoteId> REMOTES =
      List.of(RemoteId.parse("32473:01"), RemoteId.parse("32474:01"), RemoteId.parse("32473:0101"));
  static final List<LeaseKey> LEASES =
      List.of(
          StoreSamples.address("2001:db8:1::1"),
          StoreSamples.address("2001:db8:1::2"),
          StoreSamples.address("2001:db8:2::1"),
          StoreSamples.address("2001:db8:ffff::1"),
          StoreSamples.prefix("2001:db8:f000::/56"),
          StoreSamples.prefix("2001:db8:f000::/48"),
          StoreSamples.prefix("3fff:1::/48"));
  static final List<String> LINKS = List.of("edge-1", "edge-2", "edge-3");

  private static final Alive ALIVE = Alive.getDefaultInstance();
  private static final BeginSync BEGIN = BeginSync.getDefaultInstance();
  private static final EndSync END = EndSync.getDefaultInstance();

  /** Builds a log entry from the model's current state. */
  public interface Action {
    Command.Builder entry(ApplyModelMachine before);
  }

  /** Chooses a group's first sequence number or session, relative to the feeder's state. */
  enum SequenceMode {
    NEXT,
    RESENT,
    GAP,
    OLD_SESSION
  }

  record GroupSpec(FeederName feeder, SequenceMode mode, List<ItemSpec> items) {}

  /** Builds an item whose times are relative to cluster time. */
  interface ItemSpec {
    Item at(long seconds);
  }

  private LogEntryArbitraries() {}

  public static Arbitrary<Action> actions() {
    return Arbitraries.frequencyOf(
        Tuple.of(30, groupSpecs().list().ofMinSize(1).ofMaxSize(3).map(LogEntryArbitraries::send)),
        Tuple.of(6, opens()),
        Tuple.of(3, linkPuts()),
        Tuple.of(2, Arbitraries.of(LINKS).map(LogEntryArbitraries::linkDelete)),
        Tuple.of(3, Arbitraries.just(named(() -> step(Step.newBuilder()), "Purge"))),
        Tuple.of(1, Arbitraries.of("kea", "isc").map(LogEntryArbitraries::removeSource)),
        Tuple.of(1, Arbitraries.just(named(() -> barrier(), "Barrier"))));
  }

  // A failed run prints its actions.
  private static Action named(Supplier<Command.Builder> entry, String text) {
    return new Action() {
      @Override
      public Command.Builder entry(ApplyModelMachine before) {
        return entry.get();
      }

      @Override
      public String toString() {
        return text;
      }
    };
  }

  static Command.Builder step(Step.Builder step) {
    return Command.newBuilder().setStep(step);
  }

  private static Action removeSource(String source) {
    return named(
        () -> Command.newBuilder().setRemoveSource(RemoveSource.newBuilder().setSource(source)),
        "Remove[" + source + "]");
  }

  public static Command.Builder barrier() {
    return Command.newBuilder().setBarrier(Barrier.getDefaultInstance());
  }

  private static Action linkDelete(String name) {
    return named(
        () -> Command.newBuilder().setDeleteLink(DeleteLink.newBuilder().setName(name)),
        "Delete[" + name + "]");
  }

  record Open(FeederName feeder, int epochDelta) implements Action {
    @Override
    public Command.Builder entry(ApplyModelMachine before) {
      long epoch = before.feeder(feeder.source(), feeder.feeder()).epoch() + epochDelta;
      return Command.newBuilder()
          .setOpenSession(
              OpenSession.newBuilder()
                  .setSource(feeder.source())
                  .setFeeder(feeder.feeder())
                  .setEpoch(Math.max(1, epoch)));
    }
  }

  private static Arbitrary<Action> opens() {
    return Combinators.combine(Arbitraries.of(FEEDERS), Arbitraries.of(-1, 0, 0, 1)).as(Open::new);
  }

  private static Arbitrary<Action> linkPuts() {
    return Combinators.combine(
            Arbitraries.integers().between(1, LINKS.size()),
            Arbitraries.integers().between(0, 5),
            Arbitraries.of(-1L, -1L, -1L, 0L, 1L))
        .as(
            (number, shape, version) -> {
              PutLink.Builder put = PutLink.newBuilder().setLink(link(number, shape));
              if (version >= 0) {
                put.setExpectedVersion(version);
              }
              return named(
                  () -> Command.newBuilder().setPutLink(put),
                  "Put[edge-" + number + " shape " + shape + " version " + version + "]");
            });
  }

  static Link link(int number, int shape) {
    Link.Builder link = ApplyFixture.link("edge-" + number);
    // This pool is on every link, so it selects none once there are two.
    link.addPools(ApplyFixture.prefix("3fff::/20"));
    switch (shape) {
      case 1 -> link.addPools(ApplyFixture.prefix("2001:db8:f000::/40"));
      case 2 -> link.addPrefixes(ApplyFixture.prefix("2001:db8::/32"));
      case 3 -> link.addSubnets(ApplyFixture.subnet("kea", 17));
      case 4 -> link.addAliases(ApplyFixture.toByteString("fe80::1"));
      default -> {}
    }
    if (shape < 5) {
      link.addPrefixes(ApplyFixture.prefix("2001:db8:" + number + "::/64"));
    }
    return link.build();
  }

  private static Action send(List<GroupSpec> specs) {
    return new Action() {
      @Override
      public Command.Builder entry(ApplyModelMachine before) {
        return entryOf(specs, before);
      }

      @Override
      public String toString() {
        return specs.toString();
      }
    };
  }

  private static Command.Builder entryOf(List<GroupSpec> specs, ApplyModelMachine before) {
    Apply.Builder apply = Apply.newBuilder();
    Map<FeederName, Long> last = new HashMap<>();
    long now = before.now() - ApplyFixture.storeTime(0);
    for (GroupSpec spec : specs) {
      ApplyModelMachine.Feeder state =
          before.feeder(spec.feeder().source(), spec.feeder().feeder());
      long reached = last.getOrDefault(spec.feeder(), state.last());
      long first =
          switch (spec.mode()) {
            case NEXT, OLD_SESSION -> reached + 1;
            case RESENT -> Math.max(1, reached - 1);
            case GAP -> reached + 3;
          };
      boolean isOld = spec.mode() == SequenceMode.OLD_SESSION;
      Group.Builder group =
          Group.newBuilder()
              .setSource(spec.feeder().source())
              .setFeeder(spec.feeder().feeder())
              .setSession(isOld ? state.session() + 1_000_000 : state.session())
              .setFirstSequence(first);
      spec.items().forEach(item -> group.addItems(item.at(now)));
      apply.addGroups(group);
      if (!isOld && first <= reached + 1) {
        last.put(spec.feeder(), Math.max(reached, first + spec.items().size() - 1));
      }
    }
    return Command.newBuilder().setApply(apply);
  }

  private static Arbitrary<GroupSpec> groupSpecs() {
    Arbitrary<SequenceMode> modes =
        Arbitraries.frequency(
            Tuple.of(20, SequenceMode.NEXT),
            Tuple.of(3, SequenceMode.RESENT),
            Tuple.of(1, SequenceMode.GAP),
            Tuple.of(1, SequenceMode.OLD_SESSION));
    return Combinators.combine(
            Arbitraries.of(FEEDERS), modes, items().list().ofMinSize(1).ofMaxSize(3))
        .as(GroupSpec::new);
  }

  private static Arbitrary<ItemSpec> items() {
    return Arbitraries.frequencyOf(
        Tuple.of(1, Arbitraries.just(fixedItem("Alive", Item.newBuilder().setAlive(ALIVE)))),
        Tuple.of(
            1, Arbitraries.just(fixedItem("BeginSync", Item.newBuilder().setBeginSync(BEGIN)))),
        Tuple.of(1, Arbitraries.just(fixedItem("EndSync", Item.newBuilder().setEndSync(END)))),
        Tuple.of(3, Arbitraries.integers().between(-4, 2).map(AnonymousDecline::new)),
        Tuple.of(40, exchanges()));
  }

  private static ItemSpec fixedItem(String text, Item.Builder item) {
    Item built = item.build();
    return new ItemSpec() {
      @Override
      public Item at(long now) {
        return built;
      }

      @Override
      public String toString() {
        return text;
      }
    };
  }

  record AnonymousDecline(int delta) implements ItemSpec {
    @Override
    public Item at(long now) {
      LeaseKey lease = LEASES.get(Math.floorMod(delta, LEASES.size()));
      return ExchangeBuilder.withoutClient(now + delta).end(lease, EndReason.DECLINED).item();
    }
  }

  record LeaseSpec(LeaseKey key, int operation, int valid) {
    void addTo(ExchangeBuilder exchange, boolean putsOnly) {
      if (putsOnly || operation < 5) {
        exchange.put(key, valid == -1 ? -1 : valid / 2, valid);
      } else if (operation < 9) {
        exchange.end(key, EndReason.forNumber(operation - 5));
      } else {
        exchange.seen(key);
      }
    }
  }

  record ExchangeContext(int hint, int options, boolean copy) {
    void addTo(ExchangeBuilder exchange, Duid client) {
      switch (hint) {
        case 0, 1, 2 -> exchange.link(LINKS.get(hint));
        case 3 -> exchange.subnet(17);
        case 4 -> exchange.linkAddress("2001:db8:2::ff");
        case 5 -> exchange.linkAddress("fe80::1");
        default -> {}
      }
      // Each client stays on one line, and the last one has no relay.
      int number = CLIENTS.indexOf(client);
      if (number < RELAYS.size()) {
        exchange.relayed("by" + number);
        RELAYS.subList(0, number + 1).forEach(exchange::relay);
        REMOTES.subList(number, number + 2).forEach(exchange::remote);
      }
      exchange.options("o" + options);
      if (copy) {
        exchange.copy();
      }
    }
  }

  record ExchangeSpec(Duid client, int delta, ExchangeContext context, List<LeaseSpec> leases)
      implements ItemSpec {
    @Override
    public Item at(long now) {
      ExchangeBuilder exchange = ExchangeBuilder.of(client, now + delta);
      context.addTo(exchange, client);
      leases.forEach(lease -> lease.addTo(exchange, context.copy()));
      return exchange.item();
    }
  }

  private static Arbitrary<ItemSpec> exchanges() {
    Arbitrary<LeaseSpec> leases =
        Combinators.combine(
                Arbitraries.of(LEASES),
                Arbitraries.integers().between(0, 10),
                Arbitraries.of(-1, 4, 1_000_000, 1_000_000))
            .as(LeaseSpec::new);
    Arbitrary<ExchangeContext> context =
        Combinators.combine(
                Arbitraries.integers().between(0, 12),
                Arbitraries.integers().between(0, 2),
                Arbitraries.frequency(Tuple.of(5, false), Tuple.of(1, true)))
            .as(ExchangeContext::new);
    return Combinators.combine(
            Arbitraries.of(CLIENTS),
            Arbitraries.integers().between(-4, 2),
            context,
            leases.list().ofMaxSize(3).uniqueElements(LeaseSpec::key))
        .as(ExchangeSpec::new);
  }
}
