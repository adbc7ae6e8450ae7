package bindery.store.apply;

import static bindery.store.apply.ApplyFixture.NOW;
import static bindery.store.apply.TwoHosts.GRANTED;
import static bindery.store.apply.TwoHosts.lease;
import static bindery.store.apply.TwoHosts.put;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Lease.EndReason;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the rules for hosts, sweeps and clocks that level 12 changes, at both levels. */
final class LevelDifferencesTest {
  private final Path directory;

  LevelDifferencesTest(@TempDir Path directory) {
    this.directory = directory;
  }

  private TwoHosts atLevel(int level) {
    return new TwoHosts(ApplyFixture.atLevel(directory, level));
  }

  /** Adds a link, and grants leases on it to the clients from {@code first} on. */
  private static int addLink(TwoHosts hosts, int first, int renewing, int infinite) {
    int link = hosts.store.addLink("link-" + first, "2001:db8:%d::/64".formatted(first));
    hosts.store.stepAll();
    for (int i = 0; i < renewing + infinite; i++) {
      int lifetime = i < infinite ? -1 : 1_000;
      hosts.owner.send(
          TwoHosts.at(first + i, NOW)
              .put(lease(first + i), lifetime, lifetime)
              .linkAddress("2001:db8:%d::1".formatted(first)));
    }
    return link;
  }

  private static List<Integer> linksOfFormerOwner(TwoHosts hosts) {
    return hosts.source().getFeeders(1).getGuest().getUnservedLinksList();
  }

  @ParameterizedTest(name = "level {0}, {1} clients that renew, {2} infinite leases")
  @CsvSource({"11,2,0,true", "12,2,0,false", "12,3,0,true", "12,2,20,false", "12,3,20,true"})
  void takeover_storesASmallLinkOnlyAtLevel11(
      int level, int renewing, int infinite, boolean isStored) {
    try (TwoHosts hosts = atLevel(level)) {
      int link = addLink(hosts, 10, renewing, infinite);

      hosts.takeOver();

      assertThat(linksOfFormerOwner(hosts).contains(link)).isEqualTo(isStored);
    }
  }

  @Test
  void takeover_amongManySmallLinks_storesEachLargeOne() {
    try (TwoHosts hosts = atLevel(12)) {
      IntStream.range(10, 212).forEach(client -> addLink(hosts, client, 1, 0));
      int last = addLink(hosts, 220, 3, 0);

      hosts.takeOver();

      assertThat(linksOfFormerOwner(hosts)).containsExactly(0, last);
    }
  }

  @ParameterizedTest
  @CsvSource({"11,true", "12,false"})
  void lateReleaseOfAnotherSource_disputesTheNextGrantOnlyAtLevel11(int level, boolean isDisputed) {
    try (TwoHosts hosts = atLevel(level)) {
      hosts.owner.send(put(0, NOW + 5));

      hosts.otherSource().send(TwoHosts.at(0, GRANTED).end(lease(0), EndReason.RELEASED));

      assertThat(
              hosts.store.bindingOf(lease(0)).orElseThrow().indexedLease(lease(0)).isEndDisputed())
          .isEqualTo(isDisputed);
    }
  }
}
