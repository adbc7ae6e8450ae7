package bindery.deploy.kea.replies;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.apiclient.ApiException;
import bindery.apiclient.LookupClient;
import bindery.apiclient.ServerList;
import bindery.deploy.kea.replies.GrantLedger.Grant;
import bindery.deploy.testbed.client.DhcpLease;
import bindery.deploy.testbed.cluster.Node;
import bindery.model.HostPort;
import bindery.v1.HoldingPeriod;
import bindery.v1.LeaseHistoryRequest;
import bindery.v1.LeaseHistoryResponse;
import bindery.v1.UnknownInterval;
import com.google.protobuf.TextFormat;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Compares the lease history with the {@link GrantLedger}, once. In each second, the history must
 * have the true holder on the true line, or say that it does not know.
 *
 * <p>The feeder sees a change a little later than the client. So the truth of the previous second
 * also counts. So does what Kea stored instead, because the cluster cannot know more.
 */
final class HistoryJudge {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  // Kea reads a clock that can be a few timer ticks behind.
  private static final long COARSE_CLOCK_MILLIS = 50;

  private final GrantLedger ledger;
  private final Random random;
  private final List<String> wrong = new ArrayList<>();
  private final Map<UnknownInterval.Reason, Integer> unknown =
      new EnumMap<>(UnknownInterval.Reason.class);
  private int seconds;

  HistoryJudge(GrantLedger ledger, long seed) {
    this.ledger = ledger;
    random = new Random(seed);
  }

  /**
   * Judges each address that was granted in a range, over the whole range, at a random second and
   * at the last one.
   */
  void judge(Node node, long from, long to) throws ApiException, InterruptedException, IOException {
    Map<String, List<Grant>> byAddress =
        ledger.all().stream()
            .sorted(Comparator.comparingLong(Grant::from))
            .collect(
                Collectors.groupingBy(
                    grant -> GrantLedger.address(grant.lease()),
                    TreeMap::new,
                    Collectors.toList()));
    try (ServerList servers = new ServerList(List.of(HostPort.parse(node.apiAddress())))) {
      LookupClient client = new LookupClient(servers, TIMEOUT);
      for (List<Grant> grants : byAddress.values()) {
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

  private void judge(LeaseHistoryResponse history, List<Grant> grants) {
    for (long second = history.getFrom(); second <= history.getTo(); second++) {
      seconds++;
      if (!isRight(history, second, grants)) {
        wrong.add(
            "%s at %d: %s given %s"
                .formatted(
                    history.getAddress(), second, TextFormat.shortDebugString(history), grants));
        return;
      }
    }
  }

  private boolean isRight(LeaseHistoryResponse history, long second, List<Grant> grants) {
    for (UnknownInterval part : history.getUnknownList()) {
      if (part.getFrom() <= second && second <= part.getUntil()) {
        unknown.merge(part.getReason(), 1, Integer::sum);
        return true;
      }
    }
    long start = (second - 1) * 1_000;
    long end = (second + 1) * 1_000 + COARSE_CLOCK_MILLIS;
    List<Grant> near =
        grants.stream().filter(it -> it.from() < end && it.until() >= start).toList();
    List<HoldingPeriod> periods =
        history.getPeriodsList().stream()
            .filter(it -> it.getSince() <= second && second <= it.getUntil())
            .toList();
    if (periods.isEmpty()) {
      long heldUntil = start;
      for (Grant grant : near) {
        heldUntil =
            grant.from() <= heldUntil && !ledger.isOverride(grant) ? grant.until() : heldUntil;
      }
      return heldUntil < end;
    }
    List<Grant> allowed = new ArrayList<>(near);
    ledger.storedByKea(GrantLedger.address(grants.get(0).lease())).stream()
        .filter(it -> it.from() < end && it.until() >= start)
        .forEach(allowed::add);
    return periods.stream()
        .allMatch(period -> allowed.stream().anyMatch(grant -> matches(period, grant)));
  }

  private static boolean matches(HoldingPeriod period, Grant grant) {
    List<String> lines = period.getHolder().getRemoteIdsList();
    return DhcpLease.keyOf(period.getLease()).equals(grant.lease())
        && period.getHolder().getClient().equals(grant.client())
        && (lines.isEmpty()
            || period.getLineAssumed()
            || lines.equals(List.of("32473:" + grant.line().name())));
  }

  /** Returns the number of unknown seconds by reason, summed over all addresses. */
  Map<UnknownInterval.Reason, Integer> unknown() {
    return unknown;
  }

  int seconds() {
    return seconds;
  }
}
