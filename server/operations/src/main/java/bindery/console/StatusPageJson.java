package bindery.console;

import bindery.admin.NodeInfo;
import bindery.admin.StatusResponseFactory;
import bindery.admin.health.HealthCheck;
import bindery.base.VisibleText;
import bindery.leasequery.stats.AnswerProgress;
import bindery.log.v1.Link;
import bindery.raft.Replica;
import bindery.store.StoreView;
import bindery.store.model.Topology;
import bindery.store.scan.BindingCensus;
import bindery.v1.CheckStatus;
import bindery.v1.StatusResponse;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Renders the status that the console shows, as JSON: the API's status from {@link ApiStatusJson},
 * and the counts, answers, events and plots that only the console has. Anyone who reaches the HTTP
 * port can read it, so free text must pass through {@link AccessDecision#filter}. Reads the store.
 * Thread-safe.
 */
public final class StatusPageJson {
  private static final int GROUPS_SHOWN_MAX = 50;
  private static final int PREFIXES_SHOWN_MAX = 2;
  private static final int ANSWERS_SHOWN_MAX = 100;
  private static final Duration CENSUS_WAIT = Duration.ofSeconds(2);
  private static final BindingCensus NOT_COUNTED =
      new BindingCensus(0, 0, 0, 0, 0, /* isPartial= */ true, Map.of(), Map.of(), Map.of());

  private final NodeInfo nodeInfo;
  private final Replica replica;
  private final Supplier<List<AnswerProgress>> answers;
  private final RecentLogEvents events;
  private final MetricHistory history;
  private final StatusPageCensus census;
  private final InetSocketAddress http;

  public StatusPageJson(
      NodeInfo nodeInfo,
      InetSocketAddress http,
      Replica replica,
      Supplier<BindingCensus> census,
      Supplier<List<AnswerProgress>> answers,
      RecentLogEvents events,
      MetricHistory history) {
    this.nodeInfo = nodeInfo;
    this.http = http;
    this.replica = replica;
    this.answers = answers;
    this.events = events;
    this.history = history;
    this.census = new StatusPageCensus(census, CENSUS_WAIT);
  }

  String render(AccessDecision access) {
    StatusResponse status = new StatusResponseFactory(nodeInfo).createWithoutSizes(replica);
    List<CheckStatus> checks =
        nodeInfo.readiness().checks().stream().map(HealthCheck::toProto).toList();
    ObjectNode root = new ApiStatusJson(status, checks, http, access).render();
    root.put("millis", System.currentTimeMillis());
    root.putObject("search")
        .put("allowed", access.isAllowed())
        .put("reason", access.denial().orElse(""))
        .put("needs_https", access.needsHttps());
    Optional<BindingCensus> counted = census.get();
    BindingCensus bindingCensus = counted.orElse(NOT_COUNTED);
    root.put("bindings_counted", counted.isPresent());
    try (StoreView view = replica.store().view()) {
      putBindings(root, view, bindingCensus);
    }
    putAnswers(root, bindingCensus, access);
    putEvents(root, access);
    putPlots(root);
    // JSON escaping leaves some characters that terminals interpret.
    return VisibleText.of(root.toString());
  }

  private void putEvents(ObjectNode root, AccessDecision access) {
    ArrayNode json = root.putArray("events");
    for (RecentLogEvents.Event event : events.all()) {
      json.addObject()
          .put("millis", event.millis())
          .put("level", event.level())
          .put("text", access.filter(event.text()));
    }
  }

  private void putPlots(ObjectNode root) {
    root.put("plot_seconds", MetricHistory.INTERVAL_SECONDS);
    ArrayNode plots = root.putArray("plots");
    for (MetricHistory.Series series : history.series()) {
      ObjectNode plot = plots.addObject().put("title", series.title());
      plot.put("unit", series.unit()).put("last_millis", history.lastSampleMillis());
      ArrayNode values = plot.putArray("values");
      series.values().forEach(values::add);
    }
  }

  private static void putBindings(ObjectNode root, StoreView view, BindingCensus bindingCensus) {
    Map<Integer, Link> links = new HashMap<>();
    for (Link link : view.topology().links()) {
      links.put(link.getId(), link);
    }
    root.put("bindings", bindingCensus.bindings());
    root.put("bindings_partial", bindingCensus.isPartial());
    root.put("bindings_revision", bindingCensus.revision());
    root.put("leases_without_relay_data", bindingCensus.leasesWithoutRelayData());
    putGroups(
        root,
        "links",
        bindingCensus.byLink(),
        (id, json) -> {
          Link link = links.get(id);
          json.put("name", id == 0 ? "on no link" : link == null ? "link " + id : link.getName());
          if (link != null) {
            json.put("prefixes_count", link.getPrefixesCount());
            ArrayNode prefixes = json.putArray("prefixes");
            link.getPrefixesList().stream()
                .limit(PREFIXES_SHOWN_MAX)
                .forEach(prefix -> prefixes.add(Topology.of(prefix).toString()));
          }
        });
    putGroups(
        root,
        "relays",
        bindingCensus.byRelay(),
        (relay, json) -> json.put("name", relay.toString()));
  }

  private static <K> void putGroups(
      ObjectNode root, String key, Map<K, Long> counts, BiConsumer<K, ObjectNode> describer) {
    root.put(key + "_count", counts.size());
    ArrayNode groups = root.putArray(key);
    counts.entrySet().stream()
        .sorted(Map.Entry.<K, Long>comparingByValue(Comparator.reverseOrder()))
        .limit(GROUPS_SHOWN_MAX)
        .forEach(
            group -> {
              ObjectNode json = groups.addObject();
              describer.accept(group.getKey(), json);
              json.put("bindings", group.getValue());
            });
  }

  private void putAnswers(ObjectNode root, BindingCensus bindingCensus, AccessDecision access) {
    List<AnswerProgress> all = answers.get();
    root.put("answers_count", all.size());
    ArrayNode json = root.putArray("answers");
    all.stream()
        .sorted(Comparator.comparingLong(AnswerProgress::elapsedNanos).reversed())
        .limit(ANSWERS_SHOWN_MAX)
        .forEach(
            answer ->
                json.addObject()
                    .put("from", answer.from())
                    .put("what", access.filter(answer.query()))
                    .put("millis", answer.elapsedNanos() / 1_000_000)
                    .put("octets", answer.bytesSent())
                    .put("bindings", answer.bindings())
                    .put("bindings_about", estimateBindings(answer, bindingCensus)));
  }

  private static long estimateBindings(AnswerProgress answer, BindingCensus census) {
    return answer
        .selector()
        .map(selector -> AnswerSizeEstimator.estimate(selector, census).orElse(-1))
        .orElse(-1L);
  }
}
