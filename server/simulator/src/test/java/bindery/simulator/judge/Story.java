package bindery.simulator.judge;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.LongSupplier;

/** Collects what happens on a day, as lines that begin with the time. */
public final class Story {
  private final List<String> lines = new ArrayList<>();
  private LongSupplier seconds = () -> 0;

  /** Sets the clock of the day, in seconds since its start. */
  public void begin(LongSupplier clock) {
    seconds = clock;
  }

  /** Formats seconds since the start of the day as a time of day, such as 00:12:30. */
  public static String time(long seconds) {
    long shown = Math.max(0, seconds);
    return String.format(Locale.ROOT, "%02d:%02d:%02d", shown / 3_600, shown / 60 % 60, shown % 60);
  }

  /** Adds something that a client, an operator or a machine does. */
  public void addEvent(String sentence) {
    lines.add(time(seconds.getAsLong()) + "  " + sentence);
  }

  /** Explains why the last event changes nothing. */
  public void addNoEffect(String reason) {
    addEvent("(This has no effect, because " + reason + ".)");
  }

  /** Adds something that Bindery reports. */
  public void addReaction(String sentence) {
    addEvent("    " + sentence);
  }

  /** Adds a finding of the judge. */
  void addVerdict(String sentence) {
    addEvent("  ! " + sentence);
  }

  public List<String> lines() {
    return List.copyOf(lines);
  }
}
