package bindery.console;

import bindery.base.VisibleText;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** Keeps a node's last {@value #CAPACITY} log events for the console. Thread-safe. */
public final class RecentLogEvents {
  static final int CAPACITY = 100;
  private static final int TEXT_MAX = 500;

  @GuardedBy("events") private final Deque<Event> events = new ArrayDeque<>();

  /**
   * One log event.
   *
   * @param millis the time since the epoch
   * @param level INFO, WARN or ERROR
   * @param text the message; stored escaped and truncated to 500 characters
   */
  public record Event(long millis, String level, String text) {}

  public void add(Event event) {
    String text = VisibleText.of(event.text());
    Event stored =
        new Event(
            event.millis(),
            event.level(),
            text.length() <= TEXT_MAX ? text : text.substring(0, TEXT_MAX) + "...");
    synchronized (events) {
      events.addFirst(stored);
      if (events.size() > CAPACITY) {
        events.removeLast();
      }
    }
  }

  /** Returns the events, newest first. */
  List<Event> all() {
    synchronized (events) {
      return List.copyOf(events);
    }
  }
}
