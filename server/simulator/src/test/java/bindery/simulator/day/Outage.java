package bindery.simulator.day;

/** Tracks a failure that lasts for some time. Overlapping failures last until the later end. */
final class Outage {
  private final Agenda agenda;
  private final Runnable onEnd;
  private boolean isActive;
  private int until;

  Outage(Agenda agenda, Runnable onEnd) {
    this.agenda = agenda;
    this.onEnd = onEnd;
  }

  boolean isActive() {
    return isActive;
  }

  void lastFor(int seconds) {
    until = Math.max(isActive ? until : Integer.MIN_VALUE, agenda.now() + seconds);
    isActive = true;
    agenda.after(
        seconds,
        () -> {
          if (agenda.now() >= until) {
            end();
          }
        });
  }

  /** Ends the failure now, if it is active. */
  void end() {
    if (isActive) {
      isActive = false;
      onEnd.run();
    }
  }
}
