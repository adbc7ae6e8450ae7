package bindery.simulator.day;

import static bindery.simulator.day.Choice.ANY_CLIENT;
import static bindery.simulator.day.Choice.CUSTOMER;
import static bindery.simulator.day.Choice.DURATION;
import static bindery.simulator.day.Choice.FOREVER;
import static bindery.simulator.day.Choice.HOST;
import static bindery.simulator.day.Frequency.AT_START;
import static bindery.simulator.day.Frequency.HA_DAY;
import static bindery.simulator.day.Frequency.OCCASIONAL;
import static bindery.simulator.day.Frequency.PLANNED_JOB;
import static bindery.simulator.day.Frequency.ROUTINE;
import static bindery.simulator.day.Frequency.SECOND_HOST;
import static bindery.simulator.day.Frequency.SECOND_HOST_EARLY;
import static bindery.simulator.day.Frequency.TROUBLE;
import static bindery.simulator.day.Scope.ALL;
import static bindery.simulator.day.Scope.CSV;
import static bindery.simulator.day.Scope.HA;
import static bindery.simulator.day.Scope.HA_PAIR;
import static bindery.simulator.day.Scope.PAIR;
import static bindery.simulator.day.Scope.SINGLE;

import bindery.simulator.judge.Labels;
import bindery.simulator.kea.HaUpdate;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Lists what can happen on a day. To add an event, add a constant with its frequency, its setups,
 * its sentence for the story, its action and its choices. Each kind draws from its own generator,
 * so a new one changes no other event.
 *
 * <p>An action must not read the node's state, or two versions of Bindery would play different
 * days.
 */
@SuppressWarnings("ImmutableEnumChecker") // the actions and choices have no state
public enum EventKind {
  // Clients
  ARRIVE(
      ROUTINE,
      ALL,
      "%s is switched on",
      (site, event) -> site.clients().arrive(event.number(0)),
      ANY_CLIENT),
  RELEASE(
      ROUTINE,
      ALL,
      "%s releases its prefix",
      (site, event) -> site.clients().release(event.number(0)),
      CUSTOMER),
  REDIAL(
      ROUTINE,
      ALL,
      "%s releases its prefix, and asks for a new one",
      (site, event) -> site.clients().redial(event.number(0)),
      CUSTOMER),
  VANISH(
      ROUTINE,
      ALL,
      "%s is switched off, without a Release",
      (site, event) -> site.clients().vanish(event.number(0)),
      CUSTOMER),
  REBOOT(
      ROUTINE,
      ALL,
      "%s reboots",
      (site, event) -> site.clients().reboot(event.number(0)),
      CUSTOMER),
  CHANGE_PORT(
      ROUTINE,
      ALL,
      "%s moves to another port",
      (site, event) -> site.clients().changePort(event.number(0)),
      CUSTOMER),
  VISIT(
      TROUBLE,
      SINGLE,
      "%s reaches the other Kea server once",
      (site, event) -> site.clients().visitOtherServer(event.number(0)),
      CUSTOMER),
  LOOP(
      OCCASIONAL,
      ALL,
      "%s asks every few seconds %s",
      (site, event) -> site.clients().loopFor(event.number(0), event.number(1)),
      CUSTOMER,
      Choice.duration(600, 1_200, FOREVER)),
  TWO_TIMERS(
      OCCASIONAL,
      ALL,
      "two thirds of the clients get a shorter renewal timer, %s",
      (site, event) -> site.clients().shortenSomeTimers(event.has("at-once")),
      Choice.of("at-t1=each at its next renewal", "at-once=and all clients reconnect at once")),
  EMPTY_LINK(
      OCCASIONAL,
      ALL,
      "the operator adds a link with %s. Two minutes later, %s",
      (site, event) -> site.operator().addLinkThatEmpties(event.number(0), event.has("release")),
      Choice.of("1=one customer", "5=five customers"),
      Choice.of(
          "vanish=each is switched off, without a Release", "release=each releases its prefix")),
  RENUMBER(
      OCCASIONAL,
      ALL,
      "all customers of router %s move to a new subnet, and get new prefixes",
      (site, event) -> site.operator().renumber(event.number(0)),
      Choice.number(1, 2)),

  // Restarts and failures
  RELOAD(
      TROUBLE,
      ALL,
      "the operator reloads the feeder on %s",
      (site, event) -> site.host(event).feeder().reload(),
      HOST),
  RESTART_KEA(
      TROUBLE, ALL, "Kea restarts on %s", (site, event) -> site.host(event).stopKeaFor(0), HOST),
  STOP_KEA(
      TROUBLE,
      ALL,
      "Kea stops on %s %s",
      (site, event) -> site.host(event).stopKeaFor(event.number(1)),
      HOST,
      DURATION),
  STOP_FEEDER(
      TROUBLE,
      ALL,
      "the operator stops the feeder on %s %s",
      (site, event) -> site.host(event).feeder().stopFor(event.number(1)),
      HOST,
      DURATION),
  KILL_FEEDER(
      TROUBLE,
      ALL,
      "the feeder on %s crashes, and stays down %s",
      (site, event) -> site.host(event).feeder().killFor(event.number(1)),
      HOST,
      DURATION),
  POWER_OFF(
      TROUBLE,
      ALL,
      "%s loses power %s",
      (site, event) -> site.host(event).powerOffFor(event.number(1)),
      HOST,
      DURATION),
  POWER_CUT(
      TROUBLE,
      ALL,
      "%s. Half a minute later, the power fails on %s %s. Kea loses the rows of its last %s s",
      (site, event) ->
          site.failures()
              .cutPowerAfter(
                  Failures.Activity.of(event),
                  event.has("both") ? site.hosts() : List.of(site.host(event)),
                  event.number(2),
                  event.number(3)),
      Choice.of(
          "quiet=the clients renew as usual",
          "newcomers=three new clients are switched on",
          "storm=all clients reconnect, and three new ones are switched on"),
      Choice.of("A=host A", "A", "B=host B", "both=both hosts", "both"),
      Choice.duration(120, 30, 600),
      Choice.number(30, 20, 10)),
  CUT_OFF(
      TROUBLE,
      ALL,
      "%s cannot reach the cluster %s",
      (site, event) -> site.host(event).feeder().cutOffFor(event.number(1)),
      HOST,
      DURATION),
  NODE_DOWN(
      TROUBLE,
      ALL,
      "the cluster is down %s",
      (site, event) -> site.failures().killNodeFor(event.number(0)),
      Choice.duration(30, 120, 600)),
  LATE_FEEDER(
      AT_START,
      ALL,
      "host A has no feeder %s",
      (site, event) -> site.delayFirstFeeder(event.number(0)),
      Choice.duration(120, 600, 1_200)),
  CLOCK(
      TROUBLE,
      SINGLE,
      "the clock of %s is wrong by %s s %s",
      (site, event) -> site.host(event).shiftClockFor(event.number(1), event.number(2)),
      HOST,
      Choice.number(60, -60, 10, -10, 600, -600, 3_600, -3_600),
      Choice.duration(FOREVER, FOREVER, 120, 600)),
  SNAPSHOT(
      TROUBLE,
      ALL,
      "the operator takes a snapshot of %s, and will revert to it %s",
      (site, event) -> site.operator().revertAfter(site.host(event), event.number(1)),
      HOST,
      Choice.delay(120, 600, 900)),
  LOSE_FILE(
      TROUBLE,
      ALL,
      "Kea restarts on %s without its lease file",
      (site, event) -> site.host(event).loseLeaseFile(),
      HOST),

  MOVE_FILE(
      TROUBLE,
      CSV,
      "Kea restarts on %s with its lease file in another directory. The operator restarts the feeder %s",
      (site, event) -> site.operator().moveLeaseFile(site.host(event), event.number(1)),
      HOST,
      Choice.delay(FOREVER, 120, 600)),
  LOSE_UPDATES(
      TROUBLE,
      HA,
      "a packet filter on %s rejects Kea's updates to the feeder %s",
      (site, event) -> site.host(event).rejectUpdatesFor(event.number(1)),
      HOST,
      DURATION),
  OVERFLOW(
      TROUBLE,
      HA,
      "%s cannot reach the cluster %s, while all clients reconnect three times. That can fill the feeder's queue",
      (site, event) -> site.failures().overloadFeeder(site.host(event), event.number(1)),
      HOST,
      Choice.duration(120, 600)),
  CRASH_IN_RESYNC(
      TROUBLE,
      ALL,
      "the operator reloads the feeder on %s. After at most %s items of its resync, %s %s",
      (site, event) ->
          site.failures()
              .crashInResync(site.host(event), event.number(1), event.has("node"), event.number(3)),
      HOST,
      Choice.number(10, 1, 60, 999),
      Choice.of("feeder=the feeder crashes, and stays down", "node=the cluster goes down"),
      Choice.duration(30, 120, 600)),
  RESTORE(
      TROUBLE,
      ALL,
      "the operator saves a snapshot of the cluster, and will have to restore it %s",
      (site, event) -> site.operator().restoreClusterAfter(event.number(0)),
      Choice.delay(120, 600, 900)),

  // Two hosts
  PAIR_FAILOVER(
      SECOND_HOST,
      PAIR,
      "the primary %s %s",
      (site, event) -> site.failures().failPrimary(event.has("power-off"), event.number(1)),
      Choice.of("kea-crash=loses its Kea", "power-off=loses power"),
      Choice.duration(600, 120, 1_200, FOREVER)),
  SPARE(
      SECOND_HOST_EARLY,
      SINGLE,
      "the idle host gets %s, and %s",
      (site, event) -> site.operator().prepareSpare(event.has("copy"), event.has("warm")),
      Choice.of("copy=a copy of the lease file", "copy", "copy", "empty=an empty lease file"),
      Choice.of("warm=starts Kea and its feeder", "cold=starts only its feeder")),
  TEST(
      TROUBLE,
      SINGLE,
      "%s test clients ask the idle host for a prefix, and %s",
      (site, event) ->
          site.operator().testSpare(event.number(0), event.has("release"), event.has("wipe")),
      Choice.number(1, 3, 12),
      Choice.of(
          "keep=keep it",
          "release=release it a minute later",
          "wipe=a minute later the operator wipes that Kea's leases")),
  MOVE(
      SECOND_HOST,
      SINGLE,
      "router %s moves to the other host, and its clients %s",
      (site, event) -> site.operator().moveRouter(event.number(0), Clients.Reaction.of(event)),
      Choice.number(1, 2),
      Choice.of(
          "at-t1=notice at their next renewal",
          "rebind=rebind at once",
          "new-ports=rebind through new ports")),
  FAILOVER(
      SECOND_HOST,
      SINGLE,
      "the host of router 1 %s. Both routers move to the other host, and their clients %s. %s",
      (site, event) ->
          site.operator()
              .failOver(
                  event.has("power-off"),
                  event.has("shutdown"),
                  Clients.Reaction.of(event),
                  event.has("reload")),
      Choice.of("power-off=loses power", "kea-crash=loses its Kea", "shutdown=is shut down"),
      Choice.of(
          "at-t1=notice at their next renewal",
          "rebind=rebind at once",
          "rebind",
          "new-ports=rebind through new ports"),
      Choice.of(
          "no-reload=Nobody reloads a feeder",
          "reload=After three minutes, the operator stops the old feeder, and reloads the new one")),
  RETIRE(
      TROUBLE,
      SINGLE,
      "the operator shuts the idle host down, %s, and reloads the other feeder",
      (site, event) -> site.operator().retireSpare(event.has("remove-guest")),
      Choice.of("keep-guest=keeps its guest", "remove-guest=removes its guest")),

  // Planned jobs, as the manual describes them
  MOVE_HOST(
      PLANNED_JOB,
      SINGLE,
      "the operator moves Kea to host B. It starts there %s, and the clients %s",
      (site, event) -> site.jobs().moveToNewHost(event.number(0), Clients.Reaction.of(event)),
      Choice.delay(30, 120),
      Choice.of("at-t1=notice at their next renewal", "rebind=rebind at once")),
  REINSTALL(
      PLANNED_JOB,
      ALL,
      "the operator installs the host of Kea, or of its standby, again. It returns %s",
      (site, event) -> site.jobs().reinstallHost(event.number(0)),
      Choice.delay(120, 240)),
  TRY_SPARE(
      PLANNED_JOB,
      SINGLE,
      "the operator starts a warm spare, where %s test clients get a prefix and %s. The spare is removed %s",
      (site, event) ->
          site.jobs().testAndRemoveSpare(event.number(0), event.has("release"), event.number(2)),
      Choice.number(1, 3, 12),
      Choice.of("keep=keep it", "release=release it a minute later"),
      Choice.delay(300, 900)),

  // Kea's HA hook, and changes that it does not report
  OVERTAKE(
      HA_DAY,
      HA,
      "%s %s. The second update overtakes the first, which reaches %s %s",
      (site, event) ->
          site.clients()
              .overtake(
                  event.number(0), event.values().get(1), event.has("peers"), event.number(3)),
      CUSTOMER,
      Choice.of(
          "release=renews and releases",
          "return=releases and asks again",
          "move=renews, and renews through another port"),
      Choice.of("feeder=the feeder", "peers=all peers"),
      Choice.delay(0, 30)),
  PARTITION(
      HA_DAY,
      HA_PAIR,
      "the two hosts cannot reach each other %s. Then only %s synchronizes",
      (site, event) -> site.failures().partitionFor(event.number(0), site.host(event)),
      Choice.duration(120, 30, 240),
      HOST),
  DELETE_LEASE(
      HA_DAY,
      HA,
      "the operator deletes the lease of %s in Kea",
      (site, event) ->
          site.clients().changeLease(event.number(0), lease -> new HaUpdate(lease, true)),
      CUSTOMER),
  BACKDATE_LEASE(
      HA_DAY,
      HA,
      "the operator gives the prefix of %s to another client, with a time of ten minutes earlier",
      (site, event) -> site.clients().backdateLease(event.number(0), 600),
      CUSTOMER),
  RESERVE(
      HA_DAY,
      HA,
      "%s gets another prefix by a reservation. Kea deletes the old lease without an update",
      (site, event) -> site.clients().reserve(event.number(0)),
      CUSTOMER),
  SHIFT_CLOCK( // CLOCK cannot include pairs, because that would change the recorded days
      HA_DAY,
      HA,
      CLOCK.sentence,
      CLOCK.action,
      HOST,
      Choice.number(60, -60, 10, -10, 900, -900),
      DURATION),
  LOSE_RESULTS(
      HA_DAY,
      HA,
      "the feeders lose the cluster's results of Kea's updates %s",
      (site, event) -> site.failures().loseResultsFor(event.number(0)),
      DURATION),
  LOSE_STATE(
      HA_DAY,
      HA,
      "the feeder on %s crashes, loses its state directory, and stays down %s",
      (site, event) -> site.host(event).loseFeederStateFor(event.number(1)),
      HOST,
      DURATION),
  SLOW_KEA(
      HA_DAY,
      HA,
      "Kea on %s responds slowly %s, so its leases can be outdated when they reach a feeder",
      (site, event) -> site.host(event).slowResponses().lastFor(event.number(1)),
      HOST,
      DURATION),
  COMPARE(
      HA_DAY,
      HA,
      "the cluster must now have the same leases as Kea",
      (site, event) -> {}), // DayRunner compares at the end of the tick
  CHECK_OLD_COPIES(
      HA_DAY,
      HA_PAIR,
      "no replaced lease of which %s had an old copy may be back in the cluster",
      (site, event) -> {}, // as with COMPARE
      HOST),

  // Commands
  NEW_SUBNET(
      TROUBLE,
      ALL,
      "the operator adds a link to %s, and its clients arrive",
      (site, event) -> site.operator().addSubnet(event.has("all-hosts")),
      Choice.of("all-hosts=Kea on both hosts", "serving-host=the Kea of router 1")),
  FINALIZE(
      AT_START,
      ALL,
      "the cluster has the level of the last release. The operator will run bindery upgrade finalize %s",
      (site, event) -> site.delayFinalize(event.number(0)),
      Choice.delay(600, 120, 1_200, 2_400)),
  IMPORT(
      TROUBLE,
      ALL,
      "the operator copies the lease file of %s, and imports it %s",
      (site, event) ->
          site.operator()
              .importAfter(
                  event.has("foreign") ? Optional.empty() : Optional.of(site.host(event)),
                  event.number(1)),
      Choice.of("foreign=a lab with the same pool", "A=host A", "B=host B"),
      Choice.delay(0, 600)),
  ACCEPT_SWEEP(
      TROUBLE,
      ALL,
      "the operator runs bindery source accept-sweep",
      (site, event) -> site.operator().acceptSweep(),
      Choice.of("now"));

  private final Frequency frequency;
  private final Scope scope;
  private final String sentence;
  private final BiConsumer<Site, Event> action;
  private final List<Choice> choices;

  EventKind(
      Frequency frequency,
      Scope scope,
      String sentence,
      BiConsumer<Site, Event> action,
      Choice... choices) {
    this.frequency = frequency;
    this.scope = scope;
    this.sentence = sentence;
    this.action = action;
    this.choices = List.of(choices);
  }

  /** Returns whether this kind is part of normal operation, and so justifies no warning. */
  boolean isCalm() {
    return frequency.isOrdinary()
        || EnumSet.of(RELOAD, RESTART_KEA, NEW_SUBNET, FINALIZE).contains(this);
  }

  boolean isJob() {
    return frequency == PLANNED_JOB;
  }

  Frequency frequency() {
    return frequency;
  }

  boolean canHappenIn(Setup setup) {
    return scope.includes(setup);
  }

  String sentence() {
    return sentence;
  }

  List<Choice> choices() {
    return choices;
  }

  void apply(Site site, Event event) {
    action.accept(site, event);
  }

  public String label() {
    return Labels.of(this);
  }

  static EventKind parse(String label) {
    return Labels.parse(EventKind.class, "event", label);
  }
}
