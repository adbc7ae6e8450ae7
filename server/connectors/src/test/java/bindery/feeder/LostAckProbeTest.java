package bindery.feeder;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.v1.Exchange;
import bindery.v1.Item;
import bindery.v1.LeaseUpdate;
import bindery.v1.LeaseUpdate.Operation;
import com.google.protobuf.ByteString;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LostAckProbeTest {
  private static LeaseUpdate lease(Operation operation, int number) {
    return LeaseUpdate.newBuilder().setOperation(operation).setIaid(number).build();
  }

  private static Item item(LeaseUpdate... leases) {
    Exchange exchange = Exchange.newBuilder().setCltt(7).addAllLeases(List.of(leases)).build();
    return Item.newBuilder().setExchange(exchange).build();
  }

  @Test
  void probe_putAndEnd_isThePutAsACopy() {
    LeaseUpdate put = lease(Operation.PUT, 1);

    assertThat(LostAckProbe.of(item(put, lease(Operation.END, 2))))
        .hasValueSatisfying(
            probe -> {
              assertThat(probe.getExchange().getLeasesList()).containsExactly(put);
              assertThat(probe.getExchange().getCopy()).isTrue();
              assertThat(probe.getExchange().getCltt()).isEqualTo(7);
            });
  }

  @Test
  void probe_seenItem_isUnchanged() {
    Item seen = item(lease(Operation.SEEN, 1));

    assertThat(LostAckProbe.of(seen)).contains(seen);
  }

  @Test
  void probe_withoutPutOrSeen_isEmpty() {
    assertThat(LostAckProbe.of(item(lease(Operation.END, 1)))).isEmpty();
    assertThat(LostAckProbe.of(item())).isEmpty();
    assertThat(LostAckProbe.of(Item.getDefaultInstance())).isEmpty();
  }

  @Test
  void probe_itemAtSizeLimit_isEmpty() {
    Item bare = item(lease(Operation.PUT, 1));
    int remaining = FeedStream.ITEM_BYTES_MAX - bare.getSerializedSize() - 7; // tags and lengths
    Item full =
        Item.newBuilder()
            .setExchange(
                bare.getExchange().toBuilder().setClient(ByteString.copyFrom(new byte[remaining])))
            .build();

    assertThat(full.getSerializedSize())
        .isBetween(FeedStream.ITEM_BYTES_MAX - 1, FeedStream.ITEM_BYTES_MAX);
    assertThat(LostAckProbe.of(full)).isEmpty();
  }
}
