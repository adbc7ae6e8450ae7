package bindery.cli.admin;

import bindery.cli.admin.ApiFanOut.Reply;
import bindery.command.TableWriter;
import bindery.util.Plural;
import bindery.v1.FeederStatus;
import bindery.v1.JobStatus;
import bindery.v1.MemberStatus;
import bindery.v1.SourceStatus;
import bindery.v1.StatusResponse;
import bindery.v1.SyncProgress;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.PrintWriter;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Formats the status responses of nodes as a table or JSON. */
final class StatusFormatter {
  private StatusFormatter() {}

  /** Prints a column per node and a row per property. */
  static void printTable(List<Reply<StatusResponse>> replies, PrintWriter out) {
    List<String> headings = new ArrayList<>();
    headings.add("SERVER");
    replies.forEach(reply -> headings.add(reply.server().toString()));
    try (TableWriter table = new TableWriter(out, headings)) {
      row(table, "state", replies, s -> ClusterSummary.label(s.getClusterStatus()));
      row(table, "node", replies, StatusResponse::getNode);
      row(table, "cluster", replies, StatusResponse::getCluster);
      row(table, "version", replies, StatusResponse::getVersion);
      row(table, "level", replies, StatusFormatter::level);
      row(table, "role", replies, StatusFormatter::role);
      row(table, "leader", replies, s -> s.getLeader().isEmpty() ? "none" : s.getLeader());
      row(table, "members heard", replies, StatusFormatter::members);
      row(table, "term", replies, s -> Long.toString(s.getTerm()));
      row(table, "revision", replies, s -> Long.toString(s.getRevision()));
      row(table, "behind", replies, s -> Long.toString(lag(s)));
      row(table, "apply lag", replies, StatusFormatter::applyLag);
      row(table, "snapshot at", replies, s -> Long.toString(s.getSnapshotIndex()));
      row(table, "cluster time", replies, s -> formatTime(s.getClusterTimeMillis()));
      row(table, "clock offset", replies, StatusFormatter::clockOffset);
      row(table, "last barrier", replies, StatusFormatter::barrier);
      row(table, "links", replies, s -> Long.toString(s.getLinks()));
      row(table, "bindings (about)", replies, s -> Long.toString(s.getBindingsEstimate()));
      row(
          table,
          "log, store",
          replies,
          s -> size(s.getLogBytes()) + ", " + size(s.getStoreBytes()));
      row(table, "connections", replies, s -> Integer.toString(s.getLeasequeryConnections()));
      row(table, "answers running", replies, s -> Integer.toString(s.getLeasequeryAnswers()));
      for (String source : sources(replies)) {
        row(
            table,
            "source " + source,
            replies,
            s -> sourceCell(s, source, found -> state(s, found)));
        row(
            table,
            "feeders of " + source,
            replies,
            s -> sourceCell(s, source, StatusFormatter::feeders));
      }
      for (String setting : settings(replies)) {
        row(table, setting, replies, s -> s.getSettingsOrDefault(setting, "-"));
      }
      row(table, "jobs", replies, StatusFormatter::jobs);
      row(table, "warnings", replies, s -> Integer.toString(s.getWarningsCount()));
    }
  }

  private static void row(
      TableWriter table,
      String heading,
      List<Reply<StatusResponse>> replies,
      Function<StatusResponse, String> property) {
    List<String> cells = new ArrayList<>();
    cells.add(heading);
    replies.forEach(reply -> cells.add(reply.findResponse().map(property).orElse("unreachable")));
    table.row(cells);
  }

  private static String level(StatusResponse status) {
    return status.getLevel()
        + (status.getLevelSupported() > status.getLevel()
            ? ", supports " + status.getLevelSupported()
            : "");
  }

  private static String role(StatusResponse status) {
    return status.getRole().toString().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  private static String members(StatusResponse status) {
    long reachable = status.getMembersList().stream().filter(StatusCommand::isReachable).count();
    return reachable + " of " + status.getMembersCount();
  }

  // Nodes respond at different times, so each is measured against its own commit index.
  private static long lag(StatusResponse status) {
    return Math.max(0, status.getCommittedIndex() - status.getRevision());
  }

  private static String formatTime(long millis) {
    return millis == 0
        ? "none yet"
        : Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS).toString();
  }

  private static String clockOffset(StatusResponse status) {
    return String.format(Locale.ROOT, "%+.3fs", status.getClockOffsetMillis() / 1e3);
  }

  private static String applyLag(StatusResponse status) {
    return String.format(Locale.ROOT, "%.1fs", status.getApplyLagMillis() / 1e3);
  }

  private static String barrier(StatusResponse status) {
    long millis = status.getBarrierAgeMillis();
    return millis < 0 ? "none yet" : String.format(Locale.ROOT, "%.1fs ago", millis / 1e3);
  }

  private static String size(long bytes) {
    return String.format(Locale.ROOT, "%.1f MiB", bytes / 1048576.0);
  }

  private static String jobs(StatusResponse status) {
    List<String> jobs = new ArrayList<>();
    for (JobStatus job : status.getJobsList()) {
      jobs.add(
          job.getKind().toString().toLowerCase(Locale.ROOT).replace('_', ' ')
              + (job.getSource().isEmpty() ? "" : " of " + job.getSource())
              + progress(job, status.getBindingsEstimate()));
    }
    return jobs.isEmpty() ? "none" : String.join(", ", jobs);
  }

  // The total number of leases is unknown, so jobs that scan leases show no percentage.
  private static String progress(JobStatus job, long bindings) {
    return switch (job.getKind()) {
      case SWEEP_HELD -> "";
      case REHOME -> " " + Math.min(99, 100 * job.getVisited() / Math.max(1, bindings)) + "%";
      case INDEXING -> " (" + Plural.of(job.getVisited(), "row") + " indexed)";
      case SWEEP_COUNTING, SWEEPING, REMOVAL, KIND_UNSPECIFIED, UNRECOGNIZED ->
          " (" + Plural.of(job.getVisited(), "lease") + " checked)";
    };
  }

  private static Set<String> settings(List<Reply<StatusResponse>> replies) {
    Set<String> names = new TreeSet<>();
    replies.stream()
        .flatMap(reply -> reply.findResponse().stream())
        .forEach(status -> names.addAll(status.getSettingsMap().keySet()));
    return names;
  }

  private static Set<String> sources(List<Reply<StatusResponse>> replies) {
    Set<String> names = new TreeSet<>();
    replies.stream()
        .flatMap(reply -> reply.findResponse().stream())
        .forEach(status -> status.getSourcesList().forEach(source -> names.add(source.getName())));
    return names;
  }

  private static String sourceCell(
      StatusResponse status, String name, Function<SourceStatus, String> format) {
    return status.getSourcesList().stream()
        .filter(source -> source.getName().equals(name))
        .findFirst()
        .map(format)
        .orElse("-");
  }

  private static String state(StatusResponse status, SourceStatus source) {
    return SourceListCommand.state(status, source)
        + ", last contact "
        + LastContact.format(source)
        + (source.hasLagMillis() ? ", " + SourceListCommand.lag(source) : "")
        + (source.getDisconnected() ? ", disconnected" : "");
  }

  private static String feeders(SourceStatus source) {
    return source.getFeedersCount() == 0
        ? "none"
        : source.getFeedersList().stream()
            .map(feeder -> feeder.getName() + " at item " + feeder.getLastSequence())
            .collect(Collectors.joining(", "));
  }

  /** Formats a JSON object with stable keys. Times are in Unix milliseconds. */
  static String json(Reply<StatusResponse> reply) {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    object.put("server", reply.server().toString());
    object.put("reached", reply.findResponse().isPresent());
    reply.findResponse().ifPresent(status -> put(object, status));
    return object.toString();
  }

  private static void put(ObjectNode object, StatusResponse status) {
    HexFormat hex = HexFormat.of();
    object.put("node", status.getNode());
    object.put("cluster", status.getCluster());
    ClusterSummary.put(object, status.getClusterStatus());
    object.put("cluster_duid", hex.formatHex(status.getClusterDuid().toByteArray()));
    object.put("incarnation", hex.formatHex(status.getIncarnation().toByteArray()));
    object.put("version", status.getVersion());
    object.put("level", status.getLevel());
    object.put("level_supported", status.getLevelSupported());
    object.put("role", status.getRole().toString().toLowerCase(Locale.ROOT));
    object.put("leader", status.getLeader());
    object.put("term", status.getTerm());
    object.put("revision", status.getRevision());
    object.put("committed_index", status.getCommittedIndex());
    object.put("snapshot_index", status.getSnapshotIndex());
    object.put("log_start_index", status.getLogStartIndex());
    object.put("log_bytes", status.getLogBytes());
    object.put("store_bytes", status.getStoreBytes());
    object.put("cluster_time_millis", status.getClusterTimeMillis());
    object.put("clock_offset_millis", status.getClockOffsetMillis());
    object.put("apply_lag_entries", status.getApplyLagEntries());
    object.put("apply_lag_millis", status.getApplyLagMillis());
    object.put("barrier_age_millis", status.getBarrierAgeMillis());
    object.put("links", status.getLinks());
    object.put("bindings_estimate", status.getBindingsEstimate());
    object.put("leasequery_connections", status.getLeasequeryConnections());
    object.put("leasequery_answers", status.getLeasequeryAnswers());
    ArrayNode members = object.putArray("members");
    status.getMembersList().forEach(member -> put(members.addObject(), member));
    ArrayNode sources = object.putArray("sources");
    status.getSourcesList().forEach(source -> put(sources.addObject(), source));
    ArrayNode jobs = object.putArray("jobs");
    for (JobStatus job : status.getJobsList()) {
      jobs.addObject()
          .put("id", job.getId())
          .put("kind", job.getKind().toString().toLowerCase(Locale.ROOT))
          .put("source", job.getSource())
          .put("visited", job.getVisited())
          .put("changed", job.getChanged())
          .put("live", job.getLive())
          .put("going", job.getGoing());
    }
    ObjectNode settings = object.putObject("settings");
    status.getSettingsMap().forEach(settings::put);
    status.getWarningsList().forEach(object.putArray("warnings")::add);
  }

  private static void put(ObjectNode object, MemberStatus member) {
    object.put("name", member.getName());
    object.put("raft_address", member.getRaftAddress());
    object.put("learner", member.getLearner());
    object.put("match_index", member.getMatchIndex());
    object.put("applied_index", member.getAppliedIndex());
    object.put("heard_millis", member.getHeardMillis());
    if (member.hasClockOffsetMillis()) {
      object.put("clock_offset_millis", member.getClockOffsetMillis());
    }
    object.put("self", member.getSelf());
  }

  private static void put(ObjectNode object, SyncProgress sync) {
    object.put("leases", sync.getLeases());
    object.put("leases_per_second", sync.getLeasesPerSecond());
    if (sync.hasPermille()) {
      object.put("permille", sync.getPermille());
    }
    if (sync.hasSecondsLeft()) {
      object.put("seconds_left", sync.getSecondsLeft());
    }
  }

  static void put(ObjectNode object, SourceStatus source) {
    object.put("name", source.getName());
    object.put("last_item_millis", source.getLastItemMillis());
    if (source.hasHeardMillis()) {
      object.put("heard_millis", source.getHeardMillis());
    }
    object.put("fed", source.getFed());
    object.put("partly_fed", source.getPartlyFed());
    object.put("silent", source.getSilent());
    object.put("disconnected", source.getDisconnected());
    if (source.hasSync()) {
      put(object.putObject("sync"), source.getSync());
    }
    object.put("ahead", source.getAhead());
    if (source.hasSkewMillis()) {
      object.put("skew_millis", source.getSkewMillis());
    }
    if (source.hasLagMillis()) {
      object.put("lag_millis", source.getLagMillis());
    }
    source.getWarningsList().forEach(object.putArray("warnings")::add);
    ArrayNode feeders = object.putArray("feeders");
    for (FeederStatus feeder : source.getFeedersList()) {
      feeders
          .addObject()
          .put("name", feeder.getName())
          .put("epoch", feeder.getEpoch())
          .put("session", feeder.getSession())
          .put("last_sequence", feeder.getLastSequence())
          .put("sync_open", feeder.getSyncOpen())
          .put("address", feeder.getAddress())
          .put("node", feeder.getNode())
          .put("guest_of", feeder.getGuestOf())
          .put("last_address", feeder.getLastAddress())
          .put("last_node", feeder.getLastNode());
    }
  }
}
