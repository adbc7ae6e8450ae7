package bindery.deploy.judge;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.client.DhcpLease;
import bindery.deploy.testbed.load.LeaseEvent;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that the judge excuses no missing lease that a client may still use. */
final class ReplacedLeasesTest {
  private static final String CLIENT = "0a";
  private static final long CLTT = 100;
  private static final DhcpLease OLD = prefix(1, "3fff:0:1::");
  private static final DhcpLease NEW = prefix(1, "3fff:0:2::");

  @Test
  void releasedLease_withASuccessor_isReplaced() {
    assertThat(isReplaced(grant(OLD, CLTT), release(101), grant(NEW, 102))).isTrue();
  }

  @Test
  void leaseThatTheClientKeepsOrReceivesAgain_isNotReplaced() {
    assertThat(isReplaced(grant(OLD, CLTT), grant(NEW, 102))).isFalse();
    assertThat(isReplaced(release(CLTT), grant(OLD, CLTT), grant(NEW, 102))).isFalse();
  }

  @Test
  void releaseOfAnEarlierGrantOrByAnotherClient_replacesNothing() {
    LeaseEvent byOtherClient = new LeaseEvent(LeaseEvent.Type.RELEASE, "0b", OLD, 101);

    assertThat(isReplaced(release(99), grant(NEW, 102))).isFalse();
    assertThat(isReplaced(byOtherClient, grant(NEW, 102))).isFalse();
  }

  @Test
  void releasedLease_withoutANewerLeaseOfItsIa_isNotReplaced() {
    assertThat(isReplaced(grant(OLD, 101), release(101))).isFalse();
    assertThat(isReplaced(grant(NEW, CLTT), release(101))).isFalse();
    assertThat(isReplaced(release(101), grant(prefix(2, "3fff:0:3::"), 102))).isFalse();
  }

  private static boolean isReplaced(LeaseEvent... events) {
    return new ReplacedLeases(List.of(events)).contains(CLIENT, OLD.key(), CLTT);
  }

  private static LeaseEvent grant(DhcpLease lease, long epochSecond) {
    return new LeaseEvent(LeaseEvent.Type.GRANT, CLIENT, lease, epochSecond);
  }

  private static LeaseEvent release(long epochSecond) {
    return new LeaseEvent(LeaseEvent.Type.RELEASE, CLIENT, OLD, epochSecond);
  }

  private static DhcpLease prefix(int iaid, String address) {
    return DhcpLease.prefixHint(DhcpLease.Ia.prefix(iaid), address, 56, 3_600, 3_600);
  }
}
