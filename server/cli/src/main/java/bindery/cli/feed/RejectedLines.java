package bindery.cli.feed;

import bindery.feeder.EntryCounter.RejectListener;
import bindery.feeder.FeedEntry.LineRange;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Collects the messages about the first input lines that were rejected or had warnings. It sorts
 * them by line, because a lease file's rows are not always fed in that order. Thread-safe.
 */
final class RejectedLines implements RejectListener {
  /** The most rejects that are kept; further ones are only counted, by the caller. */
  static final int REJECTS_MAX = 100;

  private static final int WARNINGS_MAX = 20;
  private static final Comparator<Message> ORDER =
      Comparator.comparingInt(Message::file)
          .thenComparingLong(Message::line)
          .thenComparingLong(Message::arrival);

  @GuardedBy("this") private final List<String> files = new ArrayList<>(); // in the order of their first messages

  // Each holds one message more than is shown, to detect an overflow.
  @GuardedBy("this") private final NavigableSet<Message> rejects = new TreeSet<>(ORDER);

  @GuardedBy("this") private final NavigableSet<Message> warnings = new TreeSet<>(ORDER);

  @GuardedBy("this") private long arrivals;

  private record Message(int file, long line, long arrival, String text) {}

  /** Adds a warning. Warnings have their own limit, so that they cannot hide a reject. */
  synchronized void warn(LineRange location, String message) {
    add(warnings, WARNINGS_MAX, location, location + ": " + message);
  }

  @Override
  public void rejected(LineRange location, String lease, String reason) {
    add(location, location + ": " + reason);
  }

  /** Adds a reject whose text already names its location. */
  synchronized void add(LineRange location, String text) {
    add(rejects, REJECTS_MAX, location, text);
  }

  @GuardedBy("this") private void add(NavigableSet<Message> messages, int max, LineRange location, String text) {
    if (!files.contains(location.name())) {
      files.add(location.name());
    }
    messages.add(new Message(files.indexOf(location.name()), location.first(), arrivals++, text));
    if (messages.size() > max + 1) {
      messages.remove(messages.last());
    }
  }

  /** Returns the warnings, then the rejects. */
  synchronized List<String> lines() {
    return Stream.concat(
            texts(warnings, WARNINGS_MAX, "warnings"),
            texts(rejects, REJECTS_MAX, "rejected lines"))
        .toList();
  }

  private static Stream<String> texts(NavigableSet<Message> messages, int max, String kind) {
    Stream<String> shown = messages.stream().limit(max).map(Message::text);
    return messages.size() <= max
        ? shown
        : Stream.concat(shown, Stream.of("further " + kind + " are counted but not shown"));
  }
}
