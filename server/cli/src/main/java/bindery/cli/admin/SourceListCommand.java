package bindery.cli.admin;

import bindery.apiclient.AdminClient;
import bindery.apiclient.ApiException;
import bindery.apiclient.ServerList;
import bindery.command.TableWriter;
import bindery.util.DurationText;
import bindery.util.Plural;
import bindery.v1.FeederStatus;
import bindery.v1.JobStatus;
import bindery.v1.SourceStatus;
import bindery.v1.StatusResponse;
import bindery.v1.SyncProgress;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/** Implements {@code bindery source list}, which prints each source's feeders and state. */
@Command(
    name = "list",
    description = {
      "Lists the sources. Shows each source's feeders (NAME@last sequence number), last contact,"
          + " clock offset, warnings (explained by bindery status) and resync state. Its"
          + " feeders' addresses, its lag, a disconnected source, and the progress of a resync are"
          + " reported on standard error."
    },
    footer = {"", "Example: bindery source list --server n1"},
    mixinStandardHelpOptions = true)
public final class SourceListCommand extends ListCommand<StatusResponse> {
  @Override
  StatusResponse fetch(ServerList servers, Duration timeout)
      throws ApiException, InterruptedException {
    return new AdminClient(servers, timeout).status();
  }

  @Override
  Stream<String> toJsonLines(StatusResponse status) {
    return status.getSourcesList().stream().map(source -> json(status, source));
  }

  @Override
  void printTable(StatusResponse status, PrintWriter out) {
    List<String> headings = List.of("NAME", "FEEDERS", "LAST HEARD", "CLOCK", "WARNINGS", "STATE");
    try (TableWriter table = new TableWriter(out, headings)) {
      for (SourceStatus source : status.getSourcesList()) {
        List<String> feeders = new ArrayList<>();
        for (FeederStatus feeder : source.getFeedersList()) {
          feeders.add(feeder.getName() + "@" + feeder.getLastSequence());
        }
        table.row(
            List.of(
                source.getName(),
                String.join(",", feeders),
                LastContact.format(source),
                source.hasSkewMillis() ? source.getSkewMillis() + "ms" : "-",
                source.getWarningsCount() == 0 ? "-" : String.join(",", source.getWarningsList()),
                state(status, source)));
      }
    }
  }

  // Scripts compare the STATE column with its known values, so these details are not part of it.
  @Override
  List<String> notes(StatusResponse status) {
    List<String> notes = new ArrayList<>();
    for (SourceStatus source : status.getSourcesList()) {
      if (source.getDisconnected()) {
        notes.add(
            "Warning: source "
                + source.getName()
                + " is disconnected, so its new leases are missing; start its feeder");
      }
      for (FeederStatus feeder : source.getFeedersList()) {
        String role = feeder.getGuestOf().isEmpty() ? "feeder" : "guest";
        if (!feeder.getAddress().isEmpty()) {
          notes.add(
              "source %s: %s %s is connected from %s to node %s"
                  .formatted(
                      source.getName(),
                      role,
                      feeder.getName(),
                      feeder.getAddress(),
                      feeder.getNode()));
          continue;
        }
        if (!feeder.getLastAddress().isEmpty()) {
          notes.add(
              "source %s: %s %s was last connected from %s to node %s"
                  .formatted(
                      source.getName(),
                      role,
                      feeder.getName(),
                      feeder.getLastAddress(),
                      feeder.getLastNode()));
        }
        if (!feeder.getGuestOf().isEmpty()) {
          notes.add(
              "source %1$s: guest %2$s is not connected; resyncs keep its leases until you run: bindery source remove-feeder %1$s %2$s"
                  .formatted(source.getName(), feeder.getName()));
        }
      }
      if (source.hasLagMillis()) {
        boolean isBehind = source.getWarningsList().contains("behind");
        notes.add(
            (isBehind ? "Warning: source " : "source ")
                + source.getName()
                + ": "
                + lag(source)
                + (isBehind ? ", so its newest leases are missing" : ""));
      }
      if (source.hasSync()) {
        notes.add(
            "source "
                + source.getName()
                + (source.getFed() ? ": resync: " : ": first sync: ")
                + describe(source.getSync()));
      }
    }
    return notes;
  }

  private static String describe(SyncProgress sync) {
    StringBuilder text = new StringBuilder(Plural.of(sync.getLeases(), "lease"));
    if (sync.hasPermille()) {
      text.append(" (").append(sync.getPermille() / 10).append("%)");
    }
    text.append(
        sync.getLeasesPerSecond() == 0
            ? ", waiting for the feeder"
            : ", " + sync.getLeasesPerSecond() + " per second");
    if (sync.hasSecondsLeft()) {
      text.append(", about ").append(DurationText.format(sync.getSecondsLeft())).append(" left");
    }
    return text.toString();
  }

  static String lag(SourceStatus source) {
    return "lag " + DurationText.format(source.getLagMillis() / 1_000);
  }

  /** Describes the most important state of the source. */
  static String state(StatusResponse status, SourceStatus source) {
    for (JobStatus job : status.getJobsList()) {
      if (job.getSource().equals(source.getName())) {
        return switch (job.getKind()) {
          case SWEEP_COUNTING -> "counting what a sweep would end";
          case SWEEP_HELD ->
              "sweep held back: " + job.getGoing() + " of " + job.getLive() + " would end";
          case SWEEPING -> "sweeping";
          case REMOVAL -> "being removed";
          case REHOME, INDEXING, KIND_UNSPECIFIED, UNRECOGNIZED -> "-";
        };
      }
    }
    if (source.getFeedersList().stream().anyMatch(FeederStatus::getSyncOpen)) {
      return source.getFed() ? "in a resync" : "in its first sync";
    }
    if (source.getSilent()) {
      return "silent";
    }
    if (source.getPartlyFed()) {
      return "fed in part";
    }
    return source.getFed() ? "fed" : "never fed";
  }

  private static String json(StatusResponse status, SourceStatus source) {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    StatusFormatter.put(object, source);
    object.put("state", state(status, source));
    return object.toString();
  }
}
