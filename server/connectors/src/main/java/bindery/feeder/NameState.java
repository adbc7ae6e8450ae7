package bindery.feeder;

import java.util.List;
import java.util.Set;

/**
 * Lists the states of a long-running feeder's claim to its name, and the transitions between them.
 * {@link FeederNameGuard} runs this state machine, and {@link RivalObserver} supplies its events.
 *
 * <p>The <i>rival</i> is another program that has the name. Beside a long-running rival, the feeder
 * is a guest. Otherwise it sends nothing.
 *
 * <p>There are two known limits. A clone of a running VM, with its memory, can take the name. And
 * nodes offer a new guest name only while the source has fewer than 125 feeders and guests. Beyond
 * that, a new guest replaces the oldest stopped one that has no live lease, and has served no
 * client of the owner.
 */
enum NameState {
  /** The feeder has not had a session yet. */
  STARTING,
  /** A node has refused the session. The one in the way may be the feeder's own, before a crash. */
  REFUSED,
  /**
   * A rival has taken the name without asking, as an import does. The feeder returns when it
   * leaves.
   */
  DISPLACED,
  /** The feeder takes over when the rival leaves, as in a planned move. */
  OVERLAPPING,
  /** The rival's absence is not enough, so that a copy cannot win while the original reboots. */
  STANDBY,
  /** The feeder has won against a rival, and has not opened its session yet. */
  TAKING_OVER,
  OWNER,
  /** The node has refused the check, so the feeder uses the name and reports any failure. */
  UNCHECKED;

  /** Names what can change the state. The events of one check apply in this order. */
  enum Event {
    /** The latest session of the name is this feeder's. */
    OWN_SESSION,
    /** The latest session is closed, silent or unknown. */
    NAME_FREE,
    /** The session has answered since the wait began, so it is a rival's. */
    RIVAL_ANSWERS,
    /** The rival has taken the name because its server serves the clients. */
    RIVAL_TOOK_OVER,
    /** The rival is a packaged feeder, which takes a name only if it seems free. */
    RIVAL_IS_PACKAGED,
    /** A long-running rival has stayed for a minute after the start of the wait, or a reload. */
    OVERLAP_ENDED,
    /** The rival has been away for longer than it needs to fail over to another node. */
    RIVAL_LEFT,
    /** The rival's clients use this feeder's server, and the rival has left or sends no grants. */
    CLIENTS_MOVED,
    RELOADED,
    OPENED,
    OPEN_REFUSED,
    FENCED,
    CHECK_REFUSED
  }

  private record Transition(Set<NameState> from, Event event, NameState to) {}

  private static final Set<NameState> UNDECIDED = Set.of(STARTING, REFUSED);
  private static final Set<NameState> WITH_RIVAL = Set.of(DISPLACED, OVERLAPPING, STANDBY);
  private static final Set<NameState> WITH_NAME = Set.of(TAKING_OVER, OWNER, UNCHECKED);

  private static final List<Transition> TRANSITIONS =
      List.of(
          new Transition(UNDECIDED, Event.OWN_SESSION, OWNER),
          new Transition(UNDECIDED, Event.NAME_FREE, OWNER),
          new Transition(UNDECIDED, Event.RIVAL_ANSWERS, OVERLAPPING),
          new Transition(UNDECIDED, Event.OPEN_REFUSED, REFUSED),
          new Transition(UNDECIDED, Event.CHECK_REFUSED, UNCHECKED),
          new Transition(Set.of(DISPLACED), Event.CHECK_REFUSED, UNCHECKED),
          new Transition(Set.of(DISPLACED), Event.RIVAL_TOOK_OVER, STANDBY),
          new Transition(Set.of(DISPLACED), Event.RIVAL_IS_PACKAGED, OVERLAPPING),
          new Transition(Set.of(OVERLAPPING), Event.OVERLAP_ENDED, STANDBY),
          new Transition(Set.of(STANDBY), Event.RELOADED, OVERLAPPING),
          new Transition(Set.of(DISPLACED, OVERLAPPING), Event.RIVAL_LEFT, TAKING_OVER),
          new Transition(WITH_RIVAL, Event.CLIENTS_MOVED, TAKING_OVER),
          new Transition(WITH_RIVAL, Event.OWN_SESSION, TAKING_OVER),
          new Transition(Set.of(values()), Event.OPENED, OWNER),
          new Transition(WITH_NAME, Event.OPEN_REFUSED, REFUSED),
          new Transition(WITH_NAME, Event.FENCED, DISPLACED));

  /** Returns the next state. An event without a transition changes nothing. */
  NameState after(Event event) {
    return TRANSITIONS.stream()
        .filter(each -> each.event() == event && each.from().contains(this))
        .map(Transition::to)
        .findFirst()
        .orElse(this);
  }

  boolean hasRival() {
    return WITH_RIVAL.contains(this);
  }

  boolean holdsName() {
    return WITH_NAME.contains(this);
  }
}
