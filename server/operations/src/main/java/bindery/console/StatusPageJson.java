package bindery.console;

import bindery.admin.NodeInfo;
import bindery.admin.StatusResponseFactory;
import bindery.admin.health.HealthCheck;
import bindery.base.Quorum;
import bindery.base.VisibleText;
import bindery.leasequery.stats.AnswerProgress;
import bindery.log.v1.Feeder;
import bindery.log.v1.Link;
import bindery.log.v1.Source;
import bindery.model.HostPort;
import bindery.raft.Replica;
import bindery.store.StoreView;
import bindery.store.model.SourceMode;
import bindery.store.model.Topology;
import bindery.store.scan.BindingCensus;
import bindery.v1.FeederStatus;
import bindery.v1.MemberStatus;
import bindery.v1.Problem;
import bindery.v1.SourceStatus;
import bindery.v1.StatusResponse;
import bindery.v1.SyncProgress;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Renders the status that the console shows, as JSON. Anyone who reaches the HTTP port can read it,
 * so free text must pass through {@link AccessDecision#filter}. Reads the store. Thread-safe.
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
    ObjectNode root = JsonNodeFactory.instance.objectNode();
    StatusResponse status = new StatusResponseFactory(nodeInfo).createWithoutSizes(replica);
    root.put("node", nodeInfo.node()).put("version", nodeInfo.version());
    root.put("millis", System.currentTimeMillis());
    root.putObject("search")
        .put("allowed", access.isAllowed())
        .put("reason", access.denial().orElse(""))
        .put("needs_https", access.needsHttps());
    root.put("ready", nodeInfo.readiness().isReady());
    putChecks(root, access);
    root.put("cluster", status.getCluster()).put("revision", status.getRevision());
    root.put("cluster_state", label(status.getClusterStatus().getState()))
        .put("cluster_state_reason", access.filter(status.getClusterStatus().getReason()));
    putMembers(root, status);
    Optional<BindingCensus> counted = census.get();
    BindingCensus bindingCensus = counted.orElse(NOT_COUNTED);
    root.put("bindings_counted", counted.isPresent());
    try (StoreView view = replica.store().view()) {
      putSources(root, status, view, access);
      putBindings(root, view, bindingCensus);
    }
    putAnswers(root, bindingCensus, access);
    putEvents(root, access);
    putPlots(root);
    // JSON escaping leaves some characters that terminals interpret.
    return VisibleText.of(root.toString());
  }

  private void putChecks(ObjectNode root, AccessDecision access) {
    ArrayNode checks = root.putArray("checks");
    ArrayNode problems = root.putArray("problems");
    for (HealthCheck unfiltered : nodeInfo.readiness().checks()) {
      HealthCheck check = unfiltered.filtered(access::filter);
      checks
          .addObject()
          .put("name", check.type().label())
          .put("verdict", label(check.verdict()))
          .put("text", check.text());
      for (Problem problem : check.problems()) {
        ObjectNode json =
            problems
                .addObject()
                .put("name", problem.getName())
                .put("verdict", label(check.verdict()))
                .put("cause", problem.getCause())
                .put("remedy", problem.getRemedy())
                .put("can_cost_routes", problem.getCanCostRoutes());
        problem.getSourcesList().forEach(json.putArray("sources")::add);
      }
    }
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

  private static String label(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  private void putMembers(ObjectNode root, StatusResponse status) {
    List<MemberStatus> voters =
        status.getMembersList().stream().filter(member -> !member.getLearner()).toList();
    root.put("leader", status.getLeader()).put("term", status.getTerm());
    root.put("voters", voters.size());
    root.put("voters_heard", voters.stream().filter(MemberStatus::getReachable).count());
    root.put("majority", Quorum.of(voters.size()));
    Optional<MemberStatus> self =
        status.getMembersList().stream().filter(MemberStatus::getSelf).findFirst();
    long newest =
        self.map(MemberStatus::getAppliedIndex).orElse(status.getRevision())
            + status.getApplyLagEntries();
    ArrayNode members = root.putArray("members");
    for (MemberStatus member : status.getMembersList()) {
      ObjectNode json = members.addObject();
      self.filter(own -> !member.getSelf())
          .map(own -> new StatusPageLocator(http, HostPort.parse(own.getRaftAddress())))
          .flatMap(locator -> locator.locate(HostPort.parse(member.getRaftAddress())))
          .ifPresent(page -> json.put("page", "http://" + page + "/"));
      long applied = member.getAppliedIndex();
      json.put("name", member.getName())
          .put("address", member.getRaftAddress())
          .put("self", member.getSelf())
          .put("role", role(member, status))
          .put("heard", member.getReachable())
          .put("ready", member.getReady())
          .put("heard_millis", member.getHeardMillis())
          .put("lag", applied < 0 ? -1 : Math.max(0, newest - applied));
    }
  }

  private static String role(MemberStatus member, StatusResponse status) {
    if (member.getSelf()) {
      return label(status.getRole());
    }
    if (member.getName().equals(status.getLeader())) {
      return "leader";
    }
    return member.getLearner() ? "learner" : "follower";
  }

  private static void putSources(
      ObjectNode root, StatusResponse status, StoreView view, AccessDecision access) {
    Map<String, Source> rows =
        view.sources().stream().collect(Collectors.toMap(Source::getName, row -> row));
    ArrayNode sources = root.putArray("sources");
    for (SourceStatus source : status.getSourcesList()) {
      Source row = rows.getOrDefault(source.getName(), Source.getDefaultInstance());
      ObjectNode json =
          sources
              .addObject()
              .put("name", source.getName())
              .put("quiet_millis", age(source.getLastItemMillis(), status))
              .put("lease_millis", age(lastLeaseMillis(row), status))
              .put("heard_millis", source.hasHeardMillis() ? source.getHeardMillis() : -1)
              .put("silent", source.getSilent())
              .put("fed", source.getFed())
              .put("long_running", SourceMode.isLongRunning(row))
              .put("disconnected", source.getDisconnected());
      if (source.hasLagMillis()) {
        json.put("lag_millis", source.getLagMillis());
      }
      if (source.hasSync()) {
        putSync(json.putObject("sync"), source.getSync());
      }
      source.getWarningsList().forEach(json.putArray("warnings")::add);
      ArrayNode feeders = json.putArray("feeders");
      for (FeederStatus feeder : source.getFeedersList()) {
        feeders
            .addObject()
            .put("name", feeder.getName())
            .put("address", access.filter(feeder.getAddress()))
            .put("node", feeder.getNode())
            .put("last_address", access.filter(feeder.getLastAddress()))
            .put("last_node", feeder.getLastNode())
            .put("guest_of", feeder.getGuestOf());
      }
    }
  }

  /** Returns -1 for the time 0, which means never. */
  private static long age(long millis, StatusResponse status) {
    return millis == 0 ? -1 : Math.max(0, status.getClusterTimeMillis() - millis);
  }

  // The last item of a source that follows its server is often only a heartbeat.
  private static long lastLeaseMillis(Source source) {
    if (!SourceMode.hasFollowingFeeder(source)) {
      return source.getLastItemMillis();
    }
    return 1_000
        * source.getFeedersList().stream()
            .mapToLong(Feeder::getLastGrant)
            .reduce(source.getLastGuestExchange(), Math::max);
  }

  private static void putSync(ObjectNode json, SyncProgress sync) {
    json.put("leases", sync.getLeases()).put("leases_per_second", sync.getLeasesPerSecond());
    if (sync.hasPermille()) {
      json.put("permille", sync.getPermille());
    }
    if (sync.hasSecondsLeft()) {
      json.put("seconds_left", sync.getSecondsLeft());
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
