package bindery.lookup;

import bindery.v1.LeaseHistoryRequest;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Splits a searched text, such as a log line, into a value and a time. Such a text is never
 * answered with today's holder, who may be another subscriber.
 *
 * @param time as it was written; it may still lack a zone or a year
 */
public record ValueWithTime(String value, String time) {
  // The client chooses the request and the headers, which follow the time in an access log.
  private static final Pattern ACCESS_LOG_REQUEST =
      Pattern.compile("(?<=\\d{4}]) \"(?!.*\\[\\d\\d/\\w{3}/\\d{4}:).*");
  private static final Pattern BEFORE_TIME =
      Pattern.compile("(?<![\\h,;(\\[])[\\h,;(\\[]*+(?:(?<=\\h)(?:at|on|-)[\\h(\\[]*+)?$");
  private static final Pattern AFTER_TIME = Pattern.compile("^[\\h,;)\\]]*(?:-\\h+)?");

  /**
   * Returns empty if the text has no time, or is a stored identifier as a whole.
   *
   * @param isStored tests whether a value has any current or past lease
   * @throws LookupException if the text has a time, but not exactly one value and one time
   */
  static Optional<ValueWithTime> find(String typed, Predicate<String> isStored) {
    String text = IdentifierText.strip(typed).replaceAll("\\v", " ");
    String fields = ACCESS_LOG_REQUEST.matcher(text).replaceFirst("");
    List<MatchResult> times = TimeFinder.find(fields);
    if (times.isEmpty()) {
      return Optional.empty();
    }
    List<String> ipv6 = EmbeddedAddressFinder.ipv6(text);
    boolean hasOnlyFragments = times.stream().allMatch(TimeFinder::isFragment);
    // No line's name has both an address and a whole time, and without an index this test scans.
    if ((ipv6.isEmpty() || hasOnlyFragments) && isStored.test(typed)) {
      return Optional.empty();
    }
    Optional<ValueWithTime> split =
        Stream.of(times.get(times.size() - 1), times.get(0))
            .flatMap(time -> splitAtEnd(text, time).stream())
            .distinct()
            .filter(it -> SearchKeyParser.isAddressOrClient(it.value) || isStored.test(it.value))
            .findFirst();
    if (split.isPresent()) {
      return split;
    }
    List<String> ipv4 = EmbeddedAddressFinder.ipv4(fields);
    if (ipv6.isEmpty() && !ipv4.isEmpty()) {
      throw SearchKeyParser.ipv4Address(ipv4.get(0));
    }
    if (ipv6.isEmpty() && hasOnlyFragments) {
      return Optional.empty();
    }
    List<String> addresses = Stream.concat(ipv6.stream(), ipv4.stream()).toList();
    if (addresses.size() > 1) {
      throw unclear("addresses", addresses);
    }
    List<String> texts = times.stream().map(TimeFinder::text).toList();
    if (texts.stream().map(ValueWithTime::meaning).distinct().count() > 1) {
      throw unclear("times", texts);
    }
    if (addresses.size() == 1) {
      if (EmbeddedAddressFinder.ipv6(fields).isEmpty()) {
        throw unclear("an address only in the request, which the client has chosen");
      }
      // It may be only the end of the time, as in "1 month 2 days ago".
      if (TimeParser.AGO.matcher(texts.get(0)).matches()) {
        throw unclear("other words before \"" + IdentifierText.shorten(texts.get(0)) + "\"");
      }
      return Optional.of(new ValueWithTime(addresses.get(0), texts.get(0)));
    }
    return Optional.of(
        splitAtEnd(text, times.get(0))
            .filter(it -> it.value.matches("\\H+"))
            .orElseThrow(() -> unclear("a time, but no address or known identifier")));
  }

  /** Takes all other text as the value, if the time is at the start or at the end. */
  private static Optional<ValueWithTime> splitAtEnd(String text, MatchResult time) {
    String before = BEFORE_TIME.matcher(text.substring(0, time.start())).replaceFirst("");
    String after = AFTER_TIME.matcher(text.substring(time.end())).replaceFirst("");
    return before.isEmpty() == after.isEmpty()
        ? Optional.empty()
        : Optional.of(new ValueWithTime(before + after, TimeFinder.text(time)));
  }

  // A log line can have the same second in two notations.
  private static String meaning(String time) {
    try {
      return TimeParser.parse(time, 0).toString();
    } catch (LookupException e) {
      return time;
    }
  }

  static LookupException unclear(String noun, List<String> found) {
    return unclear(
        "%s %s (%s)"
            .formatted(found.size(), noun, IdentifierText.shorten(String.join(", ", found))));
  }

  private static LookupException unclear(String found) {
    return LookupException.invalid(
        "the text has "
            + found
            + "; enter one IPv6 address and one time, such as \"2001:db8::1 2026-03-17 14:00 UTC\"");
  }

  /** Returns the error for a search of the current leases. */
  LookupException refuseCurrentSearch() {
    try {
      var unused = TimeParser.parse(time, 0);
    } catch (LookupException e) {
      return LookupException.needsHistory(String.valueOf(e.getMessage()), this);
    }
    return LookupException.needsHistory(
        ("the text asks about %s at %s, but this search finds only current leases; give the same"
                + " text to bindery lease history, or to /api/v1/history")
            .formatted(IdentifierText.shorten(value), time),
        this);
  }

  /** Returns the request with this value and time, or throws if it has a time of its own. */
  LeaseHistoryRequest applyTo(LeaseHistoryRequest request) {
    if (!(request.getAt() + request.getFrom() + request.getTo()).isEmpty()) {
      throw LookupException.invalid(
          "the text has the time \"%s\", and another time was given (expected only %s with that time)"
              .formatted(IdentifierText.shorten(time), IdentifierText.shorten(value)));
    }
    return request.toBuilder()
        .setSearch(request.getSearch().toBuilder().setAny(value))
        .setAt(time)
        .build();
  }
}
