package bindery.store.apply.job;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Job;
import bindery.log.v1.Link;
import bindery.store.StoreSamples;
import bindery.store.StoreView;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.ExchangeBuilder;
import bindery.store.apply.lease.LinkOutliers;
import bindery.store.model.ClusterTime;
import bindery.store.model.EntryLimits;
import bindery.store.rocks.RowIterator;
import bindery.store.row.ColumnFamily;
import bindery.store.scan.BindingSelector;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which links a link change scans, which wait, and that every scan finishes. */
@Tag("slow")
final class RehomingScopeRulesTest {
  private static final int CLIENTS = 20;

  private final ApplyFixture store;
  private final ApplyFixture.Feed feed;
  private int lastClient;

  RehomingScopeRulesTest(@TempDir Path temp) {
    store = new ApplyFixture(temp, new JobLimits(2, 1_000, 1, 1));
    store.putLink(link(1));
    store.putLink(link(2));
    feed = store.feed("kea", "a");
  }

  @AfterEach
  void verify() {
    assertThat(store.verify().errors()).isEmpty();
    store.close();
  }

  // All links share one pool, which must not make them depend on each other.
  private static Link.Builder link(int number) {
    return ApplyFixture.link("kea/" + number, "2001:db8:" + number + "::/64")
        .addPools(ApplyFixture.prefix("3fff::/20"))
        .addSubnets(ApplyFixture.subnet("kea", number));
  }

  private void grant(int subnet, int relay, String network) {
    lastClient++;
    feed.send(
        ExchangeBuilder.of(StoreSamples.client(lastClient), 10)
            .subnet(subnet)
            .linkAddress("2001:db8:" + relay + "::ffff")
            .put(StoreSamples.address(network + "::" + lastClient)));
  }

  private void fill(int subnet, int relay, String network) {
    for (int i = 0; i < CLIENTS; i++) {
      grant(subnet, relay, network);
    }
  }

  private void fill(int... subnets) {
    for (int subnet : subnets) {
      fill(subnet, subnet, "2001:db8:" + subnet);
    }
  }

  private List<Integer> waiting() {
    try (StoreView view = store.view()) {
      return view.topology().links().stream()
          .map(Link::getId)
          .filter(id -> view.isRehoming(List.of(id)))
          .toList();
    }
  }

  private List<Integer> scanned() {
    return store.jobs().stream().flatMap(job -> job.getRehome().getScannedList().stream()).toList();
  }

  private int bindingsOn(int link) {
    return store.find(new BindingSelector.ByLink(List.of(link))).size();
  }

  @Test
  void newSubnet_thatNoLeaseMatches_startsNoJob() {
    fill(1, 2, 9);
    fill(1, 1, "2001:db8:ffff"); // reserved outside the pools
    fill(2, 8, "2001:db8:2"); // behind a relay that is on no link

    store.putLink(link(3));
    store.putLink(link(4).mergeFrom(link(1).build())); // a shared network grows
    store.deleteLink("kea/3");

    assertThat(store.jobs()).isEmpty();
  }

  @Test
  void newSubnet_afterItsLeases_scansOnlyLeasesWithoutLink() {
    fill(1, 2, 3);

    store.putLink(link(3));

    assertThat(scanned()).containsExactly(0);
    assertThat(waiting()).containsExactly(3);
    store.stepAll();
    assertThat(bindingsOn(3)).isEqualTo(CLIENTS);
  }

  @Test
  void newSubnet_whoseLeasesAreOnTheirRelaysLink_waitsWithoutAnyOverlap() {
    fill(2);
    fill(3, 1, "2001:db8:3");

    store.putLink(link(3));

    assertThat(scanned()).containsExactly(1);
    assertThat(waiting()).containsExactly(3);
    store.stepAll();
    assertThat(bindingsOn(3)).isEqualTo(CLIENTS);
  }

  @Test
  void deletion_blocksOnlyTheLinkThatItsLeasesMatch() {
    store.putLink(link(3));
    fill(1, 2);
    fill(3, 1, "2001:db8:3");

    store.deleteLink("kea/3");

    assertThat(scanned()).containsExactly(3);
    assertThat(waiting()).containsExactly(1);
    store.stepAll();
    assertThat(bindingsOn(1)).isEqualTo(2 * CLIENTS);
  }

  @ParameterizedTest
  @ValueSource(ints = {40, 100})
  void moreOutliersThanTheSummaryLists_areAllFound(int subnets) {
    for (int subnet = 3; subnet < subnets; subnet++) {
      grant(subnet, subnet, "2001:db8:" + subnet);
    }
    for (int subnet = 3; subnet < subnets; subnet++) {
      store.putLink(subnet % 2 == 0 ? link(subnet).clearSubnets() : link(subnet).clearPrefixes());
      assertThat(waiting()).isSubsetOf(subnet);
      store.stepAll();
      assertThat(bindingsOn(subnet)).isOne();
    }
  }

  @Test
  void changeAfterEveryStep_starvesNoLink() {
    // These leases stay on link 1, but each new link is inside it and must check them.
    fill(1);
    int stepsPerScan = CLIENTS / 2;
    int jobsMax = 3;
    long lastJob = 0;
    for (int id = 3; id < 200; id++) {
      store.addLink("inner-" + id, "2001:db8:1::%x:0/112".formatted(id));
      assertThat(store.jobs()).hasSizeLessThanOrEqualTo(jobsMax);
      assertThat(waiting()).contains(id);
      assertThat(Collections.min(waiting())).isGreaterThan(id - 2 * jobsMax * stepsPerScan);

      Job next = nextInTurn(store.jobs(), lastJob);
      store.step(next.getId(), next.getCursor());
      lastJob = next.getId();
    }
  }

  /** Chooses a job as the leader does. */
  private static Job nextInTurn(List<Job> jobs, long lastJob) {
    return jobs.stream().filter(job -> job.getId() > lastJob).findFirst().orElse(jobs.get(0));
  }

  @Test
  void smallChange_duringALargeOne_finishesAtOnce() {
    fill(3);
    grant(4, 1, "2001:db8:4");
    store.putLink(link(3));
    List<Job> large = store.jobs();

    store.putLink(link(4));

    assertThat(bindingsOn(4)).isOne();
    assertThat(store.jobs()).isEqualTo(large);
  }

  private void startJob(Consumer<JobCommandApplier> start) {
    store.writeRows(
        (rows, batch) -> {
          ClusterTime time = ClusterTime.ofSecond(ApplyFixture.storeTime(ApplyFixture.NOW));
          JobCommandApplier jobs =
              new JobCommandApplier(
                  rows, rows.topology(), new JobLimits(1, 1_000, 1, 1), EntryLimits.STANDARD, time);
          start.accept(jobs);
          jobs.writeTo(batch);
        });
  }

  // Data of version 0.x may have no outliers.
  private void deleteOutliers() {
    store.writeRows(
        (rows, batch) -> {
          try (RowIterator outliers =
              rows.prefix(ColumnFamily.META, new byte[] {LinkOutliers.KEY_TYPE})) {
            while (outliers.next()) {
              batch.delete(ColumnFamily.META, outliers.key());
            }
          }
        });
  }

  @Test
  void scansOfAMigration_continueBesideAChange_andFindOlderOutliers() {
    fill(1, 3);
    fill(4, 2, "2001:db8:4");
    fill(5, 2, "2001:db8:5");
    store.putLink(link(3));
    startJob(
        jobs -> assertThat(jobs.startFullRehoming(Set.of(1, 2, 3), Set.of()).getDone()).isFalse());
    Job older = store.jobs().get(0);
    deleteOutliers();
    startJob(JobCommandApplier::startRecordingOutliers);

    store.putLink(link(4));
    assertThat(store.jobs()).startsWith(older);
    assertThat(waiting()).containsExactly(1, 2, 3, 4);
    store.stepAll();
    assertThat(List.of(bindingsOn(3), bindingsOn(4))).containsOnly(CLIENTS);

    store.putLink(link(5));
    assertThat(scanned()).containsExactly(2);
    store.stepAll();
    assertThat(bindingsOn(5)).isEqualTo(CLIENTS);
  }

  @Test
  void scanForOutliers_blocksNoExistingLink() {
    fill(1, 2);
    startJob(JobCommandApplier::startRecordingOutliers);
    assertThat(store.jobs()).hasSize(1);
    assertThat(waiting()).isEmpty();

    store.putLink(link(3));

    assertThat(waiting()).containsExactly(3);
  }
}
