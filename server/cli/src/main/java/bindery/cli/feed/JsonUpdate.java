package bindery.cli.feed;

import bindery.kea.syntax.JsonText;
import bindery.model.Bytes;
import bindery.model.DhcpTime;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import bindery.model.UpdateLimits;
import bindery.v1.EndReason;
import bindery.v1.LeaseKind;
import bindery.v1.LeaseUpdate;
import bindery.v1.LeaseUpdate.Operation;
import bindery.v1.RelayHop;
import bindery.wire.DhcpOption;
import bindery.wire.MalformedMessageException;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Represents one parsed and validated input line of {@code feed json}.
 *
 * @param client the DUID, with its size unchecked; empty only for an end by decline
 * @param cltt the time of the exchange, in Unix seconds
 * @param lease empty for a {@code seen} without a lease
 * @param link the name of the client's link, or empty
 * @param subnetId the DHCPv6 server's subnet ID
 * @param relays outermost first; may be empty
 * @param relaySource 16 octets, or empty
 * @param options complete encoded options, or empty
 */
record JsonUpdate(
    ByteString client,
    long cltt,
    Optional<LeaseUpdate> lease,
    String link,
    OptionalLong subnetId,
    List<RelayHop> relays,
    ByteString relaySource,
    ByteString options) {
  private static final List<String> KEYS =
      List.of(
          "op",
          "client",
          "address",
          "prefix",
          "iaid",
          "preferred",
          "valid",
          "cltt",
          "granted",
          "link",
          "subnet_id",
          "relays",
          "relay_source",
          "options",
          "reason",
          "hostname");

  static final String ARRAY_ERROR =
      "found a JSON array (expected one JSON object per line; convert with jq -c '.[]')";

  private static final String OPERATIONS = "put, end or seen";
  private static final List<String> RELAY_KEYS = List.of("hop", "link", "peer", "options");

  private static final long TIME_MIN = DhcpTime.EPOCH_UNIX_SECONDS;
  private static final long TIME_MAX = DhcpTime.EPOCH_UNIX_SECONDS + 0xffff_ffffL;
  private static final long U32_MAX = 0xffff_ffffL;

  private static final JsonMapper MAPPER =
      JsonMapper.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .build();

  JsonUpdate {
    relays = List.copyOf(relays);
  }

  /**
   * Parses a UTF-8 line.
   *
   * @throws IllegalArgumentException if it is invalid; the message says what was found and expected
   */
  static JsonUpdate parse(byte[] bytes) {
    JsonFields fields = new JsonFields(parseObject(bytes), "", KEYS);
    Operation operation = fields.get("op", OPERATIONS, JsonUpdate::operation);
    EndReason reason =
        fields.find("reason", JsonUpdate::endReason).orElse(EndReason.END_REASON_UNSPECIFIED);
    Optional<LeaseKey> key = leaseKey(fields);
    boolean declined = operation == Operation.END && reason == EndReason.DECLINED;
    if (!declined && !fields.has("client")) {
      throw new IllegalArgumentException("client is missing (expected its DUID in hexadecimal)");
    }
    JsonUpdate update =
        new JsonUpdate(
            fields.find("client", JsonUpdate::client).orElse(ByteString.EMPTY),
            fields.getNumber("cltt", TIME_MIN, TIME_MAX),
            key.map(lease -> lease(fields, operation, lease, reason)),
            fields.find("link", text -> text).orElse(""),
            fields.findNumber("subnet_id", 0, UpdateLimits.SUBNET_ID_MAX),
            relays(fields),
            fields.find("relay_source", JsonUpdate::address).orElse(ByteString.EMPTY),
            fields.find("options", JsonUpdate::options).orElse(ByteString.EMPTY));
    if (key.isEmpty() && operation != Operation.SEEN) {
      throw new IllegalArgumentException("no lease (expected an address or a prefix)");
    }
    if (key.isEmpty() && update.link.isEmpty() && update.relays.isEmpty()) {
      throw new IllegalArgumentException(
          "op \"seen\" names no lease or link (expected an address, a prefix, a link or relays)");
    }
    return update;
  }

  private static ObjectNode parseObject(byte[] bytes) {
    if (bytes.length > 1 && (bytes[0] & bytes[1] & 0xfe) == 0xfe) {
      throw new IllegalArgumentException(
          "the input is UTF-16 (expected UTF-8; convert with iconv -f UTF-16 -t UTF-8)");
    }
    if (bytes.length > 0 && bytes[0] == '[') {
      throw new IllegalArgumentException(ARRAY_ERROR);
    }
    try {
      JsonNode node = MAPPER.readTree(JsonText.decodeUtf8(bytes));
      if (node instanceof ObjectNode object) {
        return object;
      }
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("not JSON: " + JsonText.describeError(e), e);
    } catch (CharacterCodingException e) {
      throw new IllegalArgumentException("not JSON: invalid UTF-8", e);
    }
    throw new IllegalArgumentException("not a JSON object (expected { \"op\": ... })");
  }

  private static Operation operation(String text) {
    return switch (text) {
      case "put" -> Operation.PUT;
      case "end" -> Operation.END;
      case "seen" -> Operation.SEEN;
      default ->
          throw new IllegalArgumentException("\"" + text + "\" (expected " + OPERATIONS + ")");
    };
  }

  private static EndReason endReason(String text) {
    return switch (text) {
      case "released" -> EndReason.RELEASED;
      case "declined" -> EndReason.DECLINED;
      case "expired" -> EndReason.EXPIRED;
      case "removed" -> EndReason.REMOVED;
      default ->
          throw new IllegalArgumentException(
              "\"" + text + "\" (expected released, declined, expired or removed)");
    };
  }

  private static Optional<LeaseKey> leaseKey(JsonFields fields) {
    if (fields.has("address") && fields.has("prefix")) {
      throw new IllegalArgumentException(
          "both address and prefix are given (expected one lease per line)");
    }
    return fields
        .find("address", text -> LeaseKey.ofAddress(unicast(Ipv6Address.parse(text))))
        .or(() -> fields.find("prefix", text -> LeaseKey.ofPrefix(Ipv6Prefix.parse(text))));
  }

  private static Ipv6Address unicast(Ipv6Address address) {
    if (address.isUnspecified() || address.isMulticast()) {
      throw new IllegalArgumentException(address + " (expected an address that can be leased)");
    }
    return address;
  }

  // Lifetimes and the grant time are allowed but ignored in an end or a seen.
  private static LeaseUpdate lease(
      JsonFields fields, Operation operation, LeaseKey key, EndReason reason) {
    LeaseUpdate.Builder lease =
        LeaseUpdate.newBuilder()
            .setOperation(operation)
            .setKind(key.kind() == LeaseKey.Kind.PREFIX ? LeaseKind.PREFIX : LeaseKind.ADDRESS)
            .setAddress(ByteString.copyFrom(key.prefix().address().toArray()))
            .setPrefixLength(key.prefix().length())
            .setIaid((int) fields.findNumber("iaid", 0, U32_MAX).orElse(0));
    boolean put = operation == Operation.PUT;
    OptionalLong valid = fields.findNumber("valid", put ? 1 : 0, U32_MAX);
    OptionalLong preferred = fields.findNumber("preferred", 0, U32_MAX);
    OptionalLong granted = fields.findNumber("granted", TIME_MIN, TIME_MAX);
    fields.find("hostname", text -> text).ifPresent(lease::setHostname);
    if (operation == Operation.END) {
      lease.setEndReason(reason);
    }
    if (put) {
      if (valid.isEmpty() || preferred.isEmpty()) {
        throw new IllegalArgumentException(
            (valid.isEmpty() ? "valid" : "preferred") + " is missing (expected seconds)");
      }
      if (preferred.getAsLong() > valid.getAsLong()) {
        throw new IllegalArgumentException(
            "preferred is %s (expected at most valid, %s)"
                .formatted(preferred.getAsLong(), valid.getAsLong()));
      }
      lease.setValid((int) valid.getAsLong()).setPreferred((int) preferred.getAsLong());
      granted.ifPresent(lease::setGranted);
    }
    return lease.build();
  }

  private static List<RelayHop> relays(JsonFields fields) {
    List<JsonNode> nodes = new ArrayList<>();
    fields.list("relays").forEach(nodes::add);
    List<RelayHop> relays = new ArrayList<>();
    for (int i = 0; i < nodes.size(); i++) {
      String keyPrefix = String.format(Locale.ROOT, "relays[%d].", i);
      if (!(nodes.get(i) instanceof ObjectNode object)) {
        throw new IllegalArgumentException(
            "relays[" + i + "] is " + nodes.get(i) + " (expected {\"hop\":0,...})");
      }
      JsonFields hop = new JsonFields(object, keyPrefix, RELAY_KEYS);
      relays.add(
          RelayHop.newBuilder()
              .setHopCount((int) hop.findNumber("hop", 0, 255).orElse(nodes.size() - 1L - i))
              .setLinkAddress(hop.get("link", "the relay's link-address", JsonUpdate::address))
              .setPeerAddress(hop.get("peer", "the relay's peer-address", JsonUpdate::address))
              .setOptions(
                  hop.find("options", text -> toByteString(Bytes.parse(text)))
                      .orElse(ByteString.EMPTY))
              .build());
    }
    return relays;
  }

  // An empty text is more likely a script's unset variable than a client, so it is an error.
  private static ByteString client(String text) {
    Bytes duid = Bytes.parse(text);
    if (duid.isEmpty()) {
      throw new IllegalArgumentException("empty (expected a DUID in hexadecimal)");
    }
    return toByteString(duid);
  }

  private static ByteString address(String text) {
    return ByteString.copyFrom(Ipv6Address.parse(text).toArray());
  }

  private static ByteString options(String text) {
    Bytes bytes = Bytes.parse(text);
    try {
      DhcpOption.decodeAll(bytes);
    } catch (MalformedMessageException e) {
      throw new IllegalArgumentException("malformed DHCPv6 options: " + e.getMessage(), e);
    }
    return toByteString(bytes);
  }

  private static ByteString toByteString(Bytes bytes) {
    return ByteString.copyFrom(bytes.toArray());
  }
}
