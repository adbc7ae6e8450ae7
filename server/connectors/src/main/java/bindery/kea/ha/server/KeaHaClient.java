package bindery.kea.ha.server;

import bindery.base.PortProbe;
import bindery.kea.config.KeaConfigParser;
import bindery.kea.config.KeaRefusedException;
import bindery.kea.ha.options.BasicAuthCredentials;
import bindery.kea.ha.options.HaSecurity;
import bindery.kea.syntax.JsonText;
import bindery.model.Ipv6Address;
import bindery.model.LeaseKey;
import bindery.util.DaemonThreads;
import bindery.util.DnsLookup;
import bindery.util.NetworkErrors;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Queries one Kea server for its status, leases and configuration over its HA HTTP listener, using
 * the commands that Kea allows its peers. A call blocks for at most {@value #CALL_TIMEOUT_SECONDS}
 * s and reads at most {@value #RESPONSE_BYTES_MAX} bytes, except for {@link #fetchConfig}. The DNS
 * lookup before a call has its own limit. Thread-safe.
 */
public final class KeaHaClient implements KeaClient {
  private static final Logger LOG = LoggerFactory.getLogger(KeaHaClient.class);
  private static final int CALL_TIMEOUT_SECONDS = 20;
  private static final int RESPONSE_BYTES_MAX = 64 << 20;
  private static final int CONNECT_TIMEOUT_MILLIS = 5_000;
  private static final int RESULT_EMPTY = 3;
  private static final int UNAUTHORIZED = 401;
  // By default Kea sends its partner a heartbeat every 10 s.
  private static final int PARTNER_SILENCE_SECONDS_MAX = 15;
  private static final JsonMapper MAPPER = JsonMapper.builder().build();

  private final URI uri;
  private final Optional<BasicAuthCredentials> credentials;
  private final @Nullable Supplier<SSLContext> tls;
  // Calls are sequential, but one that timed out may linger. Idle threads exit, so no shutdown is
  // needed.
  private final ExecutorService executor =
      Executors.newCachedThreadPool(new DaemonThreads("kea-ask"));

  // Rebuilt when the TLS context changes.
  @GuardedBy("this") private @Nullable HttpClient client;

  @GuardedBy("this") private @Nullable SSLContext context;

  // True until a page shows otherwise.
  private volatile boolean arePagesAscending = true;
  private volatile boolean supportsLeaseGet = true;

  private volatile boolean isPasswordRefused;

  public KeaHaClient(URI uri, HaSecurity security) {
    this.uri = uri;
    credentials = security.keaCredentials();
    tls = security.clientTls();
  }

  private synchronized HttpClient httpClient() {
    SSLContext currentContext = tls == null ? null : tls.get();
    HttpClient cached = client;
    if (cached != null && currentContext == context) {
      return cached;
    }
    HttpClient.Builder builder =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofMillis(CONNECT_TIMEOUT_MILLIS));
    if (currentContext != null) {
      builder.sslContext(currentContext);
    }
    HttpClient created = builder.build();
    client = created;
    context = currentContext;
    return created;
  }

  /**
   * The HA status that Kea reports.
   *
   * @param states HA states such as {@code passive-backup}, one per relationship; a hub has several
   * @param names the server's own name in each relationship
   * @param isPartnerSilent whether a partner has missed a heartbeat, so that the server may start
   *     serving alone at any time
   * @param clock Kea's time, in whole seconds
   * @param reloadSeconds time since it loaded its configuration
   * @param unsentUpdates updates not sent to the partner since startup, even if the partner has
   *     synced since
   */
  public record HaStatus(
      List<String> states,
      Set<String> names,
      Set<String> partners,
      boolean isPartnerSilent,
      Instant clock,
      long uptimeSeconds,
      long reloadSeconds,
      long unsentUpdates) {
    public HaStatus {
      states = List.copyOf(states);
      names = Set.copyOf(names);
      partners = Set.copyOf(partners);
    }

    String stateText() {
      return String.join(" and ", states);
    }
  }

  @Override
  public URI uri() {
    return uri;
  }

  @Override
  public HaStatus fetchStatus() throws IOException, InterruptedException {
    // Send no arguments: newer Kea versions refuse a server name that is not one of their peers.
    JsonNode heartbeat = execute("ha-heartbeat", null).path("arguments");
    JsonNode status = execute("status-get", null).path("arguments");
    List<String> states = new ArrayList<>();
    Set<String> names = new HashSet<>();
    Set<String> partners = new HashSet<>();
    boolean isPartnerSilent = false;
    for (JsonNode relationship : status.path("high-availability")) {
      JsonNode servers = relationship.path("ha-servers");
      states.add(servers.path("local").path("state").asText(""));
      JsonNode partner = servers.path("remote");
      names.add(servers.path("local").path("server-name").asText(""));
      if (partner.has("server-name")) {
        partners.add(partner.path("server-name").asText(""));
      }
      isPartnerSilent |=
          partner.path("communication-interrupted").asBoolean(false)
              || partner.path("age").asLong(0) > PARTNER_SILENCE_SECONDS_MAX;
    }
    if (states.isEmpty()) {
      states.add(heartbeat.path("state").asText(""));
    }
    try {
      return new HaStatus(
          states,
          names,
          partners,
          isPartnerSilent,
          Instant.from(
              DateTimeFormatter.RFC_1123_DATE_TIME.parse(heartbeat.path("date-time").asText(""))),
          status.path("uptime").asLong(0),
          status.path("reload").asLong(0),
          heartbeat.path("unsent-update-count").asLong(0));
    } catch (DateTimeParseException e) {
      throw new IOException(
          uri
              + ": Kea's response to ha-heartbeat has no date-time in RFC 1123 format: "
              + heartbeat,
          e);
    }
  }

  @Override
  public boolean refusesConnections() {
    int port = uri.getPort() >= 0 ? uri.getPort() : uri.getScheme().equals("https") ? 443 : 80;
    try {
      for (InetAddress address : DnsLookup.resolve(uri.getHost())) {
        if (!PortProbe.isRefused(new InetSocketAddress(address, port), CONNECT_TIMEOUT_MILLIS)) {
          return false;
        }
        LOG.debug("event=kea_refused connection refused by {}", address);
      }
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Returns whether the server answers a request with HTTP status 401. Returns false if it cannot
   * be reached, or if the thread is interrupted, whose flag then stays set.
   */
  public boolean refusesCredentials() {
    try {
      return send(
          "status-get", null, CALL_TIMEOUT_SECONDS, (status, body) -> status == UNAUTHORIZED);
    } catch (IOException e) {
      LOG.debug("cannot try the password: {}", e.getMessage());
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  @Override
  public List<JsonNode> fetchPage(String from, int limit) throws IOException, InterruptedException {
    ObjectNode arguments = MAPPER.createObjectNode().put("from", from).put("limit", limit);
    JsonNode response = execute("lease6-get-page", arguments);
    List<JsonNode> leases = new ArrayList<>();
    response.path("arguments").path("leases").forEach(leases::add);
    arePagesAscending &= isAscending(from, leases);
    return leases;
  }

  private static boolean isAscending(String from, List<JsonNode> leases) {
    Ipv6Address last = from.equals(FIRST_PAGE) ? null : Ipv6Address.parse(from);
    for (JsonNode lease : leases) {
      Ipv6Address next = address(lease);
      if (last != null && next != null && next.compareTo(last) <= 0) {
        return false;
      }
      last = next;
    }
    return true;
  }

  // Returns null for an invalid address; the lease parser reports it later.
  private static @Nullable Ipv6Address address(JsonNode lease) {
    try {
      return Ipv6Address.parse(lease.path("ip-address").asText(""));
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  @Override
  public Optional<JsonNode> fetchLease(LeaseKey key) throws IOException, InterruptedException {
    Ipv6Address address = key.prefix().address();
    if (supportsLeaseGet) {
      ObjectNode arguments =
          MAPPER
              .createObjectNode()
              .put("type", key.kind() == LeaseKey.Kind.PREFIX ? "IA_PD" : "IA_NA")
              .put("ip-address", address.toString());
      try {
        JsonNode response = execute("lease6-get", arguments);
        return Optional.of(response.path("arguments")).filter(JsonNode::isObject);
      } catch (KeaRefusedException e) {
        if (!e.isPermanent()) {
          throw e; // its database may be down temporarily
        }
        supportsLeaseGet = false; // current Kea versions do not allow peers this command
      }
    }
    List<JsonNode> page = fetchPage(previousAddress(address), 1);
    if (!page.isEmpty() && address.equals(address(page.get(0)))) {
      return Optional.of(page.get(0));
    }
    if (!arePagesAscending) {
      throw new LookupUnsupportedException(
          uri
              + ": cannot look up a single lease, because Kea refuses lease6-get and sorts the"
              + " addresses of lease6-get-page as text");
    }
    return Optional.empty();
  }

  private static String previousAddress(Ipv6Address address) {
    byte[] bytes = address.toArray();
    int last = bytes.length - 1;
    while (last > 0 && bytes[last] == 0) {
      bytes[last--] = -1;
    }
    bytes[last]--;
    return Ipv6Address.of(bytes).toString();
  }

  @Override
  public String name() {
    return uri.toString();
  }

  @Override
  public KeaConfigParser.Response fetchConfig() throws IOException, InterruptedException {
    String location = uri + ": config-get";
    return send(
        "config-get",
        null,
        CONFIG_TIMEOUT.toSeconds(),
        (status, body) -> {
          KeaConfigParser.Response response = KeaConfigParser.parseResponse(body, location);
          checkResult(location, status, response.status());
          return response;
        });
  }

  @Override
  public JsonNode execute(String command) throws IOException, InterruptedException {
    return execute(command, null);
  }

  private JsonNode execute(String command, @Nullable ObjectNode arguments)
      throws IOException, InterruptedException {
    return send(
        command,
        arguments,
        CALL_TIMEOUT_SECONDS,
        (status, body) -> parseResponse(command, status, body.readNBytes(RESPONSE_BYTES_MAX + 1)));
  }

  private interface BodyParser<T> {
    T parse(int httpStatus, InputStream body) throws IOException;
  }

  private <T> T send(
      String command, @Nullable ObjectNode arguments, long timeoutSeconds, BodyParser<T> parser)
      throws IOException, InterruptedException {
    ObjectNode request = MAPPER.createObjectNode().put("command", command);
    request.putArray("service").add("dhcp6");
    if (arguments != null) {
      request.set("arguments", arguments);
    }
    HttpRequest.Builder post =
        HttpRequest.newBuilder(uri)
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(request.toString()));
    resolveHost();
    Future<T> response = executor.submit(() -> call(command, post, parser));
    try {
      return response.get(timeoutSeconds, TimeUnit.SECONDS);
    } catch (TimeoutException e) {
      throw new IOException(
          "%s: %s: no complete response from Kea within %s s"
              .formatted(uri, command, timeoutSeconds),
          e);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof IOException failure) {
        throw failure;
      }
      throw new IOException(uri + ": " + command + ": " + NetworkErrors.describe(e), e);
    } finally {
      response.cancel(true); // closes the connection if the call is still running
    }
  }

  // The HTTP client then finds the addresses in the JDK's cache, so that a slow lookup does not use
  // up the call's time.
  private void resolveHost() throws ConnectException, InterruptedException {
    ProxySelector proxies = ProxySelector.getDefault();
    if (proxies != null
        && proxies.select(uri).stream().anyMatch(proxy -> proxy.type() == Proxy.Type.HTTP)) {
      return; // the proxy resolves the name
    }
    try {
      var unused = DnsLookup.resolve(uri.getHost());
    } catch (InterruptedIOException e) {
      Thread.interrupted(); // the exception replaces the status
      throw new InterruptedException(e.getMessage());
    } catch (UnknownHostException e) {
      throw unreachable(uri + ": " + e.getMessage(), e);
    }
  }

  private static ConnectException unreachable(String message, IOException cause) {
    ConnectException unreachable = new ConnectException(message);
    unreachable.initCause(cause);
    return unreachable;
  }

  private <T> T call(String command, HttpRequest.Builder request, BodyParser<T> parser)
      throws IOException, InterruptedException {
    HttpResponse<InputStream> response;
    try {
      response = sendWithCurrentPassword(request);
      isPasswordRefused = response.statusCode() == UNAUTHORIZED;
    } catch (IOException e) {
      isPasswordRefused = false;
      String text = uri + ": " + NetworkErrors.describe(e);
      if (e instanceof ConnectException || e instanceof HttpConnectTimeoutException) {
        throw unreachable(text, e);
      }
      throw new IOException(text, e);
    }
    try (InputStream body = response.body()) {
      return parser.parse(response.statusCode(), body);
    } catch (JsonProcessingException e) {
      throw new IOException(
          "%s: %s: the response with HTTP status %s is not JSON: %s"
              .formatted(uri, command, response.statusCode(), JsonText.describeError(e)),
          e);
    }
  }

  // Kea has not run a command that it refuses, so repeating it is safe.
  private HttpResponse<InputStream> sendWithCurrentPassword(HttpRequest.Builder request)
      throws IOException, InterruptedException {
    Optional<String> sent = credentials.map(BasicAuthCredentials::header);
    HttpResponse<InputStream> response = sendOnce(request, sent);
    if (response.statusCode() != UNAUTHORIZED) {
      return response;
    }
    credentials.ifPresent(BasicAuthCredentials::onRefused);
    Optional<String> current = credentials.map(BasicAuthCredentials::header);
    if (current.equals(sent)) {
      return response;
    }
    response.body().close();
    return sendOnce(request, current);
  }

  private HttpResponse<InputStream> sendOnce(
      HttpRequest.Builder request, Optional<String> authorization)
      throws IOException, InterruptedException {
    authorization.ifPresent(value -> request.setHeader("Authorization", value));
    return httpClient().send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
  }

  @Override
  public boolean hasRefusedPassword() {
    return isPasswordRefused;
  }

  private JsonNode parseResponse(String command, int status, byte[] bytes) throws IOException {
    String location = uri + ": " + command;
    if (bytes.length > RESPONSE_BYTES_MAX) {
      throw new IOException(
          location
              + ": Kea's response exceeds the limit of "
              + RESPONSE_BYTES_MAX
              + " bytes (reduce --page)");
    }
    JsonNode response = MAPPER.readTree(bytes);
    JsonNode first = response.isArray() ? response.path(0) : response;
    checkResult(location, status, first);
    return first;
  }

  private static void checkResult(String location, int status, JsonNode response)
      throws KeaRefusedException {
    int result = response.path("result").asInt(-1);
    if (status != 200 || (result != 0 && result != RESULT_EMPTY)) {
      throw new KeaRefusedException(
          result,
          location
              + ": HTTP status "
              + status
              + ", result "
              + result
              + ": "
              + response.path("text").asText("no error text")
              + (status == UNAUTHORIZED ? " (check --kea-user and --kea-password-file)" : ""));
    }
  }
}
