package bindery.simulator.day;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;

/**
 * Describes one parameter of an event.
 *
 * @param values what a day can draw, with equal chances. The first is the simplest
 * @param wording turns a value into the words for the story
 */
record Choice(List<String> values, UnaryOperator<String> wording, Type type) {
  /** A duration that outlasts every day, in seconds. */
  static final int FOREVER = 99_999;

  static final Choice HOST = new Choice(List.of("A", "B"), name -> "host " + name, Type.PLAIN);
  static final Choice DURATION = duration(600, 30, 120, 600, FOREVER);

  /** The number of a client that has a lease at the start of the day. */
  static final Choice CUSTOMER = new Choice(List.of(), number -> "client " + number, Type.CUSTOMER);

  /** Like {@link #CUSTOMER}, or a client that has none yet. */
  static final Choice ANY_CLIENT =
      new Choice(List.of(), number -> "client " + number, Type.ANY_CLIENT);

  enum Type {
    PLAIN,
    /** The number of seconds until the event's last step. */
    TIME,
    CUSTOMER,
    ANY_CLIENT
  }

  /** Returns a choice between values of the form "value=words for the story". */
  static Choice of(String... valuesAndWords) {
    Map<String, String> words = new HashMap<>();
    List<String> values = new ArrayList<>();
    for (String each : valuesAndWords) {
      String[] parts = each.split("=", 2);
      values.add(parts[0]);
      words.putIfAbsent(parts[0], parts[parts.length - 1]);
    }
    return new Choice(List.copyOf(values), words::get, Type.PLAIN);
  }

  static Choice number(int... values) {
    return new Choice(
        Arrays.stream(values).mapToObj(Integer::toString).toList(), value -> value, Type.PLAIN);
  }

  /** Returns a choice between durations in seconds, which the story gives as "for 120 s". */
  static Choice duration(int... seconds) {
    return new Choice(
        number(seconds).values(),
        value ->
            Integer.parseInt(value) == FOREVER ? "for the rest of the day" : "for " + value + " s",
        Type.TIME);
  }

  /** Returns a choice between delays in seconds, which the story gives as "after 120 s". */
  static Choice delay(int... seconds) {
    return new Choice(
        number(seconds).values(),
        value -> Integer.parseInt(value) == FOREVER ? "on another day" : "after " + value + " s",
        Type.TIME);
  }

  boolean isClient() {
    return type == Type.CUSTOMER || type == Type.ANY_CLIENT;
  }

  boolean isTime() {
    return type == Type.TIME;
  }

  String draw(SplittableRandom random, int customers) {
    if (!isClient()) {
      return values.get(random.nextInt(values.size()));
    }
    boolean isNewcomer = type == Type.ANY_CLIENT && random.nextBoolean();
    return Integer.toString(
        1 + (isNewcomer ? customers + random.nextInt(Day.NEWCOMERS) : random.nextInt(customers)));
  }

  /** Returns whether a day's text may have this value. It may name any client, and any time. */
  boolean accepts(String value) {
    return values.contains(value) || ((isClient() || isTime()) && value.matches("[1-9]\\d{0,4}"));
  }
}
