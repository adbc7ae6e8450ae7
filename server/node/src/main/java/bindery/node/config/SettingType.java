package bindery.node.config;

import bindery.base.ListenAddress;
import bindery.base.Member;
import bindery.base.PlainName;
import bindery.base.Quantity;
import bindery.leasequery.admission.LeasequeryLimits;
import bindery.leasequery.admission.RequestorRule;
import bindery.leasequery.udp.UdpOptions;
import bindery.model.HostPort;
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
 * Defines the syntax and the parser for one type of option value.
 *
 * @param expected describes the syntax, with an example, for error messages
 * @param shape the YAML structure allowed in addition to a plain string
 * @param parser throws {@link IllegalArgumentException} for invalid text
 */
public record SettingType<T>(String expected, Shape shape, Function<String, T> parser) {
  /** The YAML structure of a value. A plain string is accepted for every shape. */
  public enum Shape {
    SCALAR,
    LIST,
    /** A list of scalars and objects. */
    OBJECTS,
    /** A map from names to scalars. */
    MAP
  }

  private static final Duration DURATION_MAX = Duration.ofDays(36_500);

  private SettingType(String expected, Function<String, T> parser) {
    this(expected, Shape.SCALAR, parser);
  }

  public static final SettingType<String> NAME =
      new SettingType<>(PlainName.WORDS + ", such as n1", SettingType::parseName);

  static final SettingType<Path> DIRECTORY =
      new SettingType<>("a directory path", SettingType::parsePath);

  public static final SettingType<Path> FILE =
      new SettingType<>("a file path", SettingType::parsePath);

  static final SettingType<Duration> TIMEOUT = duration("10ms", "1d");

  static final SettingType<Duration> SECONDS =
      new SettingType<>(
          "a duration in whole seconds such as 30s, 5m or 24h", SettingType::parseSeconds);

  public static final Duration UNLIMITED = Duration.ofSeconds(Long.MAX_VALUE);

  static final SettingType<Duration> DURATION_OR_UNLIMITED =
      new SettingType<>(
          "a duration such as 30s, or unlimited",
          text -> text.equals("unlimited") ? UNLIMITED : parseDuration(text));

  static final SettingType<Integer> COUNT =
      new SettingType<>("a number of at least 1", SettingType::parseCount);

  static final SettingType<Integer> LIMIT = count(1, LeasequeryLimits.COUNT_MAX);

  static final SettingType<Integer> PERMILLE =
      new SettingType<>(Quantity.PERMILLE.expected(), Quantity.PERMILLE::read);

  static final SettingType<Boolean> BOOLEAN =
      new SettingType<>("true or false", SettingType::parseBoolean);

  public static final SettingType<InetSocketAddress> LISTEN_ADDRESS =
      new SettingType<>(
          "ADDRESS:PORT such as 127.0.0.1:5470 or [::]:547", SettingType::parseEndpoint);

  static final SettingType<InetSocketAddress> SPECIFIC_LISTEN_ADDRESS =
      new SettingType<>(
          "ADDRESS:PORT with a specific address of this host, such as [2001:db8::547]:547",
          text -> {
            InetSocketAddress address = parseEndpoint(text);
            UdpOptions.checkListen(address);
            return address;
          });

  static final SettingType<Map<String, String>> MEMBERS =
      new SettingType<>(
          "comma-separated NAME=HOST:PORT pairs", Shape.MAP, SettingType::parseMembers);

  static final SettingType<List<RequestorRule>> REQUESTORS =
      new SettingType<>(
          "comma-separated addresses or prefixes such as 2001:db8::/32 or 192.0.2.1, or a list that"
              + " may also contain objects such as { from: 2001:db8::1, query-types: [3] }",
          Shape.OBJECTS,
          RequestorListParser::parse);

  static final SettingType<List<String>> PROXIES =
      new SettingType<>(
          "comma-separated addresses or prefixes such as 2001:db8::1 or 192.0.2.0/28",
          Shape.LIST,
          RequestorListParser::parseProxies);

  /** A positive count, or {@code unlimited}, which is parsed as 0. */
  static final SettingType<Integer> COUNT_OR_UNLIMITED =
      new SettingType<>(
          "a number of at least 1, or unlimited",
          text -> text.equals("unlimited") ? 0 : parseCount(text));

  /** DHCPv6 option codes to omit from answers. */
  static final SettingType<List<Integer>> HIDDEN_OPTIONS =
      new SettingType<>(
          "comma-separated DHCPv6 option codes such as 39",
          Shape.LIST,
          SettingType::parseHiddenOptions);

  /** Returns a type that accepts the lower-case names of an enum's constants. */
  public static <E extends Enum<E>> SettingType<E> choice(Class<E> type) {
    E[] values = type.getEnumConstants();
    List<String> names = Arrays.stream(values).map(v -> v.name().toLowerCase(Locale.ROOT)).toList();
    return new SettingType<>(
        "one of " + String.join(", ", names),
        text -> {
          int index = names.indexOf(text);
          if (index < 0) {
            throw new IllegalArgumentException("unknown value");
          }
          return values[index];
        });
  }

  /** Returns a duration type with inclusive bounds. */
  public static SettingType<Duration> duration(String min, String max) {
    Duration from = parseDuration(min);
    Duration to = parseDuration(max);
    return new SettingType<>(
        "a duration from " + min + " to " + max + ", such as 500ms, 30s or 5m",
        text -> checkRange(parseDuration(text), from, to));
  }

  /** Returns a duration type that also accepts {@code 0s}. */
  static SettingType<Duration> delay(String max) {
    SettingType<Duration> positive = duration("1ms", max);
    return new SettingType<>(
        "a duration from 0s to " + max + ", such as 5s",
        text -> text.equals("0s") ? Duration.ZERO : positive.parser().apply(text));
  }

  /** Returns a byte size type with inclusive bounds. */
  static SettingType<Long> size(String min, String max) {
    Long from = Quantity.OCTETS.read(min);
    Long to = Quantity.OCTETS.read(max);
    return new SettingType<>(
        "a size from " + min + " to " + max + ", such as " + Quantity.OCTETS.examples(),
        text -> checkRange(Quantity.OCTETS.read(text), from, to));
  }

  /** Returns an integer type with inclusive bounds. */
  public static SettingType<Integer> count(Integer min, Integer max) {
    return new SettingType<>(
        "a number from " + min + " to " + max, text -> checkRange(parseInt(text), min, max));
  }

  private static <C extends Comparable<C>> C checkRange(C value, C min, C max) {
    if (value.compareTo(min) < 0) {
      throw new IllegalArgumentException("too small");
    }
    if (value.compareTo(max) > 0) {
      throw new IllegalArgumentException("too large");
    }
    return value;
  }

  private static String parseName(String text) {
    if (!Member.isName(text)) {
      throw new IllegalArgumentException("not a valid name: use " + Member.NAME_WORDS);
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
      throw new IllegalArgumentException("not a valid path", e);
    }
  }

  private static Duration parseDuration(String text) {
    Duration duration = Quantity.DURATION.read(text);
    if (duration.compareTo(DURATION_MAX) > 0) {
      throw new IllegalArgumentException("longer than " + DURATION_MAX.toDays() + "d");
    }
    return duration;
  }

  private static Duration parseSeconds(String text) {
    Duration duration = parseDuration(text);
    if (!duration.equals(duration.truncatedTo(ChronoUnit.SECONDS))) {
      throw new IllegalArgumentException("not a whole number of seconds");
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

  private static Boolean parseBoolean(String text) {
    return switch (text) {
      case "true" -> true;
      case "false" -> false;
      default -> throw new IllegalArgumentException("not a boolean");
    };
  }

  private static InetSocketAddress parseEndpoint(String text) {
    return ListenAddress.of(HostPort.read(text));
  }

  private static Map<String, String> parseMembers(String text) {
    Map<String, String> members = new TreeMap<>();
    ConfigProblems.readList(text, part -> addMember(members, part));
    return members;
  }

  private static void addMember(Map<String, String> members, String part) {
    int equals = part.indexOf('=');
    if (equals < 0) {
      throw new IllegalArgumentException("missing \"=\" (expected NAME=HOST:PORT)");
    }
    String name = parseName(part.substring(0, equals).strip());
    String address = part.substring(equals + 1).strip();
    if (members.put(name, parseEndpointText(address)) != null) {
      throw new IllegalArgumentException(
          "duplicate member name (expected a different name for each member)");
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
    ConfigProblems.readList(text, part -> codes.add(parseHidden(part.strip())));
    return codes;
  }

  private static Integer parseCode(String text) {
    try {
      return checkRange(parseInt(text), 1, 65_535);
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
