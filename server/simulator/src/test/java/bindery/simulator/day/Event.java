package bindery.simulator.day;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Describes one thing that happens. Its text is, for example, {@code 600 kill-feeder A 120}.
 *
 * @param time in seconds since the start of the day
 * @param values one for each choice of its kind
 */
public record Event(int time, EventKind kind, List<String> values) {
  public Event {
    values = List.copyOf(values);
  }

  int number(int choice) {
    return Integer.parseInt(values.get(choice));
  }

  boolean has(String value) {
    return values.contains(value);
  }

  /** Returns the time of the event's last step, unless that is after the day. */
  int endTime() {
    return time
        + IntStream.range(0, values.size())
            .filter(choice -> kind.choices().get(choice).isTime())
            .map(this::number)
            .filter(seconds -> seconds != Choice.FOREVER)
            .sum();
  }

  /** Returns whether a client acts, and not an operator or a machine. */
  public boolean isOfClient() {
    return kind.choices().stream().anyMatch(Choice::isClient);
  }

  /** Returns this event with the simplest value for one choice. */
  public Event withSimplestValue(int choice) {
    List<String> plain = new ArrayList<>(values);
    kind.choices().get(choice).values().stream()
        .findFirst()
        .ifPresent(value -> plain.set(choice, value));
    return new Event(time, kind, plain);
  }

  /** Returns the sentence for the story. */
  String describe() {
    Object[] words =
        IntStream.range(0, values.size())
            .mapToObj(i -> kind.choices().get(i).wording().apply(values.get(i)))
            .toArray();
    String sentence = kind.sentence().formatted(words);
    return Character.toUpperCase(sentence.charAt(0)) + sentence.substring(1);
  }

  static Event parse(String text) {
    List<String> words = List.of(text.split("\\s+", -1));
    if (words.size() < 2
        || !words.get(0).matches("\\d{1,6}")
        || Integer.parseInt(words.get(0)) % Day.TICK != 0) {
      throw new IllegalArgumentException(
          "invalid event \"%s\" (expected a multiple of %s seconds, a kind and its values, such as \"600 reload A\")"
              .formatted(text, Day.TICK));
    }
    EventKind kind = EventKind.parse(words.get(1));
    List<String> values = words.subList(2, words.size());
    List<Choice> choices = kind.choices();
    if (values.size() != choices.size()
        || !IntStream.range(0, values.size())
            .allMatch(i -> choices.get(i).accepts(values.get(i)))) {
      throw new IllegalArgumentException(
          "invalid event \"%s\" (expected TIME %s%s)"
              .formatted(
                  text,
                  kind.label(),
                  choices.stream().map(Event::usage).collect(Collectors.joining())));
    }
    return new Event(Integer.parseInt(words.get(0)), kind, values);
  }

  private static String usage(Choice choice) {
    return choice.isClient()
        ? " CLIENT"
        : " " + String.join("|", new LinkedHashSet<>(choice.values()));
  }

  @Override
  public String toString() {
    return time
        + " "
        + kind.label()
        + values.stream().map(value -> " " + value).collect(Collectors.joining());
  }
}
