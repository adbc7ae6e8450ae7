package bindery.lookup;

import bindery.store.row.IndexedField;
import bindery.v1.FindLeasesRequest;
import bindery.v1.FindLeasesRequest.KeyCase;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Declares the fields by which a {@link FindLeasesRequest} can search. The options of the commands,
 * the parameters of the HTTP API, the console's search box, {@code --match} and the audit log all
 * follow from these constants, and list them in this order.
 */
@SuppressWarnings("ImmutableEnumChecker") // the functions have no state
public enum SearchField {
  ANY(
      KeyCase.ANY,
      "q",
      "any",
      "value",
      FindLeasesRequest::getAny,
      FindLeasesRequest.Builder::setAny,
      SearchKeyParser::parseAny,
      null),
  VALUE(
      KeyCase.VALUE,
      null,
      "value",
      "value",
      FindLeasesRequest::getValue,
      FindLeasesRequest.Builder::setValue,
      SearchKeyParser::parseValue,
      null),
  REMOTE_ID(
      KeyCase.REMOTE_ID,
      "remote_id",
      "remote-id",
      "remote-ID",
      FindLeasesRequest::getRemoteId,
      FindLeasesRequest.Builder::setRemoteId,
      SearchKeyParser::remoteIds,
      new TextOption(
          "[ENTERPRISE:]ID", "Searches by remote-ID (option 37), as text or hexadecimal.")),
  INTERFACE_ID(
      KeyCase.INTERFACE_ID,
      "interface-id",
      FindLeasesRequest::getInterfaceId,
      FindLeasesRequest.Builder::setInterfaceId,
      IndexedField.INTERFACE_ID,
      "Searches by interface-id (option 18), as text or hexadecimal."),
  SUBSCRIBER_ID(
      KeyCase.SUBSCRIBER_ID,
      "subscriber-id",
      FindLeasesRequest::getSubscriberId,
      FindLeasesRequest.Builder::setSubscriberId,
      IndexedField.SUBSCRIBER_ID,
      "Searches by subscriber-id (option 38), as text or hexadecimal."),
  HOSTNAME(
      KeyCase.HOSTNAME,
      "hostname",
      "hostname",
      "host name",
      FindLeasesRequest::getHostname,
      FindLeasesRequest.Builder::setHostname,
      SearchKeyParser::hostnames,
      new TextOption(
          "NAME",
          "Searches by host name, ignoring case and a trailing dot. A name without dots also"
              + " matches a first label.")),
  MATCH(
      KeyCase.MATCH,
      "match",
      "match",
      "text",
      FindLeasesRequest::getMatch,
      FindLeasesRequest.Builder::setMatch,
      text -> List.of(new PartialValue(text)),
      null),
  RELAY(
      KeyCase.RELAY,
      "relay",
      "relay",
      "relay",
      FindLeasesRequest::getRelay,
      FindLeasesRequest.Builder::setRelay,
      SearchKeyParser::relays,
      null);

  /** The fields that hold free text, in the order in which {@link #ANY} tries them. */
  static final List<SearchField> TEXT_FIELDS =
      Arrays.stream(values())
          .filter(field -> field.textOption != null)
          .sorted(Comparator.comparing(field -> field != HOSTNAME))
          .toList();

  /** The fields whose values are opaque IDs, which {@link #MATCH} reads as text and hexadecimal. */
  static final List<IndexedField> OPAQUE_IDS =
      Arrays.stream(values()).map(field -> field.opaqueId).filter(Objects::nonNull).toList();

  /** Describes the command-line option of a field that holds free text. Its name is the label. */
  public record TextOption(String paramLabel, String description) {}

  private final KeyCase keyCase;
  private final @Nullable String httpParameter;
  private final String label;
  private final String noun;
  private final Function<FindLeasesRequest, String> getter;
  private final BiConsumer<FindLeasesRequest.Builder, String> setter;
  private final Function<String, List<SearchKey>> parser;
  private final @Nullable TextOption textOption;
  private @Nullable IndexedField opaqueId;

  /** Declares an opaque ID that a relay adds. */
  SearchField(
      KeyCase keyCase,
      String label,
      Function<FindLeasesRequest, String> getter,
      BiConsumer<FindLeasesRequest.Builder, String> setter,
      IndexedField field,
      String description) {
    this(
        keyCase,
        label.replace('-', '_'),
        label,
        label,
        getter,
        setter,
        text -> SearchKeyParser.relayOptions(label, field, text),
        new TextOption("ID", description));
    opaqueId = field;
  }

  SearchField(
      KeyCase keyCase,
      @Nullable String httpParameter,
      String label,
      String noun,
      Function<FindLeasesRequest, String> getter,
      BiConsumer<FindLeasesRequest.Builder, String> setter,
      Function<String, List<SearchKey>> parser,
      @Nullable TextOption textOption) {
    this.textOption = textOption;
    this.keyCase = keyCase;
    this.httpParameter = httpParameter;
    this.label = label;
    this.noun = noun;
    this.getter = getter;
    this.setter = setter;
    this.parser = parser;
  }

  /** Returns the field that the request has set; empty if it has none that this version knows. */
  static Optional<SearchField> find(FindLeasesRequest request) {
    return Arrays.stream(values()).filter(field -> field.keyCase == request.getKeyCase()).findAny();
  }

  /** Returns the name of the query parameter; empty if the HTTP API does not offer the field. */
  public Optional<String> httpParameter() {
    return Optional.ofNullable(httpParameter);
  }

  /** Returns empty unless the field holds free text. */
  public Optional<TextOption> textOption() {
    return Optional.ofNullable(textOption);
  }

  /** Returns the field's name in the audit log and on the command line. */
  public String label() {
    return label;
  }

  /** Returns the field's name in error messages. */
  String noun() {
    return noun;
  }

  /** Says what to enter, for error messages. */
  public String expected() {
    return switch (this) {
      case ANY -> "an address, prefix, DUID, MAC address, line identifier or host name";
      case VALUE -> "an address, prefix, DUID or MAC address";
      case REMOTE_ID, INTERFACE_ID, SUBSCRIBER_ID -> "text or hexadecimal digits";
      case HOSTNAME -> "a whole name or its first label";
      case MATCH -> "a part of a line identifier, host name or MAC address";
      case RELAY -> "a relay-ID or link-address";
    };
  }

  /** Returns true if the field names one subscriber exactly, as a search of the history must. */
  public boolean isExact() {
    return this != MATCH && this != RELAY;
  }

  /** Returns the text as the caller typed it. */
  String get(FindLeasesRequest request) {
    return getter.apply(request);
  }

  public void set(FindLeasesRequest.Builder request, String text) {
    setter.accept(request, text);
  }

  /**
   * Returns every key that a stripped, non-empty text may mean. If there is none, a text field
   * returns an empty list, so that {@link #ANY} can try the next one.
   *
   * @throws LookupException if another field cannot hold the text
   */
  List<SearchKey> parse(String text) {
    return parser.apply(text);
  }
}
