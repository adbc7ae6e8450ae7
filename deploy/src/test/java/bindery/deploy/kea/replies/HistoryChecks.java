package bindery.deploy.kea.replies;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.apiclient.ApiException;
import bindery.apiclient.LookupClient;
import bindery.apiclient.ServerList;
import bindery.deploy.testbed.client.DhcpLease;
import bindery.deploy.testbed.cluster.Node;
import bindery.model.HostPort;
import bindery.simulator.world.Fault;
import bindery.simulator.world.Judge;
import bindery.simulator.world.Sighting;
import bindery.v1.HoldingPeriod;
import bindery.v1.LeaseHistoryRequest;
import bindery.v1.LeaseHistoryResponse;
import bindery.v1.UnknownInterval;
import com.google.protobuf.TextFormat;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/**
 * Compares the lease history with the {@link KeaRecords}, once. In each second, the history must
 * have the true holder on the true line, or say that it does not know.
 *
 * <p>The feeder sees a change a little later than the client. So the truth of the previous second
 * also counts. So does what Kea stored instead, because the cluster cannot know more.
 */
final class HistoryChecks {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  // Kea reads a clock that can be a few timer ticks behind.
  private static final long COARSE_CLOCK_MILLIS = 50;

  private final KeaRecords records;
  private final Random random;
  private final List<String> wrong = new ArrayList<>();
  private final Map<UnknownInterval.Reason, Integer> unknown =
      new EnumMap<>(UnknownInterval.Reason.class);
  private int seconds;

  HistoryChecks(KeaRecords records, long seed) {
    this.records = records;
    random = new Random(seed);
  }

  /**
   * Judges each address that was granted in a range, over the whole range, at a random second and
   * at the last one.
   */
  void judge(Node node, long from, long to) throws ApiException, InterruptedException, IOException {
    try (ServerList servers = new ServerList(List.of(HostPort.parse(node.apiAddress())))) {
      LookupClient client = new LookupClient(servers, TIMEOUT);
      for (List<LineGrant> grants : records.replies.byAddress()) {
        if (grants.get(grants.size() - 1).from() >= from * 1_000) {
          LeaseHistoryRequest request =
              LeaseHistoryRequest.newBuilder()
                  .setAddress(Subscriber.text(grants.get(0).lease()))
                  .build();
          judge(
              client.history(request.toBuilder().setFrom("@" + from).setTo("@" + to).build()),
              grants);
          judge(
              client.history(
                  request.toBuilder().setAt("@" + random.nextLong(from, to + 1)).build()),
              grants);
          judge(client.history(request.toBuilder().setAt("@" + to).build()), grants);
        }
      }
    }
    assertThat(wrong).isEmpty();
    assertThat(seconds).isPositive();
  }

  private void judge(LeaseHistoryResponse history, List<LineGrant> replies) {
    List<LineGrant> grants = new ArrayList<>(replies);
    grants.addAll(records.stored.at(replies.get(0).lease()));
    for (long second = history.getFrom(); second <= history.getTo(); second++) {
      seconds++;
      Optional<Fault> fault = judge(history, second, grants);
      if (fault.isPresent()) {
        wrong.add(
            "%s at %d: %s given %s"
                .formatted(fault.get(), second, TextFormat.shortDebugString(history), replies));
        return;
      }
    }
  }

  private Optional<Fault> judge(LeaseHistoryResponse history, long second, List<LineGrant> grants) {
    for (UnknownInterval part : history.getUnknownList()) {
      if (part.getFrom() <= second && second <= part.getUntil()) {
        unknown.merge(part.getReason(), 1, Integer::sum);
        return Optional.empty();
      }
    }
    List<Sighting> holders =
        history.getPeriodsList().stream()
            .filter(it -> it.getSince() <= second && second <= it.getUntil())
            .map(HistoryChecks::sightingOf)
            .toList();
    long end = (second + 1) * 1_000 + COARSE_CLOCK_MILLIS - 1;
    return Judge.judgeHistory(grants, holders, (second - 1) * 1_000, end);
  }

  private static Sighting sightingOf(HoldingPeriod period) {
    String lines = String.join(",", period.getHolder().getRemoteIdsList());
    return new Sighting(
        DhcpLease.keyOf(period.getLease()),
        period.getHolder().getClient(),
        lines.isEmpty() || period.getLineAssumed() ? null : lines);
  }

  /** Returns the number of unknown seconds by reason, summed over all addresses. */
  Map<UnknownInterval.Reason, Integer> unknown() {
    return unknown;
  }

  int seconds() {
    return seconds;
  }
}
