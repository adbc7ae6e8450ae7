package bindery.simulator.day;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Draws a short day for {@code kea-ha}, on which a few leases change very often. Every failure
 * ends, and then a feeder reconciles. After reservations, one server of a pair then restarts with
 * its old copies of the replaced leases.
 */
final class HaDay {
  private static final int EVENTS = 50;
  private static final int TICKS = 16;
  private static final int LIFETIME = 86_400;
  private static final int POOL = 8;

  // Longer than any failure of such a day, and than the start of a feeder after it.
  private static final int REPAIR_SECONDS = 300;
  private static final int RECONCILIATION_SECONDS = 120;
  // Long enough for the partner to serve alone.
  private static final int RESTART_SECONDS = 90;

  private static final List<EventKind> ROUTINE =
      List.of(
          EventKind.ARRIVE,
          EventKind.RELEASE,
          EventKind.REBOOT,
          EventKind.CHANGE_PORT,
          EventKind.OVERTAKE);
  private static final List<EventKind> FAILURES =
      List.of(
          EventKind.PARTITION,
          EventKind.DELETE_LEASE,
          EventKind.BACKDATE_LEASE,
          EventKind.RESERVE,
          EventKind.LOSE_UPDATES,
          EventKind.LOSE_RESULTS,
          EventKind.SHIFT_CLOCK,
          EventKind.SLOW_KEA,
          EventKind.STOP_KEA,
          EventKind.KILL_FEEDER,
          EventKind.LOSE_STATE,
          EventKind.CUT_OFF,
          EventKind.RELOAD);

  private HaDay() {}

  static Day of(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    Setup setup = random.nextInt(5) == 0 ? Setup.KEA_HA : Setup.KEA_HA_PAIR;
    int clientsPerLink = random.nextInt(2, 5);
    List<EventKind> failures =
        FAILURES.stream().filter(kind -> random.nextInt(5) < 2 && kind.canHappenIn(setup)).toList();
    List<Event> events = new ArrayList<>();
    for (int count = 0; count < EVENTS; count++) {
      EventKind kind =
          Day.pick(random, !failures.isEmpty() && random.nextInt(4) == 0 ? failures : ROUTINE);
      List<String> values = new ArrayList<>();
      for (Choice choice : kind.choices()) {
        if (choice.isClient()) {
          values.add(Choice.CUSTOMER.draw(random, 2 * clientsPerLink));
        } else {
          values.add(
              (choice.equals(Choice.DURATION) ? Choice.duration(30, 120) : choice).draw(random, 0));
        }
      }
      events.add(new Event(Day.TICK * random.nextInt(1, TICKS + 1), kind, values));
    }

    int repaired = Day.TICK * TICKS + REPAIR_SECONDS;
    String host = setup.isPair() ? Choice.HOST.draw(random, 0) : "A";
    // Leases that vanish at a restart of Kea are on hold until the operator decides.
    events.add(new Event(repaired - Day.TICK, EventKind.ACCEPT_SWEEP, List.of("now")));
    events.add(new Event(repaired, EventKind.RELOAD, List.of(host)));
    int end = repaired + RECONCILIATION_SECONDS;
    events.add(new Event(end, EventKind.COMPARE, List.of()));
    if (setup.isPair() && failures.contains(EventKind.RESERVE)) {
      // The primary makes most reservations, so most old copies are the standby's.
      String restarted = random.nextInt(4) == 0 ? "A" : "B";
      // Few copies outlast the failures and the reuse of prefixes, so a late newcomer adds one.
      List<String> newcomer = List.of("" + (2 * clientsPerLink + 1));
      events.add(new Event(repaired - 3 * Day.TICK, EventKind.ARRIVE, newcomer));
      events.add(new Event(repaired - 2 * Day.TICK, EventKind.RESERVE, newcomer));
      end += Day.TICK;
      events.add(new Event(end, EventKind.STOP_KEA, List.of(restarted, "" + RESTART_SECONDS)));
      end += RESTART_SECONDS + Day.TICK;
      events.add(new Event(end, EventKind.RELOAD, List.of(restarted)));
      end += RECONCILIATION_SECONDS;
      events.add(new Event(end, EventKind.CHECK_OLD_COPIES, List.of(restarted)));
    }
    events.sort(Comparator.comparingInt(Event::time));
    return new Day(setup, clientsPerLink, POOL, LIFETIME, random.nextBoolean(), end, events);
  }
}
