package bindery.deploy.outage;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.outage.BadDayCustomers.Grant;
import bindery.deploy.testbed.client.DhcpLease;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests how the faults of a routing table are classified and counted. */
final class RouteFaultCounterTest {
  @Test
  void add_withTheSameTableTwice_countsEachFaultOnce() {
    Grant right = grant(1, "3fff:1:1::/56");
    Grant absent = grant(2, "3fff:1:2::/56");
    Grant taken = grant(3, "3fff:1:3::/56");
    Grant outer = grant(4, "3fff:1:4::/56");
    Grant inner = grant(5, "3fff:1:4:10::/60");
    Map<String, String> routes =
        Map.of(
            right.prefix(), right.route(),
            taken.prefix(), right.route(),
            outer.prefix(), outer.route(),
            inner.prefix(), inner.route());
    var expected = new RouteExpectation(List.of(right, absent, taken, outer), List.of(inner));
    var counter = new RouteFaultCounter(fault -> false);

    counter.add("first", expected.routeFaults(routes));
    counter.add("second", expected.routeFaults(routes));

    assertThat(counter.toString()).startsWith("1 missing, 2 wrong, 1 surplus,");
  }

  @Test
  void hasFaults_whenAFaultOutlastsItsAcceptance_isTrue() {
    List<RouteFault> found =
        List.of(RouteFault.of(RouteFault.Kind.SURPLUS, grant(1, "3fff:1:1::/56")));
    Set<RouteFault> accepted = new HashSet<>(found);
    var counter = new RouteFaultCounter(accepted::contains);

    counter.add("before the removal", found);
    assertThat(counter.hasFaults()).isFalse();
    assertThat(counter.toString()).endsWith("accepted: 0 missing, 0 wrong, 1 surplus");

    accepted.clear();
    counter.add("after the removal", found);
    assertThat(counter.hasFaults()).isTrue();
  }

  private static Grant grant(int customer, String prefix) {
    return new Grant(customer, DhcpLease.keyOf(prefix), 0, 0, 0, "::1");
  }
}
