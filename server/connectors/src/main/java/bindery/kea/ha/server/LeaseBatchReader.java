package bindery.kea.ha.server;

import bindery.kea.lease.KeaLease;
import bindery.kea.lease.LeaseJsonParser;
import bindery.kea.lease.MalformedLeaseException;
import bindery.kea.lease.RelayVariables;
import bindery.model.Ipv6Address;
import bindery.model.LeaseKey;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Reads a batch of leases from every given Kea server. If a server cannot look up single leases,
 * one scan of its pages serves the whole batch. Not thread-safe.
 */
public final class LeaseBatchReader {
  private final Map<Ipv6Address, Map<KeaServer, KeaLease>> found = new HashMap<>();
  private final Map<String, MalformedLeaseException> malformed = new HashMap<>();
  private final List<KeaServer> servers;
  private final Map<KeaServer, Long> uptimeSeconds = new HashMap<>();
  private final RelayVariables variables;
  private boolean hasScanned;

  /** Blocks until all are read, or the first call fails. */
  public LeaseBatchReader(
      List<KeaServer> servers, Set<LeaseKey> keys, int pageLeases, RelayVariables variables)
      throws IOException, InterruptedException {
    this.servers = servers;
    this.variables = variables;
    keys.forEach(key -> found.put(key.prefix().address(), new LinkedHashMap<>()));
    for (KeaServer kea : servers) {
      try {
        for (LeaseKey key : keys) {
          kea.fetchLease(key).ifPresent(json -> parse(kea, key, json));
        }
      } catch (KeaServer.LookupUnsupportedException e) {
        scan(kea, pageLeases);
      }
    }
  }

  private void parse(KeaServer kea, LeaseKey key, JsonNode json) {
    try {
      keep(kea, LeaseJsonParser.parse(json, variables));
    } catch (MalformedLeaseException e) {
      malformed.put(key.prefix().address().toString(), e);
    }
  }

  private void scan(KeaServer kea, int pageLeases) throws IOException, InterruptedException {
    hasScanned = true;
    Set<String> wanted =
        found.keySet().stream().map(Ipv6Address::toString).collect(Collectors.toSet());
    LeaseScan scan =
        new LeaseScan(
            List.of(kea),
            pageLeases,
            variables,
            (address, cause) -> {
              if (wanted.contains(address)) {
                malformed.put(address, cause);
              }
            });
    for (LeaseVersions next = scan.next(); next != null; next = scan.next()) {
      next.byServer().forEach(this::keep);
    }
    IOException failure = scan.failures().get(kea);
    if (failure != null) {
      throw failure;
    }
  }

  private void keep(KeaServer kea, KeaLease lease) {
    Map<KeaServer, KeaLease> versions = found.get(lease.key().prefix().address());
    if (versions != null) {
      versions.put(kea, lease);
    }
  }

  /** Returns whether a server may have started within this time. Blocks to ask each server once. */
  public boolean hasRestartedWithin(Duration time) throws IOException, InterruptedException {
    for (KeaServer kea : servers) {
      if (!uptimeSeconds.containsKey(kea)) {
        uptimeSeconds.put(kea, kea.fetchStatus().uptimeSeconds());
      }
    }
    return Collections.min(uptimeSeconds.values())
        <= time.toSeconds() + KeaServerPoller.ROUNDING_SECONDS;
  }

  public boolean hasScanned() {
    return hasScanned;
  }

  /** Returns what the servers have at the address of one of the keys. */
  public LeaseVersions get(LeaseKey key) throws MalformedLeaseException {
    MalformedLeaseException cause = malformed.get(key.prefix().address().toString());
    if (cause != null) {
      throw cause;
    }
    return new LeaseVersions(Objects.requireNonNull(found.get(key.prefix().address())));
  }
}
