package bindery.cli.print;

import bindery.client.merge.LeaseDifference;
import bindery.client.merge.ToldLease;
import bindery.command.TableWriter;
import bindery.model.HostPort;
import bindery.model.LeaseKey;
import bindery.util.DurationText;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedWriter;
import java.io.PrintWriter;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Streams the leases on which two servers disagree, for {@code query --diff}.
 *
 * <pre>{@code
 * {"prefix":"3fff:0:100::/56","difference":"client",
 *  "first":{"server":"n1:547","client":"0003...","preferred":1680,"valid":3480,"clt_age":120},
 *  "second":{...}}
 * }</pre>
 *
 * <p>{@code difference} is {@code only_first}, {@code only_second}, {@code client} or {@code end}.
 * The key of a server that did not return the lease is omitted.
 */
public final class DifferenceWriter implements AutoCloseable {
  private final PrintWriter out;
  private final QueryFormat format;
  private final boolean countOnly;
  private final List<HostPort> servers;
  private final TableWriter table;
  private final Map<LeaseDifference.Kind, Long> countsByKind =
      new EnumMap<>(LeaseDifference.Kind.class);
  private long compared;

  /**
   * Creates a writer that leaves the target open.
   *
   * @param format table, json or csv
   * @param countOnly whether to write only the totals
   */
  public DifferenceWriter(
      PrintWriter target,
      QueryFormat format,
      boolean countOnly,
      OptionalInt columns,
      List<HostPort> servers) {
    this.out = new PrintWriter(new BufferedWriter(target));
    this.format = format;
    this.countOnly = countOnly;
    this.servers = List.copyOf(servers);
    this.table = new TableWriter(out, List.of("DIFFERENCE", "LEASE"), columns, 0);
    if (format == QueryFormat.csv && !countOnly) {
      out.println(
          "kind,lease,difference,first_client,first_valid,first_clt_age,second_client,"
              + "second_valid,second_clt_age");
    }
  }

  public void addResult(Optional<LeaseDifference> difference) {
    compared++;
    difference.ifPresent(
        found -> {
          countsByKind.merge(found.kind(), 1L, Long::sum);
          if (!countOnly) {
            write(found);
          }
        });
  }

  private void write(LeaseDifference found) {
    switch (format) {
      case json -> out.println(json(found));
      case csv -> out.println(csv(found));
      case table, routes, pcap -> {
        table.row(List.of(describe(found.kind()), found.key().toString()));
        found.first().ifPresent(reported -> table.detail(describe(reported)));
        found.second().ifPresent(reported -> table.detail(describe(reported)));
      }
    }
  }

  private String describe(LeaseDifference.Kind kind) {
    return switch (kind) {
      case ONLY_FIRST -> "only at " + servers.get(0);
      case ONLY_SECOND -> "only at " + servers.get(1);
      case CLIENT -> "other client";
      case END -> "other end";
    };
  }

  private List<String> describe(ToldLease reported) {
    return List.of(
        servers.get(reported.server()) + ":",
        "client " + reported.client(),
        "valid " + DurationText.formatLifetime(reported.lease().validLifetime()),
        "heard " + DurationText.format(reported.cltAge()) + " ago");
  }

  private ObjectNode json(LeaseDifference found) {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    object.put(
        found.key().kind() == LeaseKey.Kind.ADDRESS ? "address" : "prefix", found.key().toString());
    object.put("difference", found.kind().toString().toLowerCase(Locale.ROOT));
    found.first().ifPresent(reported -> put(object.putObject("first"), reported));
    found.second().ifPresent(reported -> put(object.putObject("second"), reported));
    return object;
  }

  private void put(ObjectNode object, ToldLease reported) {
    object.put("server", servers.get(reported.server()).toString());
    object.put("client", reported.client().toString());
    object.put("preferred", reported.lease().preferredLifetime());
    object.put("valid", reported.lease().validLifetime());
    object.put("clt_age", reported.cltAge());
  }

  private static String csv(LeaseDifference found) {
    return BindingCsvWriter.formatLine(
            List.of(
                found.key().kind().toString().toLowerCase(Locale.ROOT),
                found.key().toString(),
                found.kind().toString().toLowerCase(Locale.ROOT)))
        + csv(found.first())
        + csv(found.second());
  }

  private static String csv(Optional<ToldLease> reported) {
    return reported
        .map(
            lease ->
                "," + lease.client() + "," + lease.lease().validLifetime() + "," + lease.cltAge())
        .orElse(",,,");
  }

  public long differenceCount() {
    return countsByKind.values().stream().mapToLong(Long::longValue).sum();
  }

  public long comparedCount() {
    return compared;
  }

  public String summary() {
    StringBuilder text = new StringBuilder();
    text.append(compared).append(" leases compared, ").append(differenceCount()).append(" differ");
    String separator = " (";
    for (Map.Entry<LeaseDifference.Kind, Long> kind : countsByKind.entrySet()) {
      text.append(separator).append(kind.getValue()).append(' ').append(describe(kind.getKey()));
      separator = ", ";
    }
    return text.append(countsByKind.isEmpty() ? "" : ")").toString();
  }

  @Override
  public void close() {
    table.close();
    if (countOnly) {
      String template =
          switch (format) {
            case table, routes, pcap -> "leases %d%ndifferences %d%n";
            case json -> "{\"leases\":%d,\"differences\":%d}%n";
            case csv -> "leases,differences%n%d,%d%n";
          };
      out.printf(template, compared, differenceCount());
    }
    out.flush();
  }
}
