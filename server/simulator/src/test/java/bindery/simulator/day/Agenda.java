package bindery.simulator.day;

import bindery.simulator.judge.Story;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** Holds the actions of operators and machines until their tick. */
final class Agenda {
  private final TreeMap<Integer, List<Runnable>> actions = new TreeMap<>();
  private final Story story;
  private int now;

  Agenda(Story story) {
    this.story = story;
  }

  /** Returns the time of the current tick, in seconds since the start of the day. */
  int now() {
    return now;
  }

  void moveTo(int time) {
    now = time;
  }

  void after(int seconds, Runnable action) {
    actions.computeIfAbsent(now + seconds, unused -> new ArrayList<>()).add(action);
  }

  /** Adds an action that the story tells. */
  void after(int seconds, String sentence, Runnable action) {
    after(
        seconds,
        () -> {
          story.addEvent(sentence);
          action.run();
        });
  }

  /** Runs the actions that are due, and those that they add. Returns whether there were any. */
  boolean runDue() {
    boolean hasRun = false;
    while (!actions.isEmpty() && actions.firstKey() <= now) {
      actions.pollFirstEntry().getValue().forEach(Runnable::run);
      hasRun = true;
    }
    return hasRun;
  }
}
