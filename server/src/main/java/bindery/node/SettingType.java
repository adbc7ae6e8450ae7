package bindery.node;

import bindery.leasequery.DatagramOptions;
import bindery.leasequery.LeasequeryLimits;
import bindery.leasequery.RequestorRule;
import bindery.model.HostPort;
import bindery.model.ListenAddress;
import bindery.model.Member;
import bindery.model.PlainName;
import bindery.model.Quantity;
import bindery.query.QueryScope;
import java.net.InetSocketAddress;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * What the text of an option's value may be, and what it means.
 *
 * @param expected how a value is written, with an example, for error messages
 * @param shape how the file may write it instead of as one text
 * @param parser throws {@link IllegalArgumentException} if the text is anything else
 */
record SettingType<T>(String expected, Shape shape, Function<String, T> parser) {
  /** What stands behind an option's name in the file; a text serves for each. */
  enum Shape {
    /** A text, number or switch. */
    ONE,
    /** A list of them. */
    LIST,
    /** A list of them, and of objects. */
    OBJECTS,
    /** Names, each with one of them. */
    NAMED
  }

  private static final Duration TIME_MAX = Duration.ofDays(36_500);

  private SettingType(String expected, Function<String, T> parser) {
    this(expected, Shape.ONE, parser);
  }

  /** A name of a cluster or node. */
  static final SettingType<String> TEXT_NAME =
      new SettingType<>(PlainName.WORDS + ", such as n1", SettingType::parseName);

  /** A folder. */
  static final SettingType<Path> PATH =
      new SettingType<>("a folder, such as /var/lib/bindery", SettingType::parsePath);

  /** A file. */
  static final SettingType<Path> FILE =
      new SettingType<>("a file, such as /etc/bindery/tls/ca.crt", SettingType::parsePath);

  /** A span of time for which a requestor is waited. */
  static final SettingType<Duration> PATIENCE = time("10ms", "1d");

  /** A span of whole seconds, at least one. */
  static final SettingType<Duration> SECONDS =
      new SettingType<>(
          "a duration in whole seconds such as 30s, 5m or 24h", SettingType::parseSeconds);

  /** What {@link #TIME_OR_UNLIMITED} reads {@code unlimited} as. */
  static final Duration UNLIMITED = Duration.ofSeconds(Long.MAX_VALUE);

  /** A span of time above zero, or {@code unlimited}. */
  static final SettingType<Duration> TIME_OR_UNLIMITED =
      new SettingType<>(
          "a duration such as 30s, or unlimited",
          text -> text.equals("unlimited") ? UNLIMITED : parseDuration(text));

  /** A count of at least one. */
  static final SettingType<Integer> COUNT =
      new SettingType<>("a number of at least 1", SettingType::parseCount);

  /** A count of connections, queries or datagrams. */
  static final SettingType<Integer> LIMIT = count(1, LeasequeryLimits.COUNT_MAX);

  /** A part of a whole, in thousandths. */
  static final SettingType<Integer> PERMILLE =
      new SettingType<>(Quantity.PERMILLE.expected(), Quantity.PERMILLE::read);

  /** Yes or no. */
  static final SettingType<Boolean> SWITCH =
      new SettingType<>("true or false", SettingType::parseSwitch);

  /** An address and port to listen at. */
  static final SettingType<InetSocketAddress> ENDPOINT_ADDRESS =
      new SettingType<>(
          "ADDRESS:PORT such as 127.0.0.1:5470 or [::]:547", SettingType::parseEndpoint);

  /** One address of this host, and a port. */
  static final SettingType<InetSocketAddress> OWN_ADDRESS =
      new SettingType<>(
          "ADDRESS:PORT with one address of this host, such as [2001:db8::547]:547",
          text -> {
            InetSocketAddress address = parseEndpoint(text);
            DatagramOptions.checkListen(address);
            return address;
          });

  /** Names with addresses. */
  static final SettingType<Map<String, String>> MEMBERS =
      new SettingType<>(
          "NAME=HOST:PORT, several with commas", Shape.NAMED, SettingType::parseMembers);

  /** Requestors by address or prefix, and what they may ask. */
  static final SettingType<List<RequestorRule>> REQUESTORS =
      new SettingType<>(
          "addresses or prefixes such as 2001:db8::/32 or 192.0.2.1, several with commas; or a list"
              + " with objects such as { from: 2001:db8::1, query-types: [3] } among them",
          Shape.OBJECTS,
          RequestorReader::parse);

  /** A count of at least one, or {@code unlimited}, which is read as 0. */
  static final SettingType<Integer> COUNT_OR_UNLIMITED =
      new SettingType<>(
          "a number of at least 1, or unlimited",
          text -> text.equals("unlimited") ? 0 : parseCount(text));

  /** Codes of options that are not told. */
  static final SettingType<List<Integer>> HIDDEN_OPTIONS =
      new SettingType<>(
          "DHCPv6 option codes such as 39, several with commas",
          Shape.LIST,
          SettingType::parseHiddenOptions);

  /** One of a few words. */
  static <E extends Enum<E>> SettingType<E> choice(Class<E> type) {
    E[] values = type.getEnumConstants();
    List<String> words = Arrays.stream(values).map(v -> v.name().toLowerCase(Locale.ROOT)).toList();
    return new SettingType<>(
        "one of " + String.join(", ", words),
        text -> {
          int index = words.indexOf(text);
          if (index < 0) {
            throw new IllegalArgumentException("no such choice");
          }
          return values[index];
        });
  }

  /** A span of time between two others, both included. */
  static SettingType<Duration> time(String least, String most) {
    Duration from = parseDuration(least);
    Duration to = parseDuration(most);
    return new SettingType<>(
        "a duration of " + least + " to " + most + ", such as " + Quantity.DURATION.examples(),
        text -> within(parseDuration(text), from, to));
  }

  /** A number of octets between two others, both included. */
  static SettingType<Long> size(String least, String most) {
    Long from = Quantity.OCTETS.read(least);
    Long to = Quantity.OCTETS.read(most);
    return new SettingType<>(
        "a size of " + least + " to " + most + ", such as " + Quantity.OCTETS.examples(),
        text -> within(Quantity.OCTETS.read(text), from, to));
  }

  /** A count between two others, both included. */
  static SettingType<Integer> count(Integer least, Integer most) {
    return new SettingType<>(
        "a number, " + least + " to " + most, text -> within(parseInt(text), least, most));
  }

  private static <C extends Comparable<C>> C within(C value, C least, C most) {
    if (value.compareTo(least) < 0) {
      throw new IllegalArgumentException("too small");
    }
    if (value.compareTo(most) > 0) {
      throw new IllegalArgumentException("too large");
    }
    return value;
  }

  private static String parseName(String text) {
    if (!Member.isName(text)) {
      throw new IllegalArgumentException("not a name of " + Member.NAME_WORDS);
    }
    return text;
  }

  private static Path parsePath(String text) {
    if (text.isEmpty()) {
      throw new IllegalArgumentException("empty");
    }
    try {
      return Path.of(text).toAbsolutePath().normalize();
    } catch (InvalidPathException e) {
      throw new IllegalArgumentException("not a name of a folder", e);
    }
  }

  private static Duration parseDuration(String text) {
    Duration duration = Quantity.DURATION.read(text);
    if (duration.compareTo(TIME_MAX) > 0) {
      throw new IllegalArgumentException("longer than " + TIME_MAX.toDays() + "d");
    }
    return duration;
  }

  private static Duration parseSeconds(String text) {
    Duration duration = parseDuration(text);
    if (!duration.equals(duration.truncatedTo(ChronoUnit.SECONDS))) {
      throw new IllegalArgumentException("not whole seconds");
    }
    return duration;
  }

  private static Integer parseCount(String text) {
    int count = parseInt(text);
    if (count < 1) {
      throw new IllegalArgumentException("below 1");
    }
    return count;
  }

  private static Integer parseInt(String text) {
    try {
      return Integer.parseInt(text);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(
          text.matches("[+-]?\\d+") ? "out of range" : "not a whole number", e);
    }
  }

  private static Boolean parseSwitch(String text) {
    return switch (text) {
      case "true" -> true;
      case "false" -> false;
      default -> throw new IllegalArgumentException("neither");
    };
  }

  private static InetSocketAddress parseEndpoint(String text) {
    return ListenAddress.of(HostPort.read(text));
  }

  private static Map<String, String> parseMembers(String text) {
    Map<String, String> members = new TreeMap<>();
    Problems.readList(text, part -> addMember(members, part));
    return members;
  }

  private static void addMember(Map<String, String> members, String part) {
    int equals = part.indexOf('=');
    if (equals < 0) {
      throw new IllegalArgumentException("no = (expected NAME=HOST:PORT)");
    }
    String name = parseName(part.substring(0, equals).strip());
    String address = part.substring(equals + 1).strip();
    if (members.put(name, parseEndpointText(address)) != null) {
      throw new IllegalArgumentException("this name stands twice (expected a name for each)");
    }
  }

  private static String parseEndpointText(String text) {
    try {
      return HostPort.read(text).toString();
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "\"" + text + "\", " + e.getMessage() + " (expected HOST:PORT such as 10.0.0.1:5471)", e);
    }
  }

  private static List<Integer> parseHiddenOptions(String text) {
    List<Integer> codes = new ArrayList<>();
    Problems.readList(text, part -> codes.add(parseHidden(part.strip())));
    return codes;
  }

  private static Integer parseCode(String text) {
    try {
      return within(parseInt(text), 1, 65_535);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          e.getMessage() + " (expected an option code, 1..65535, such as 39)", e);
    }
  }

  private static Integer parseHidden(String text) {
    Integer code = parseCode(text);
    QueryScope.checkHidden(code);
    return code;
  }
}
