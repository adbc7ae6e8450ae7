package bindery.leasequery.admission;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.leasequery.admission.ConnectionRegistry.ReservedFor;
import bindery.leasequery.admission.SlotQueue.Ticket;
import bindery.leasequery.stats.LeasequeryStats;
import io.netty.util.NetUtil;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Checks the order in which slots are granted. The ticket "a12" is entry a, address 1, no. 2. */
final class SlotQueueTest {
  private final LeasequeryStats stats = new LeasequeryStats();
  private final Map<String, Ticket> tickets = new HashMap<>();
  private final List<String> granted = new ArrayList<>();
  private long nowNanos = Long.MAX_VALUE - 2; // System.nanoTime may overflow

  private void request(SlotQueue queue, int addressLimit, String... names) {
    for (String name : names) {
      String address = "127.0." + (int) name.charAt(0) + "." + name.charAt(1);
      Ticket ticket =
          new Ticket(
              NetUtil.createInetAddressFromIpAddressString(address),
              name.substring(0, 1),
              addressLimit,
              unused -> granted.add(name));
      tickets.put(name, ticket);
      if (queue.request(ticket, nowNanos++)) {
        granted.add(name);
      }
    }
  }

  private void release(SlotQueue queue, String name) {
    queue.release(Objects.requireNonNull(tickets.get(name)));
  }

  @Test
  void slots_goRoundRobinToEntriesThenAddresses() {
    SlotQueue queue = new SlotQueue(1, ReservedFor.ANOTHER_ENTRY, stats);
    request(queue, 10, "a11", "a12", "a13", "a14", "a21", "a31", "b11", "b12");
    assertThat(stats.connectionsWaiting.get()).isEqualTo(7);
    for (int i = 0; i < tickets.size(); i++) {
      release(queue, granted.get(i));
    }

    assertThat(granted).containsExactly("a11", "a12", "b11", "a21", "b12", "a31", "a13", "a14");
    assertThat(stats.connectionsWaiting.get()).isZero();
    assertThat(stats.slotsUsed.get()).isZero();
    assertThat(queue.hasWaiters()).isFalse();
  }

  @Test
  void olderQueryThatIsQueuedLater_goesFirst_butOnlyOnce() {
    SlotQueue queue = new SlotQueue(1, ReservedFor.NOBODY, stats);
    request(queue, 10, "a11", "a21", "a31");
    nowNanos -= 100;
    request(queue, 10, "a41", "a42");
    for (int i = 0; i < tickets.size(); i++) {
      release(queue, granted.get(i));
    }

    assertThat(granted).containsExactly("a11", "a41", "a21", "a31", "a42");
  }

  @Test
  void addressAtItsLimit_waitsWithoutBlockingOthers() {
    SlotQueue queue = new SlotQueue(2, ReservedFor.NOBODY, stats);
    request(queue, 1, "a11", "a12", "a21", "a31");
    release(queue, "a21");
    assertThat(granted).containsExactly("a11", "a21", "a31");

    release(queue, "a11");
    assertThat(granted).endsWith("a12");
  }

  @Test
  void lastSlot_isReservedForAnotherAddress() {
    SlotQueue queue = new SlotQueue(3, ReservedFor.ANOTHER_ADDRESS, stats);
    request(queue, 10, "a11", "a12", "a13", "a21");

    assertThat(granted).containsExactly("a11", "a12", "a21");
  }

  @Test
  void lastSlot_isReservedForAnotherEntry() {
    SlotQueue queue = new SlotQueue(3, ReservedFor.ANOTHER_ENTRY, stats);
    request(queue, 10, "a11", "a21", "a31", "b11");

    assertThat(granted).containsExactly("a11", "a21", "b11");
  }

  @Test
  void cancelledRequest_isNeverGranted() {
    SlotQueue queue = new SlotQueue(1, ReservedFor.NOBODY, stats);
    request(queue, 10, "a11", "a21", "a31");
    release(queue, "a21");
    release(queue, "a11");

    assertThat(granted).containsExactly("a11", "a31");
    assertThat(stats.connectionsWaiting.get()).isZero();
  }
}
