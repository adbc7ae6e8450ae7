package bindery.kea.config;

import bindery.kea.syntax.JsonText;
import bindery.kea.syntax.KeaFormatException;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Parses Kea's configuration file, or a response to {@code config-get}, as a stream. It skips the
 * keys that no check or link needs, such as reservations, and converts each subnet as soon as it is
 * read. So memory depends only on the subnets, and those beyond the limit are skipped too.
 */
public final class KeaConfigParser {
  /** Importing a subnet's link takes up to 4.5 KiB of heap. */
  static final int SUBNETS_MAX =
      (int) Math.min(1_000_000, Runtime.getRuntime().maxMemory() / 4_608);

  /** The average number of pools, relay addresses and interface-ids that the limit allows. */
  static final int PARTS_PER_SUBNET = 3;

  private static final String LEASE_FILE_START = "address,";

  private static final int PROBLEMS_MAX = 1_000;
  // These bound the JSON tree of the global settings and the current subnet.
  private static final int NODES_MAX = 200_000;
  private static final int DEPTH_MAX = 20;

  /** The keys that are kept, at any depth. A check that reads another key must add it here. */
  private static final Set<String> KEYS =
      Set.of(
          """
      result text arguments hash
      id subnet name pools pd-pools prefix prefix-len relay ip-address ip-addresses interface-id
      store-extended-info cache-threshold cache-max-age client-class client-classes
      lease-database type persist data-directory config-control config-databases
      control-socket control-sockets socket-type socket-name socket-address socket-port
          interfaces-config interfaces server-id identifier binding-variables expression source
      hooks-libraries library parameters high-availability this-server-name mode peers url role
      send-lease-updates wait-backup-ack heartbeat-delay trust-anchor cert-file require-client-certs
      multi-threading enable-multi-threading http-dedicated-listener
      """
              .strip()
              .split("\\s+", -1));

  // Kea limits neither in a user-context.
  private static final StreamReadConstraints LIMITS =
      StreamReadConstraints.builder().maxNestingDepth(100_000).maxNumberLength(10_000).build();

  private static final JsonMapper MAPPER =
      JsonMapper.builder(JsonFactory.builder().streamReadConstraints(LIMITS).build())
          .enable(JsonReadFeature.ALLOW_TRAILING_COMMA)
          .enable(JsonReadFeature.ALLOW_LEADING_ZEROS_FOR_NUMBERS)
          .enable(JsonReadFeature.ALLOW_LEADING_PLUS_SIGN_FOR_NUMBERS)
          .enable(JsonReadFeature.ALLOW_LEADING_DECIMAL_POINT_FOR_NUMBERS)
          .enable(JsonReadFeature.ALLOW_TRAILING_DECIMAL_POINT_FOR_NUMBERS)
          .build();

  private final JsonParser json;
  private final String origin;
  private final int subnetsMax;
  private final List<String> problems = new ArrayList<>();
  private final SubnetParser subnetParser = new SubnetParser(this::addProblem);
  private Optional<KeaConfig> config = Optional.empty();
  private int subnetCount;
  private int partCount;
  private int nodeCount;
  private boolean isTruncated;

  /**
   * A response to {@code config-get}.
   *
   * @param status the response element, with its result, text and hash
   * @param config empty if the response has no {@code Dhcp6}
   * @param size the length of the response, in characters
   */
  public record Response(JsonNode status, Optional<KeaConfig> config, long size) {}

  /** Consumes the value at the parser's position. */
  private interface ValueReader {
    void read() throws IOException;
  }

  private interface ElementReader {
    void read(String jsonPath) throws IOException;
  }

  private KeaConfigParser(JsonParser json, String origin, int subnetsMax) {
    this.json = json;
    this.origin = origin;
    this.subnetsMax = subnetsMax;
  }

  /**
   * Parses a configuration file or a saved response.
   *
   * @param onFile receives the file and each included file before it is opened
   * @throws IOException if the top-level file cannot be read
   */
  static KeaConfig parseFile(Path file, Consumer<Path> onFile, int subnetsMax)
      throws IOException, KeaFormatException {
    try (IncludeExpander text = new IncludeExpander(file, onFile);
        JsonParser json = open(text)) {
      try {
        json.enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);
        Response parsed = new KeaConfigParser(json, file.toString(), subnetsMax).parse();
        if (json.nextToken() != null) {
          throw new JsonParseException(
              json, "more text follows the configuration (expected the end of the file)");
        }
        return parsed
            .config()
            .orElseThrow(
                () ->
                    new KeaFormatException(
                        file
                            + ": no top-level \"Dhcp6\" object (expected a kea-dhcp6 configuration)"));
      } catch (JsonProcessingException e) {
        throw syntaxError(
            file,
            text,
            text.locate(json.currentLocation().getLineNr())
                + ": not JSON: "
                + JsonText.describeError(e),
            e);
      } catch (IncludeExpander.ExpansionException e) {
        if (e.isSyntaxError) {
          throw syntaxError(file, text, String.valueOf(e.getMessage()), e);
        }
        throw e;
      }
    } catch (IncludeExpander.ExpansionException e) {
      throw new KeaFormatException(String.valueOf(e.getMessage()), e);
    }
  }

  private static KeaSyntaxException syntaxError(
      Path file, IncludeExpander text, String message, IOException cause) {
    if (isLeaseFile(file)) {
      return new KeaSyntaxException(
          file
              + ": this is a lease file (expected Kea's configuration, such as"
              + " /etc/kea/kea-dhcp6.conf); to import leases, use bindery feed kea-csv",
          cause);
    }
    return new KeaSyntaxException(
        text.encodingProblem().map(problem -> file + ": not JSON: " + problem).orElse(message),
        cause);
  }

  private static boolean isLeaseFile(Path file) {
    if (!Files.isRegularFile(file)) {
      return false; // opening a pipe again could block
    }
    byte[] start = LEASE_FILE_START.getBytes(StandardCharsets.US_ASCII);
    try (InputStream in = Files.newInputStream(file)) {
      return Arrays.equals(in.readNBytes(start.length), start);
    } catch (IOException e) {
      return false; // the caller reports the syntax error instead
    }
  }

  /** Parses a response and closes the stream, without waiting for Kea to close the connection. */
  public static Response parseResponse(InputStream in, String origin) throws IOException {
    try (JsonParser json = open(in)) {
      return new KeaConfigParser(json, origin, SUBNETS_MAX).parse();
    }
  }

  // The reader replaces invalid UTF-8, which can only matter in a comment or a name.
  private static JsonParser open(InputStream in) throws IOException {
    return MAPPER.createParser(new InputStreamReader(in, StandardCharsets.UTF_8));
  }

  private Response parse() throws IOException {
    JsonNode root =
        json.nextToken() == null
            ? MissingNode.getInstance()
            : readValue(Map.of("Dhcp6", this::readDhcp6));
    return new Response(
        root.isArray() ? root.path(0) : root, config, json.currentLocation().getCharOffset());
  }

  private void readDhcp6() throws IOException {
    if (config.isPresent() || !json.isExpectedStartObjectToken()) {
      json.skipChildren();
      return;
    }
    // A response has it in "arguments", and a file at the top.
    boolean isFromServer = json.getParsingContext().getNestingDepth() > 2;
    List<KeaConfig.Subnet> subnets = new ArrayList<>();
    List<KeaConfig.Network> networks = new ArrayList<>();
    JsonNode global =
        readValue(
            Map.of(
                "subnet6", () -> readSubnets("Dhcp6", subnets),
                "shared-networks",
                    () ->
                        readList("Dhcp6.shared-networks", path -> networks.add(readNetwork(path))),
                "client-classes", json::skipChildren));
    config =
        Optional.of(
            new KeaConfig(
                origin,
                isFromServer,
                global,
                List.copyOf(subnets),
                List.copyOf(networks),
                List.copyOf(problems),
                isTruncated));
  }

  private KeaConfig.Network readNetwork(String jsonPath) throws IOException {
    List<KeaConfig.Subnet> subnets = new ArrayList<>();
    JsonNode node = readValue(Map.of("subnet6", () -> readSubnets(jsonPath, subnets)));
    KeaConfig.Network network = subnetParser.parseNetwork(node, jsonPath, subnets);
    subnetCount += subnets.isEmpty() ? 1 : 0;
    countParts(network.selectors());
    return network;
  }

  private void readSubnets(String parentPath, List<KeaConfig.Subnet> into) throws IOException {
    readList(
        parentPath + ".subnet6",
        path -> {
          KeaConfig.Subnet subnet = subnetParser.parseSubnet(readValue(Map.of()), path);
          into.add(subnet);
          subnetCount++;
          partCount += subnet.pools().size();
          countParts(subnet.selectors());
        });
  }

  private void countParts(KeaConfig.Selectors selectors) {
    partCount += selectors.relays().size() + selectors.interfaceIds().size();
  }

  private void readList(String jsonPath, ElementReader reader) throws IOException {
    if (!json.isExpectedStartArrayToken()) {
      addProblem(jsonPath + " is not a list (expected [ ... ])");
      json.skipChildren();
      return;
    }
    int outerNodes = nodeCount;
    for (int i = 0; json.nextToken() != JsonToken.END_ARRAY; i++) {
      if (subnetCount < subnetsMax && partCount < subnetsMax * PARTS_PER_SUBNET) {
        reader.read(jsonPath + "[" + i + "]");
        nodeCount = outerNodes; // the element's tree is garbage now
      } else {
        truncate();
      }
    }
  }

  /** Builds the tree of the kept keys. A key that has its own reader is not part of it. */
  private JsonNode readValue(Map<String, ValueReader> readers) throws IOException {
    nodeCount++;
    if (json.isExpectedStartObjectToken()) {
      return readObject(readers);
    }
    if (!json.isExpectedStartArrayToken()) {
      return MAPPER.readTree(json);
    }
    ArrayNode array = MAPPER.createArrayNode();
    while (json.nextToken() != JsonToken.END_ARRAY) {
      readChild(readers, array::add);
    }
    return array;
  }

  private JsonNode readObject(Map<String, ValueReader> readers) throws IOException {
    ObjectNode object = MAPPER.createObjectNode();
    while (json.nextToken() != JsonToken.END_OBJECT) {
      String key = json.currentName();
      json.nextToken();
      ValueReader reader = readers.get(key);
      if (reader != null) {
        reader.read();
      } else if (KEYS.contains(key)) {
        readChild(key.equals("arguments") ? readers : Map.of(), value -> object.set(key, value));
      } else {
        json.skipChildren();
      }
    }
    return object;
  }

  private void readChild(Map<String, ValueReader> readers, Consumer<JsonNode> parent)
      throws IOException {
    if (nodeCount < NODES_MAX && json.getParsingContext().getNestingDepth() < DEPTH_MAX) {
      parent.accept(readValue(readers));
    } else {
      truncate();
    }
  }

  private void truncate() throws IOException {
    isTruncated = true;
    json.skipChildren();
  }

  private void addProblem(String problem) {
    if (problems.size() < PROBLEMS_MAX) {
      problems.add(problem);
    }
  }

  /** Describes the limit that a truncated configuration has exceeded. */
  static String describeLimit() {
    return "the configuration is too large for this heap (expected at most %s subnets, and %s pools, relay addresses and interface-ids)"
        .formatted(SUBNETS_MAX, SUBNETS_MAX * PARTS_PER_SUBNET);
  }
}
