package bindery.deploy.kea.lookups;

import bindery.apiclient.LookupClient;
import bindery.deploy.kea.lookups.HomeRouter.Action;
import bindery.v1.ExportLeasesRequest;
import bindery.v1.FindLeasesRequest;
import bindery.v1.FoundLease;
import bindery.v1.HoldingPeriod;
import bindery.v1.HoldingPeriod.End;
import bindery.v1.LeaseHistoryRequest;
import bindery.v1.LeaseHistoryResponse;
import bindery.v1.LeaseHolder;
import bindery.v1.LeasesResponse;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares every field of one node's lookups with what the routers sent, and collects the
 * differences.
 */
final class LookupJudge {
  private final LookupClient client;
  private final End release;
  private final List<String> wrong = new ArrayList<>();
  private final Map<String, Integer> counts = new TreeMap<>();

  /**
   * Holds the truth after all routers have acted.
   *
   * @param second a time at which nothing changed
   * @param actions by DUID
   * @param withoutRelayData the leases for which Kea has stored none, so that the line may be
   *     missing
   */
  record Round(
      long second,
      Map<String, Action> actions,
      Map<String, FoundLease> leases,
      Set<String> withoutRelayData) {}

  /** Creates a judge that expects this end reason for a release. */
  LookupJudge(LookupClient client, End release) {
    this.client = client;
    this.release = release;
  }

  List<String> wrong() {
    return wrong;
  }

  Map<String, Integer> counts() {
    return counts;
  }

  private void check(String kind, boolean isRight, Object... context) {
    counts.merge(kind, 1, Integer::sum);
    if (!isRight) {
      wrong.add(kind + ": " + Arrays.toString(context).replaceAll("\\s+", " "));
    }
  }

  private List<FoundLease> export() throws Exception {
    List<FoundLease> leases = new ArrayList<>();
    var unused =
        client.export(
            ExportLeasesRequest.getDefaultInstance(),
            response -> leases.addAll(response.getLeasesList()));
    return leases;
  }

  /** Returns true if the node has received the round's updates. */
  boolean hasCaughtUp(Round round) throws Exception {
    return versions(export()).equals(versions(round.leases().values()));
  }

  private static Map<String, Long> versions(Collection<FoundLease> leases) {
    return leases.stream().collect(Collectors.toMap(FoundLease::getLease, FoundLease::getCltt));
  }

  void judgeExport(Round round) throws Exception {
    for (FoundLease shown : export()) {
      FoundLease truth = round.leases().get(shown.getLease());
      check(
          "exported lease",
          truth != null
              && isHolder(shown.getHolder(), shown.getLease(), round)
              && shown.toBuilder().setHolder(truth.getHolder()).build().equals(truth),
          shown,
          String.valueOf(truth));
    }
  }

  private static boolean isHolder(LeaseHolder shown, String lease, Round round) {
    LeaseHolder truth =
        round.leases().getOrDefault(lease, FoundLease.getDefaultInstance()).getHolder();
    return shown.equals(truth)
        || (round.withoutRelayData().contains(lease)
            && truth.getAllFields().entrySet().containsAll(shown.getAllFields().entrySet()));
  }

  /** Judges the history of every lease, and both lookups by every identifier that was used. */
  void judgePast(List<Round> rounds) throws Exception {
    Set<String> values = new TreeSet<>();
    rounds.forEach(
        round -> round.leases().values().forEach(lease -> values.addAll(identifiers(lease))));
    Round last = rounds.get(rounds.size() - 1);
    for (String value : values) {
      FindLeasesRequest search =
          FindLeasesRequest.newBuilder().setAny(value).setIncludeLast(true).build();
      LeaseHistoryResponse history =
          client.history(
              LeaseHistoryRequest.newBuilder()
                  .setSearch(search)
                  .setTo("@" + last.second())
                  .build());
      rounds.forEach(round -> judgeSecond(value, history, round));
      history.getPeriodsList().forEach(period -> judgeEnd(period, rounds));
      LeasesResponse found = client.find(search, progress -> {});
      check(
          "search",
          areLeasesOf(
              value, found.getLeasesList().stream().map(FoundLease::getLease).toList(), last),
          value,
          found);
      if (found.getLeasesCount() == 0) {
        check(
            "last lease",
            history.getPeriodsList().containsAll(found.getLastPeriodsList())
                && lastEnd(found.getLastPeriodsList()).equals(lastEnd(history.getPeriodsList())),
            value,
            found);
      }
    }
  }

  private static OptionalLong lastEnd(List<HoldingPeriod> periods) {
    return periods.stream().mapToLong(HoldingPeriod::getUntil).max();
  }

  private static List<String> identifiers(FoundLease lease) {
    LeaseHolder holder = lease.getHolder();
    return Stream.of(
            lease.getLease(),
            holder.getClient(),
            holder.getHardwareAddress(),
            holder.getHostname(),
            holder.getRemoteIds(0),
            holder.getInterfaceIds(0),
            holder.getSubscriberIds(0),
            holder.getModemAddress())
        .filter(value -> !value.isEmpty())
        .toList();
  }

  private static boolean areLeasesOf(String value, List<String> shown, Round round) {
    List<String> own =
        round.leases().values().stream()
            .filter(lease -> identifiers(lease).contains(value))
            .map(FoundLease::getLease)
            .toList();
    return own.containsAll(shown)
        && own.stream()
            .allMatch(
                lease ->
                    shown.contains(lease)
                        || (round.withoutRelayData().contains(lease) && !lease.equals(value)));
  }

  private void judgeSecond(String value, LeaseHistoryResponse history, Round round) {
    long second = round.second();
    if (history.getUnknownList().stream()
        .anyMatch(part -> part.getFrom() <= second && second <= part.getUntil())) {
      counts.merge("unknown second", 1, Integer::sum);
      return;
    }
    List<HoldingPeriod> periods =
        history.getPeriodsList().stream()
            .filter(period -> period.getSince() <= second && second <= period.getUntil())
            .toList();
    check(
        "second",
        areLeasesOf(value, periods.stream().map(HoldingPeriod::getLease).toList(), round)
            && periods.stream()
                .allMatch(
                    period ->
                        isHolder(period.getHolder(), period.getLease(), round)
                            && period.getSourcesList().equals(List.of("kea1"))),
        value,
        second,
        periods);
  }

  private void judgeEnd(HoldingPeriod period, List<Round> rounds) {
    Optional<Round> next =
        rounds.stream().filter(round -> round.second() >= period.getUntil()).findFirst();
    Action action =
        next.map(round -> round.actions().get(period.getHolder().getClient())).orElse(Action.NONE);
    // Kea sends HA updates on several connections, so the next grant can overtake a release.
    boolean isReused =
        next.filter(round -> round.leases().containsKey(period.getLease())).isPresent();
    Set<End> allowed =
        switch (action) {
          case NONE -> Set.of(End.STILL_HELD);
          case RELEASE -> isReused ? Set.of(release, End.REASSIGNED) : Set.of(release);
          case DELETE -> Set.of(End.ENDED, End.SWEPT);
          case MOVE ->
              Set.of(period.getHolder().getInterfaceIdsCount() > 0 ? End.MOVED : End.UPDATED);
          case RENAME, REPLACE -> Set.of(End.UPDATED);
          case REQUEST, RENEW ->
              period.getHolder().getInterfaceIdsCount() > 0 ? Set.of() : Set.of(End.UPDATED);
        };
    check("end " + period.getEnd(), allowed.contains(period.getEnd()), action, period);
  }
}
