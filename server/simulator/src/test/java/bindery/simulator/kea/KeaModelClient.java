package bindery.simulator.kea;

import bindery.kea.config.KeaConfigParser;
import bindery.kea.ha.server.KeaClient;
import bindery.kea.ha.server.KeaHaClient.HaStatus;
import bindery.model.Ipv6Address;
import bindery.model.LeaseKey;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.ConnectException;
import java.net.URI;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Answers the commands that {@code kea-ha} sends to the HA listener of a {@link KeaModel}. A call
 * that fails takes no time.
 *
 * @param pair empty for a single server, whose mode is {@code passive-backup}
 * @param isReachable whether the server's host responds, and so refuses a connection to a stopped
 *     Kea
 * @param transfer runs while a response with leases is on its way, and may block
 */
public record KeaModelClient(
    KeaModel kea, Optional<KeaPair> pair, BooleanSupplier isReachable, Runnable transfer)
    implements KeaClient {
  private KeaSettings.Ha relationship() {
    return kea.settings().ha().orElseThrow();
  }

  private void connect() throws ConnectException {
    if (!kea.isRunning() || !isReachable.getAsBoolean()) {
      throw new ConnectException(
          uri() + (isReachable.getAsBoolean() ? ": connection refused" : ": connection timed out"));
    }
  }

  @Override
  public URI uri() {
    return KeaSettings.urlOf(relationship().name());
  }

  @Override
  public String name() {
    return uri().toString();
  }

  @Override
  public boolean refusesConnections() {
    return !kea.isRunning() && isReachable.getAsBoolean();
  }

  @Override
  public HaStatus fetchStatus() throws ConnectException {
    connect();
    String ownName = relationship().name();
    Set<String> partners = new HashSet<>(relationship().servers());
    partners.remove(ownName);
    return new HaStatus(
        List.of(pair.map(both -> both.stateOf(kea)).orElse("passive-backup")),
        Set.of(ownName),
        partners,
        pair.filter(both -> both.isPartnerSilent(kea)).isPresent(),
        Instant.ofEpochSecond(kea.now()),
        kea.secondsSinceStart(),
        kea.secondsSinceReload(),
        pair.map(both -> both.unsentUpdates(kea)).orElse(0L));
  }

  @Override
  public List<JsonNode> fetchPage(String from, int limit) throws ConnectException {
    connect();
    int after = from.equals(FIRST_PAGE) ? -1 : Lease.prefixOf(Ipv6Address.parse(from));
    return respond(
        kea.leases().tailMap(after, false).values().stream()
            .limit(limit)
            .<JsonNode>map(Lease::toPageJson)
            .toList());
  }

  @Override
  public Optional<JsonNode> fetchLease(LeaseKey key) throws ConnectException {
    connect();
    return respond(
        Optional.ofNullable(kea.leases().get(Lease.prefixOf(key.prefix().address())))
            .map(Lease::toPageJson));
  }

  private <T> T respond(T response) {
    transfer.run();
    return response;
  }

  @Override
  public JsonNode execute(String command) throws ConnectException {
    if (!command.equals("status-get")) {
      throw new UnsupportedOperationException("the model of Kea lacks the command " + command);
    }
    connect();
    ObjectNode response = JsonNodeFactory.instance.objectNode().put("result", 0);
    response
        .putObject("arguments")
        .put("uptime", kea.secondsSinceStart())
        .put("reload", kea.secondsSinceReload());
    return response;
  }

  @Override
  public KeaConfigParser.Response fetchConfig() {
    throw new UnsupportedOperationException("the simulated feeders read Kea's configuration file");
  }
}
