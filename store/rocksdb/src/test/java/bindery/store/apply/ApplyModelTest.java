package bindery.store.apply;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.AcceptSweep;
import bindery.log.v1.Command;
import bindery.log.v1.Job;
import bindery.log.v1.Result;
import bindery.log.v1.Source;
import bindery.log.v1.Step;
import bindery.log.v1.Sweep;
import bindery.model.DhcpTime;
import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.LeaseKey;
import bindery.model.RemoteId;
import bindery.store.BindingStore;
import bindery.store.StoreView;
import bindery.store.apply.ApplyModelState.Attributes;
import bindery.store.apply.ApplyModelState.ModelLease;
import bindery.store.apply.job.JobLimits;
import bindery.store.model.EntryLimits;
import bindery.store.model.LinkHint;
import bindery.store.row.BindingKey;
import bindery.store.row.BindingRecord;
import bindery.store.row.EncodedClientData;
import bindery.store.row.LeaseRecord;
import bindery.store.row.LeaseRow;
import bindery.store.scan.BindingCursor;
import bindery.store.scan.BindingSelector;
import bindery.store.tool.StoreVerifier;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.jspecify.annotations.Nullable;

/**
 * Tests that the store's results and content match a reference model after each of many random log
 * entries.
 */
public class ApplyModelTest {
  private static final List<String> PROBES =
      List.of(
          "2001:db8:1::1",
          "2001:db8:1::2",
          "2001:db8:2::1",
          "2001:db8:ffff::1",
          "2001:db8:f000::77",
          "2001:db8:f000:100::1",
          "2001:db8:f001::1",
          "3fff:1::1");

  /** So small that jobs take many steps. A sweep goes on hold only if it omits every lease. */
  static final JobLimits LIMITS = new JobLimits(2, 1_000, 1_000, 1_000);

  public static final LogEntryApplier APPLIER = new LogEntryApplier(LIMITS, EntryLimits.STANDARD);

  /** So small that each item, and each row of a job, is written separately. */
  private static final JobLimits LIMITS_OF_ONE = new JobLimits(1, 1_000, 1_000, 1_000);

  private static final LogEntryApplier SPLITTING_APPLIER =
      new LogEntryApplier(
          LIMITS_OF_ONE,
          new EntryLimits(
              EntryLimits.IDS_MAX, Long.MAX_VALUE, Long.MAX_VALUE, 1, 1_000, 1_000, 100_000));

  @Provide
  Arbitrary<List<LogEntryArbitraries.Action>> histories() {
    return LogEntryArbitraries.actions().list().ofMinSize(20).ofMaxSize(150);
  }

  @Property(tries = 60, edgeCases = EdgeCasesMode.NONE)
  void apply_anyHistory_matchesModel(@ForAll("histories") List<LogEntryArbitraries.Action> history)
      throws IOException {
    assertMatchesModel(history, APPLIER);
  }

  @Property(tries = 30, edgeCases = EdgeCasesMode.NONE)
  void apply_anyHistoryInSplitWrites_matchesModel(
      @ForAll("histories") List<LogEntryArbitraries.Action> history) throws IOException {
    assertMatchesModel(history, SPLITTING_APPLIER);
  }

  private static void assertMatchesModel(
      List<LogEntryArbitraries.Action> history, LogEntryApplier applier) throws IOException {
    Path directory = Files.createTempDirectory("bindery-model");
    Names names = new Names(new TreeMap<>(), new TreeMap<>());
    try (BindingStore store = BindingStore.open(directory, ApplyFixture.SMALL, applier)) {
      ApplyModelMachine machine = new ApplyModelMachine();
      int count = 0;
      step(store, machine, ++count, before -> ApplyModelMachine.bootstrap());
      for (LogEntryArbitraries.FeederName feeder : LogEntryArbitraries.FEEDERS) {
        step(store, machine, ++count, new LogEntryArbitraries.Open(feeder, 1));
      }

      for (LogEntryArbitraries.Action action : history) {
        step(store, machine, ++count, action);
        try (StoreView view = store.view()) {
          names.update(view, machine);
          assertSame(view, machine, names);
        }
      }
      try (StoreView view = store.view()) {
        assertThat(StoreVerifier.verify(view).errors()).isEmpty();
      }
    } finally {
      try (Stream<Path> all = Files.walk(directory)) {
        for (Path file : all.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }

  /** Applies one action, and runs its jobs to their end. Two actions take one second. */
  private static void step(
      BindingStore store,
      ApplyModelMachine machine,
      int number,
      LogEntryArbitraries.Action action) {
    long seconds = ApplyFixture.START + ApplyFixture.NOW + number / 2;
    Command command =
        action.entry(machine).setLevel(1).setProposedAtMillis(seconds * 1_000).build();
    Result result = apply(store, command);
    for (Result purge = result; command.hasStep() && !purge.getStep().getDone(); ) {
      purge = apply(store, command);
    }
    for (List<Job> jobs = jobs(store); !jobs.isEmpty(); jobs = jobs(store)) {
      Job job = jobs.get(0);
      if (job.getSweep().getPhase() == Sweep.Phase.HELD) { // the model has no holds
        AcceptSweep.Builder accept = AcceptSweep.newBuilder().setSource(job.getSweep().getSource());
        assertThat(apply(store, command.toBuilder().setAcceptSweep(accept).build()).hasRefusal())
            .isFalse();
      } else {
        Step.Builder step = Step.newBuilder().setJob(job.getId()).setCursor(job.getCursor());
        assertThat(apply(store, command.toBuilder().setStep(step).build()).getStep().getTaken())
            .isTrue();
      }
    }
    try (StoreView view = store.view()) {
      Result expected =
          machine.apply(
              result.getRevision(),
              command,
              key -> ApplyFixture.leaseRow(view, key).map(LeaseRow::binding));
      assertThat(ApplyModelMachine.normalize(result))
          .as("the result of %s", action)
          .isEqualTo(expected);
    }
  }

  private static Result apply(BindingStore store, Command command) {
    return store.apply(1, store.applied().index() + 1, command);
  }

  private static List<Job> jobs(BindingStore store) {
    try (StoreView view = store.view()) {
      return view.jobs();
    }
  }

  /** Maps stored ids to the model's names, including those of removed sources. */
  private record Names(Map<Integer, String> sources, Map<Integer, String> feeders) {
    void update(StoreView view, ApplyModelMachine machine) {
      for (Source source : view.sources()) {
        String id = machine.source(source.getName());
        assertThat(sources.merge(source.getId(), id, (known, same) -> known)).isEqualTo(id);
        source
            .getFeedersList()
            .forEach(
                feeder ->
                    feeders.put(feeder.getId(), ApplyModelMachine.name(id, feeder.getName())));
      }
    }

    String source(int id) {
      return Objects.requireNonNull(sources.get(id), "source " + id);
    }

    String feeder(int id) {
      return Objects.requireNonNull(feeders.get(id), "feeder " + id);
    }
  }

  private static void assertSame(StoreView view, ApplyModelMachine machine, Names names) {
    ApplyModel model = machine.model();
    assertThat(view.topology().links()).containsExactlyElementsOf(model.links().all());
    model
        .bindings()
        .forEach((key, attributes) -> assertBinding(view, model, key, attributes, names));
    for (LeaseKey key : LogEntryArbitraries.LEASES) {
      assertTombstone(view, model, key, names);
    }
    assertSelectors(view, machine);
  }

  private static void assertBinding(
      StoreView view, ApplyModel model, BindingKey key, Attributes attributes, Names names) {
    BindingRecord actual =
        ApplyFixture.binding(view, key)
            .orElseThrow(
                () ->
                    new AssertionError("no binding of " + key + "; running jobs: " + view.jobs()));
    assertThat(
            new Attributes(
                actual.cltt(),
                actual.lastChange(),
                actual.relayData(),
                actual.options(),
                Set.copyOf(actual.relayIds()),
                Set.copyOf(actual.remoteIds())))
        .as("the attributes of %s", key)
        .isEqualTo(attributes);
    Map<LeaseKey, ModelLease> leases = model.leasesOf(key);
    assertThat(actual.leases().keySet()).isEqualTo(leases.keySet());
    for (LeaseRecord lease : actual.leases().values()) {
      ModelLease expected = Objects.requireNonNull(leases.get(lease.key()));
      assertThat(
              new ModelLease(
                  key,
                  lease.cltt(),
                  names.feeder(lease.feeder()),
                  lease.sequence(),
                  lease.granted(),
                  lease.preferredEnd(),
                  lease.validEnd(),
                  hint(lease.hint(), names),
                  expected.holders()))
          .as("%s of %s", lease.key(), key)
          .isEqualTo(expected);
      // The generations may be in the marks instead, so only the sweeps show them.
      assertThat(lease.sources())
          .map(source -> names.source(source.id()))
          .containsExactlyInAnyOrderElementsOf(expected.holders().keySet());
    }
  }

  private static ApplyModelLinks.Hint hint(LinkHint hint, Names names) {
    Ipv6Address linkAddress = hint.linkAddress();
    return new ApplyModelLinks.Hint(
        hint.name(),
        hint.hasSubnet() ? names.source(hint.source()) : "",
        hint.subnet(),
        linkAddress == null ? ByteString.EMPTY : ApplyFixture.toByteString(linkAddress));
  }

  private static void assertTombstone(StoreView view, ApplyModel model, LeaseKey key, Names names) {
    ApplyModelState.ModelTombstone actual =
        ApplyFixture.leaseRow(view, key)
            .map(LeaseRow::tombstone)
            .map(
                tombstone ->
                    new ApplyModelState.ModelTombstone(
                        tombstone.client(),
                        tombstone.cltt(),
                        names.feeder(tombstone.feeder()),
                        tombstone.sequence(),
                        tombstone.end(),
                        tombstone.omittedBy() == null
                            ? ""
                            : names.source(tombstone.omittedBy().id()),
                        tombstone.omittedBy() == null ? 0 : tombstone.omittedBy().generation()))
            .orElse(null);
    assertThat(actual).as("the tombstone of %s", key).isEqualTo(model.ended().get(key));
  }

  private static void assertSelectors(StoreView view, ApplyModelMachine machine) {
    ApplyModel model = machine.model();
    List<Integer> links =
        Stream.concat(
                Stream.of(0), model.bindings().keySet().stream().map(BindingKey::link).distinct())
            .distinct()
            .sorted()
            .toList();
    assertFound(view, model, new BindingSelector.ByLink(links), key -> true);
    for (int link : links) {
      List<Integer> one = List.of(link);
      Predicate<BindingKey> here = key -> key.link() == link;
      assertFound(view, model, new BindingSelector.ByLink(one), here);
      for (Duid client : LogEntryArbitraries.CLIENTS) {
        assertFound(
            view,
            model,
            new BindingSelector.ByClient(client, one),
            here.and(key -> key.client().equals(client)));
      }
    }
    for (Duid client : LogEntryArbitraries.CLIENTS) {
      assertFound(
          view,
          model,
          new BindingSelector.ByClient(client, List.of()),
          key -> key.client().equals(client));
    }
    for (Duid relay : LogEntryArbitraries.RELAYS) {
      Predicate<BindingKey> carried = key -> attributes(model, key).relayIds().contains(relay);
      assertFound(view, model, new BindingSelector.ByRelay(relay, List.of()), carried);
      List<Integer> last = links.subList(links.size() - 1, links.size());
      assertFound(
          view,
          model,
          new BindingSelector.ByRelay(relay, last),
          carried.and(key -> last.contains(key.link())));
    }
    for (RemoteId remote : LogEntryArbitraries.REMOTES) {
      assertFound(
          view,
          model,
          new BindingSelector.ByRemote(remote, List.of()),
          key -> attributes(model, key).remoteIds().contains(remote));
    }
    for (String probe : PROBES) {
      Ipv6Address address = Ipv6Address.parse(probe);
      BindingKey source = source(model, address, machine.now());
      assertFound(
          view,
          model,
          new BindingSelector.ByAddress(address, List.of()),
          key -> key.equals(source));
    }
  }

  private static Attributes attributes(ApplyModel model, BindingKey key) {
    return model.bindings().getOrDefault(key, Attributes.NONE);
  }

  // Returns the binding with the longest live lease that contains the address.
  private static @Nullable BindingKey source(ApplyModel model, Ipv6Address address, long now) {
    return model.leases().entrySet().stream()
        .filter(lease -> lease.getValue().validEnd() > now)
        .filter(lease -> lease.getKey().prefix().contains(address))
        .max(Comparator.comparing(lease -> lease.getKey().prefix().length()))
        .map(lease -> lease.getValue().binding())
        .orElse(null);
  }

  private static void assertFound(
      StoreView view, ApplyModel model, BindingSelector selector, Predicate<BindingKey> wanted) {
    List<String> found = new ArrayList<>();
    try (BindingCursor cursor =
        view.scan(selector, false, DhcpTime.ofUnixMillis(view.clusterTimeMillis()))) {
      while (cursor.next()) {
        EncodedClientData row = cursor.row();
        found.add(
            text(
                new BindingKey(cursor.linkId(), row.client()),
                hasFutureGrant(view, model, cursor.key()) ? 0 : row.cltt(),
                row.lastChange(),
                row.leaseCount()));
      }
    }
    List<String> expected =
        model.bindings().entrySet().stream()
            .filter(binding -> wanted.test(binding.getKey()))
            .map(
                binding ->
                    text(
                        binding.getKey(),
                        hasFutureGrant(view, model, binding.getKey())
                            ? 0
                            : binding.getValue().clt(),
                        binding.getValue().lastChange(),
                        model.leasesOf(binding.getKey()).size()))
            .toList();
    assertThat(found).as("%s", selector).isEqualTo(expected);
  }

  // An answer moves the times of such a binding back, which AnswerProperties checks.
  private static boolean hasFutureGrant(StoreView view, ApplyModel model, BindingKey key) {
    return model.leasesOf(key).values().stream()
        .anyMatch(lease -> lease.granted() > view.clusterTime().second());
  }

  private static String text(BindingKey key, long clt, long lastChange, int leases) {
    return key
        + " of "
        + (clt - ApplyFixture.storeTime(0))
        + " changed "
        + DhcpTime.toUnixSeconds(lastChange)
        + " with "
        + leases;
  }
}
