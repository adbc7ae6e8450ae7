package bindery.deploy.outage;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.client.DhcpLease;
import bindery.simulator.world.Fault;
import bindery.simulator.world.Grant;
import bindery.simulator.world.Judge;
import bindery.simulator.world.Sighting;
import java.util.HashSet;
import java.util.List;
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
    Judge judge =
        new Judge(
            List.of(
                route(right, right),
                route(taken, right),
                route(outer, outer),
                route(inner, inner)));
    List<Grant> required = List.of(right, absent, taken, outer);
    var counter = new RouteFaultCounter(fault -> false);

    counter.add("first", judge.judgeRoutes(required, required));
    counter.add("second", judge.judgeRoutes(required, required));

    assertThat(counter.toString()).startsWith("1 missing, 2 wrong, 1 surplus,");
  }

  @Test
  void hasFaults_whenAFaultOutlastsItsAcceptance_isTrue() {
    List<Fault> found = List.of(new Fault(Fault.Kind.SURPLUS, "3fff:1:1::/56", ""));
    Set<Fault> accepted = new HashSet<>(found);
    var counter = new RouteFaultCounter(accepted::contains);

    counter.add("before the removal", found);
    assertThat(counter.hasFaults()).isFalse();
    assertThat(counter.toString()).endsWith("accepted: 0 missing, 0 wrong, 1 surplus");

    accepted.clear();
    counter.add("after the removal", found);
    assertThat(counter.hasFaults()).isTrue();
  }

  private static Grant grant(int customer, String prefix) {
    // Each customer's next hop has its name.
    return new Grant(
        DhcpLease.keyOf(prefix), "client " + customer, "client " + customer, true, 0, 0);
  }

  private static Sighting route(Grant prefix, Grant holder) {
    return new Sighting(prefix.lease(), null, holder.client());
  }
}
