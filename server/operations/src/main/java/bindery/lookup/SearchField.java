package bindery.lookup;

import bindery.v1.FindLeasesRequest;
import bindery.v1.FindLeasesRequest.KeyCase;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Lists the fields by which a {@link FindLeasesRequest} can search, with their names and parsers.
 * Errors of the HTTP API list the parameters in this order.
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
      SearchKeyParser::parseAny),
  VALUE(
      KeyCase.VALUE,
      null,
      "value",
      "value",
      FindLeasesRequest::getValue,
      FindLeasesRequest.Builder::setValue,
      SearchKeyParser::parseValue),
  REMOTE_ID(
      KeyCase.REMOTE_ID,
      "remote_id",
      "remote-id",
      "remote-ID",
      FindLeasesRequest::getRemoteId,
      FindLeasesRequest.Builder::setRemoteId,
      SearchKeyParser::remoteIds),
  INTERFACE_ID(
      KeyCase.INTERFACE_ID,
      "interface_id",
      "interface-id",
      "interface-id",
      FindLeasesRequest::getInterfaceId,
      FindLeasesRequest.Builder::setInterfaceId,
      SearchKeyParser::interfaceIds),
  SUBSCRIBER_ID(
      KeyCase.SUBSCRIBER_ID,
      "subscriber_id",
      "subscriber-id",
      "subscriber-id",
      FindLeasesRequest::getSubscriberId,
      FindLeasesRequest.Builder::setSubscriberId,
      SearchKeyParser::subscriberIds),
  HOSTNAME(
      KeyCase.HOSTNAME,
      "hostname",
      "hostname",
      "host name",
      FindLeasesRequest::getHostname,
      FindLeasesRequest.Builder::setHostname,
      SearchKeyParser::hostnames),
  MATCH(
      KeyCase.MATCH,
      "match",
      "match",
      "text",
      FindLeasesRequest::getMatch,
      FindLeasesRequest.Builder::setMatch,
      text -> List.of(new PartialValue(text))),
  RELAY(
      KeyCase.RELAY,
      "relay",
      "relay",
      "relay",
      FindLeasesRequest::getRelay,
      FindLeasesRequest.Builder::setRelay,
      SearchKeyParser::relays);

  /**
   * The fields that hold free text, in the order in which {@link #ANY} tries them. The label of
   * each is also the name of its option on the command line.
   */
  static final List<SearchField> TEXT_FIELDS =
      List.of(HOSTNAME, REMOTE_ID, INTERFACE_ID, SUBSCRIBER_ID);

  private final KeyCase keyCase;
  private final @Nullable String httpParameter;
  private final String label;
  private final String noun;
  private final Function<FindLeasesRequest, String> getter;
  private final BiConsumer<FindLeasesRequest.Builder, String> setter;
  private final Function<String, List<SearchKey>> parser;

  SearchField(
      KeyCase keyCase,
      @Nullable String httpParameter,
      String label,
      String noun,
      Function<FindLeasesRequest, String> getter,
      BiConsumer<FindLeasesRequest.Builder, String> setter,
      Function<String, List<SearchKey>> parser) {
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

  /** Returns the field's name in the audit log. */
  String label() {
    return label;
  }

  /** Returns the field's name in error messages. */
  String noun() {
    return noun;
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
