package bindery.deploy.testbed.kea;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.Map;

/**
 * Builds one server's view of a relationship of Kea's HA hook. Each method changes and returns this
 * relationship.
 */
public final class HaRelationship {
  /** The address at which a {@code kea-ha} feeder listens on Kea's host. */
  public static final String FEEDER_URL = "http://127.0.0.1:8765/";

  private final ObjectNode json = KeaConfig.MAPPER.createObjectNode();

  public HaRelationship(String thisServer, String mode) {
    json.put("this-server-name", thisServer).put("mode", mode);
  }

  /** Returns the relationship of a server whose only peer is its feeder. */
  public static HaRelationship feederOnly(String thisServer, int host) {
    return new HaRelationship(thisServer, "passive-backup")
        .peer(thisServer, url(host), "primary")
        .feeder();
  }

  /** Returns the URL of the HA listener on a host; see {@link KeaConfig#host}. */
  public static String url(int host) {
    return "http://" + (host == 0 ? "127.0.0.1" : KeaHostNamespaces.ipv4Address(host)) + ":8005/";
  }

  /** Sets a parameter to a string, number, boolean, list or map. */
  public HaRelationship set(String name, Object value) {
    json.set(name, KeaConfig.MAPPER.valueToTree(value));
    return this;
  }

  public HaRelationship peer(String name, String url, String role) {
    return peer(Map.of("name", name, "url", url, "role", role));
  }

  public HaRelationship peer(Map<String, ?> parameters) {
    json.withArray("peers").add(KeaConfig.MAPPER.<JsonNode>valueToTree(parameters));
    return this;
  }

  /** Adds the feeder as a backup. */
  public HaRelationship feeder() {
    return peer("bindery", FEEDER_URL, "backup");
  }

  /** Makes the server take over once its partner has been silent for this long. */
  public HaRelationship failoverAfter(Duration silence) {
    return set("heartbeat-delay", 1_000)
        .set("max-response-delay", silence.toMillis())
        .set("max-unacked-clients", 0);
  }

  /**
   * Opens the HA listener, which Kea 2.2 does not do by default, and sends updates on 16
   * connections. That is the most that the manual advises, and lets updates overtake each other. It
   * needs {@link KeaConfig#multiThreaded}.
   *
   * @param threads the listener's threads; 0 for as many as the server has
   */
  public HaRelationship dedicatedListener(int threads) {
    json.putObject("multi-threading")
        .put("enable-multi-threading", true)
        .put("http-dedicated-listener", true)
        .put("http-listener-threads", threads)
        .put("http-client-threads", 16);
    return this;
  }

  ObjectNode json() {
    return json;
  }
}
