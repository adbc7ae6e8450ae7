package bindery.kea.ha;

import bindery.model.Ipv6Address;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;

/**
 * Simulates Kea's HA HTTP listener with leases in a map. Tests can set its HA state, make it fail,
 * and stop and restart it on the same port. Two instances form a pair.
 */
public final class FakeKeaHaServer implements AutoCloseable {
  /** Kea's result for a command that peers may not send. */
  public static final int FORBIDDEN = 403;

  private static final JsonMapper MAPPER = JsonMapper.builder().build();

  /** Leases by address. Test addresses have a fixed width, so text order is numeric order. */
  final NavigableMap<String, ObjectNode> leases = new ConcurrentSkipListMap<>();

  /** The commands received, in order. */
  public final List<String> commands = new CopyOnWriteArrayList<>();

  private final URI uri;
  private volatile HttpServer server;
  private volatile long startedMillis = System.currentTimeMillis() - 60_000;
  private volatile long heartbeatMillis = System.currentTimeMillis();
  private volatile List<String> states = List.of("passive-backup");
  private volatile int unsent;
  private volatile int clockAheadSeconds;
  private volatile String partner = "";
  private volatile boolean failsAllCommands;
  private volatile String authorization = "";
  private volatile boolean isTextOrder;
  private volatile int leaseRefusal = FORBIDDEN;
  private volatile boolean failsPages;
  private volatile String configuration = "";

  /** Listens for HTTP on a free port. */
  public FakeKeaHaServer() throws IOException {
    server = listen(0);
    uri = URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/");
  }

  private FakeKeaHaServer(HttpServer server) {
    this.server = server;
    uri = URI.create("https://127.0.0.1:" + server.getAddress().getPort() + "/");
    server.createContext("/", this::serve);
    server.start();
  }

  private HttpServer listen(int port) throws IOException {
    HttpServer listening =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 10);
    listening.createContext("/", this::serve);
    listening.start();
    return listening;
  }

  /** Listens for HTTPS and requires a client certificate, as Kea does by default. */
  public static FakeKeaHaServer https(SSLContext context) throws IOException {
    HttpsServer server =
        HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 10);
    server.setHttpsConfigurator(
        new HttpsConfigurator(context) {
          @Override
          public void configure(HttpsParameters parameters) {
            SSLParameters sslParameters = context.getDefaultSSLParameters();
            sslParameters.setNeedClientAuth(true);
            parameters.setSSLParameters(sslParameters);
          }
        });
    return new FakeKeaHaServer(server);
  }

  public URI uri() {
    return uri;
  }

  /** Simulates a restart by moving the start time forward. */
  void restart() {
    startedMillis = System.currentTimeMillis();
  }

  /** Sets the HA states, one per relationship. */
  public void setStates(String... newStates) {
    states = List.of(newStates);
  }

  void setClockAhead(int secondsAhead) {
    clockAheadSeconds = secondsAhead;
  }

  /** Sets the count of unsent updates, which Kea never resets while it runs. */
  void setUnsentUpdates(int updates) {
    unsent = updates;
  }

  public void pairWith(FakeKeaHaServer other) {
    partner = "kea" + other.uri.getPort();
  }

  /** Sets whether every command fails. */
  public void setFailing(boolean failing) {
    failsAllCommands = failing;
  }

  /** Stops the server, so that its port refuses connections. */
  public void stop() {
    server.stop(0);
  }

  /** Starts the server again on the same port. */
  public void startAgain() throws IOException {
    startedMillis = System.currentTimeMillis();
    server = listen(uri.getPort());
  }

  /** Sorts pages by address text, as Kea before 2.4 does with a database backend. */
  void orderByText() {
    isTextOrder = true;
  }

  /** Allows {@code lease6-get}, as Kea before 3.0 does by default. */
  void allowLeaseGet() {
    refuseLeaseGet(0);
  }

  void failPages(boolean failing) {
    failsPages = failing;
  }

  /** Sets the configuration to return; until then {@code config-get} is refused. */
  public void configure(String dhcp6) {
    configuration = dhcp6;
  }

  public long commandCount(String command) {
    return commands.stream().filter(command::equals).count();
  }

  /** Returns an active lease whose address ends with the number. */
  public static ObjectNode lease(int number) {
    return MAPPER
        .createObjectNode()
        .put("ip-address", address(number))
        .put("type", "IA_NA")
        .put("iaid", number)
        .put(
            "duid",
            "00:03:00:01:02:00:00:00:" + String.format("%02x:%02x", number >> 8, number & 255))
        .put("subnet-id", 1)
        .put("cltt", Instant.now().getEpochSecond())
        .put("preferred-lft", 1_000)
        .put("valid-lft", 2_000)
        .put("hostname", "")
        .put("state", 0);
  }

  public static String address(int number) {
    return String.format("2001:db8::%04x", number);
  }

  public void addLease(int number) {
    leases.put(address(number), lease(number));
  }

  /** Makes the server refuse every request without this Authorization header. */
  public void requireAuthorization(String header) {
    authorization = header;
  }

  private void serve(HttpExchange exchange) throws IOException {
    String given = exchange.getRequestHeaders().getFirst("Authorization");
    if (!authorization.isEmpty() && !authorization.equals(given)) {
      byte[] refusal =
          "{ \"result\": 401, \"text\": \"Unauthorized\" }".getBytes(StandardCharsets.UTF_8);
      exchange.sendResponseHeaders(401, refusal.length);
      exchange.getResponseBody().write(refusal);
      exchange.close();
      return;
    }
    JsonNode request = MAPPER.readTree(exchange.getRequestBody());
    String command = request.path("command").asText();
    commands.add(command);
    if (command.equals("ha-heartbeat")) {
      heartbeatMillis = System.currentTimeMillis();
    }
    ObjectNode response = MAPPER.createObjectNode().put("result", 0).put("text", "");
    switch (failsAllCommands ? "broken" : command) {
      case "ha-heartbeat" ->
          response
              .putObject("arguments")
              .put("state", states.get(0))
              .put("unsent-update-count", unsent)
              .put(
                  "date-time",
                  DateTimeFormatter.RFC_1123_DATE_TIME.format(
                      Instant.ofEpochMilli(heartbeatMillis)
                          .atZone(ZoneOffset.UTC)
                          .plusSeconds(clockAheadSeconds)));
      case "status-get" -> handleStatus(response.putObject("arguments"));
      case "lease6-get" -> handleLeaseGet(request.path("arguments"), response);
      case "lease6-get-page" -> handlePage(request.path("arguments"), response);
      case "config-get" -> handleConfigGet(response);
      default -> response.put("result", 2);
    }
    byte[] bytes =
        MAPPER.createArrayNode().add(response).toString().getBytes(StandardCharsets.UTF_8);
    exchange.sendResponseHeaders(200, bytes.length);
    exchange.getResponseBody().write(bytes);
    exchange.close();
  }

  private void handleStatus(ObjectNode status) {
    // At the heartbeat's time, or a stall between the two commands would look like a restart.
    long uptime = Math.max(0, heartbeatMillis - startedMillis) / 1_000;
    status.put("uptime", uptime).put("reload", uptime);
    ArrayNode relationships = status.putArray("high-availability");
    for (String state : states) {
      ObjectNode pair = relationships.addObject().putObject("ha-servers");
      pair.putObject("local").put("state", state).put("server-name", "kea" + uri.getPort());
      if (!partner.isEmpty()) {
        pair.putObject("remote").put("server-name", partner).put("age", 1);
      }
    }
  }

  /** Refuses {@code lease6-get} with that result; 0 allows it. */
  public void refuseLeaseGet(int result) {
    leaseRefusal = result;
  }

  private void handleLeaseGet(JsonNode arguments, ObjectNode response) {
    if (leaseRefusal != 0) {
      response.put("result", leaseRefusal).put("text", "refused");
      return;
    }
    ObjectNode lease = leases.get(padded(arguments.path("ip-address").asText()));
    if (lease == null) {
      response.put("result", 3).put("text", "Lease not found.");
    } else {
      response.set("arguments", lease);
    }
  }

  private void handleConfigGet(ObjectNode response) throws IOException {
    String preset = configuration;
    if (preset.isEmpty()) {
      response.put("result", 403).put("text", "Forbidden");
    } else {
      response.putObject("arguments").set("Dhcp6", MAPPER.readTree(preset));
    }
  }

  private void handlePage(JsonNode arguments, ObjectNode response) {
    String from = arguments.path("from").asText();
    ArrayNode page = response.putObject("arguments").putArray("leases");
    Comparator<String> order =
        isTextOrder
            ? Comparator.comparing(address -> Ipv6Address.parse(address).toString())
            : Comparator.naturalOrder();
    leases.keySet().stream()
        .sorted(order)
        .filter(address -> from.equals("start") || order.compare(address, padded(from)) > 0)
        .limit(arguments.path("limit").asInt())
        .forEach(address -> page.add(leases.get(address)));
    if (failsPages) {
      response.put("result", 1).put("text", "no pages today");
    } else if (page.isEmpty()) {
      response.put("result", 3);
    }
  }

  // Converts an address to the fixed-width form of the map keys.
  private static String padded(String address) {
    int number = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1), 16);
    return address(number);
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
