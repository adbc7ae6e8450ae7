package bindery.simulator.day;

import static bindery.simulator.day.Choice.ANY_CLIENT;
import static bindery.simulator.day.Choice.CUSTOMER;
import static bindery.simulator.day.Choice.DURATION;
import static bindery.simulator.day.Choice.FOREVER;
import static bindery.simulator.day.Choice.HOST;
import static bindery.simulator.day.Frequency.AT_START;
import static bindery.simulator.day.Frequency.ROUTINE;
import static bindery.simulator.day.Frequency.SECOND_HOST;
import static bindery.simulator.day.Frequency.SECOND_HOST_EARLY;
import static bindery.simulator.day.Frequency.TROUBLE;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Lists what can happen on a day. To add an event, add a constant with its frequency, its sentence
 * for the story, its action and its choices. Each kind draws from its own generator, so a new one
 * changes no other event.
 *
 * <p>An action must not read the node's state, or two versions of Bindery would play different
 * days.
 */
@SuppressWarnings("ImmutableEnumChecker") // the actions and choices have no state
public enum EventKind {
  // Clients
  ARRIVE(
      ROUTINE,
      "%s is switched on",
      (site, event) -> site.clients().arrive(event.number(0)),
      ANY_CLIENT),
  RELEASE(
      ROUTINE,
      "%s releases its prefix",
      (site, event) -> site.clients().release(event.number(0)),
      CUSTOMER),
  REDIAL(
      ROUTINE,
      "%s releases its prefix, and asks for a new one",
      (site, event) -> site.clients().redial(event.number(0)),
      CUSTOMER),
  VANISH(
      ROUTINE,
      "%s is switched off, without a Release",
      (site, event) -> site.clients().vanish(event.number(0)),
      CUSTOMER),
  REBOOT(ROUTINE, "%s reboots", (site, event) -> site.clients().reboot(event.number(0)), CUSTOMER),
  CHANGE_PORT(
      ROUTINE,
      "%s moves to another port",
      (site, event) -> site.clients().changePort(event.number(0)),
      CUSTOMER),
  VISIT(
      TROUBLE,
      "%s reaches the other Kea server once",
      (site, event) -> site.clients().visitOtherServer(event.number(0)),
      CUSTOMER),

  // Maintenance and failures
  RELOAD(
      TROUBLE,
      "the operator reloads the feeder on %s",
      (site, event) -> site.host(event).reloadFeeder(),
      HOST),
  RESTART_KEA(TROUBLE, "Kea restarts on %s", (site, event) -> site.host(event).stopKeaFor(0), HOST),
  STOP_KEA(
      TROUBLE,
      "Kea stops on %s %s",
      (site, event) -> site.host(event).stopKeaFor(event.number(1)),
      HOST,
      DURATION),
  STOP_FEEDER(
      TROUBLE,
      "the operator stops the feeder on %s %s",
      (site, event) -> site.host(event).stopFeederFor(event.number(1)),
      HOST,
      DURATION),
  KILL_FEEDER(
      TROUBLE,
      "the feeder on %s crashes, and stays down %s",
      (site, event) -> site.host(event).killFeederFor(event.number(1)),
      HOST,
      DURATION),
  POWER_OFF(
      TROUBLE,
      "%s loses power %s",
      (site, event) -> site.host(event).powerOffFor(event.number(1)),
      HOST,
      DURATION),
  CUT_OFF(
      TROUBLE,
      "%s cannot reach the cluster %s",
      (site, event) -> site.host(event).cutOffFor(event.number(1)),
      HOST,
      DURATION),
  NODE_DOWN(
      TROUBLE,
      "the cluster is down %s",
      (site, event) -> site.killNodeFor(event.number(0)),
      Choice.duration(30, 120, 600)),
  LATE_FEEDER(
      AT_START,
      "host A has no feeder %s",
      (site, event) -> site.delayFirstFeeder(event.number(0)),
      Choice.duration(120, 600, 1_200)),
  CLOCK(
      TROUBLE,
      "the clock of %s is wrong by %s s %s",
      (site, event) -> site.host(event).shiftClockFor(event.number(1), event.number(2)),
      HOST,
      Choice.number(60, -60, 10, -10, 600, -600, 3_600, -3_600),
      Choice.duration(FOREVER, FOREVER, 120, 600)),
  SNAPSHOT(
      TROUBLE,
      "the operator takes a snapshot of %s, and will revert to it after %s s",
      (site, event) -> site.operator().revertAfter(site.host(event), event.number(1)),
      HOST,
      Choice.number(120, 600, 900)),
  LOSE_FILE(
      TROUBLE,
      "Kea restarts on %s without its lease file",
      (site, event) -> site.host(event).loseLeaseFile(),
      HOST),

  // Two hosts
  SPARE(
      SECOND_HOST_EARLY,
      "the idle host gets %s, and %s",
      (site, event) -> site.operator().prepareSpare(event.has("copy"), event.has("warm")),
      Choice.of("copy=a copy of the lease file", "copy", "copy", "empty=an empty lease file"),
      Choice.of("warm=starts Kea and its feeder", "cold=starts only its feeder")),
  TEST(
      TROUBLE,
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
      "router %s moves to the other host, and its clients %s",
      (site, event) -> site.operator().moveRouter(event.number(0), Clients.Reaction.of(event)),
      Choice.number(1, 2),
      Choice.of(
          "at-t1=notice at their next renewal",
          "rebind=rebind at once",
          "new-ports=rebind through new ports")),
  FAILOVER(
      SECOND_HOST,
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
      "the operator shuts the idle host down, %s, and reloads the other feeder",
      (site, event) -> site.operator().retireSpare(event.has("remove-guest")),
      Choice.of("keep-guest=keeps its guest", "remove-guest=removes its guest")),

  // Commands
  IMPORT(
      TROUBLE,
      "the operator copies the lease file of %s, and imports it after %s s",
      (site, event) ->
          site.operator()
              .importAfter(
                  event.has("foreign") ? Optional.empty() : Optional.of(site.host(event)),
                  event.number(1)),
      Choice.of("foreign=a lab with the same pool", "A=host A", "B=host B"),
      Choice.number(0, 600)),
  ACCEPT_SWEEP(
      TROUBLE,
      "the operator runs bindery source accept-sweep",
      (site, event) -> site.operator().acceptSweep(),
      Choice.of("now"));

  private final Frequency frequency;
  private final String sentence;
  private final BiConsumer<Site, Event> action;
  private final List<Choice> choices;

  EventKind(
      Frequency frequency, String sentence, BiConsumer<Site, Event> action, Choice... choices) {
    this.frequency = frequency;
    this.sentence = sentence;
    this.action = action;
    this.choices = List.of(choices);
  }

  /**
   * Returns whether this kind changes no lease but by a client's wish, and justifies no warning.
   */
  boolean isCalm() {
    return frequency == ROUTINE || this == RELOAD || this == RESTART_KEA;
  }

  Frequency frequency() {
    return frequency;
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
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  static EventKind parse(String label) {
    List<String> labels = Arrays.stream(values()).map(EventKind::label).toList();
    if (!labels.contains(label)) {
      throw new IllegalArgumentException(
          "unknown event \"%s\" (expected one of %s)".formatted(label, String.join(", ", labels)));
    }
    return values()[labels.indexOf(label)];
  }
}
