package bindery.store.apply.lease;

import static bindery.store.apply.ApplyFixture.NOW;
import static bindery.store.apply.ApplyFixture.storeTime;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Exchange;
import bindery.log.v1.Lease;
import bindery.model.LeaseKey;
import bindery.store.StoreSamples;
import bindery.store.StoreView;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.ExchangeBuilder;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * States for each stored field of an exchange whether {@code LeaseArbiter.differs} and {@code
 * LeasePeriodTracker.changesDetails} compare it. A new field fails until it has its entry.
 */
final class ChangedFieldTest {
  private static final LeaseKey KEY = StoreSamples.address("2001:db8:1::7");

  enum Effect {
    NONE,
    ALLOWS_CORRECTION,
    ENDS_PERIOD,
    BOTH
  }

  record Change(String field, Object value, Effect effect) {}

  private static final List<Change> CHANGES =
      List.of(
          new Change("Exchange.relay_data", put(0, "port2").getRelayData(), Effect.BOTH),
          new Change("Exchange.relay_ids", List.of(bytes("relay")), Effect.BOTH),
          new Change("Exchange.remote_ids", List.of(bytes("remote")), Effect.BOTH),
          new Change("Exchange.options", ExchangeBuilder.option("x"), Effect.NONE),
          new Change("Exchange.hardware_address", bytes("\0\1mac-01"), Effect.ENDS_PERIOD),
          new Change("Lease.iaid", 2, Effect.ALLOWS_CORRECTION),
          new Change("Lease.preferred", 800, Effect.ALLOWS_CORRECTION),
          new Change("Lease.valid", 1_000, Effect.ALLOWS_CORRECTION),
          new Change("Lease.options", ExchangeBuilder.option("x"), Effect.NONE),
          new Change("Lease.pool_id", 1L, Effect.NONE),
          new Change("Lease.hostname", "cpe", Effect.BOTH),
          new Change("Lease.registered", true, Effect.NONE));

  // These say which lease, client, link or time is meant, or how to apply the update.
  private static final String OTHER_FIELDS =
      """
      Exchange.client Exchange.cltt Exchange.link Exchange.subnet_id Exchange.link_address
      Exchange.relayed Exchange.leases Exchange.copy Exchange.space Exchange.relays_unknown
      Exchange.one_lease_per_address Exchange.current Exchange.report_conflicts
      Lease.operation Lease.kind Lease.address Lease.prefix_length Lease.granted
      Lease.end_reason Lease.ended_at Lease.end_reason_assumed Lease.expected_version
      """;

  @Test
  void everyField_hasAnEntry() {
    List<String> listed = new ArrayList<>(List.of(OTHER_FIELDS.strip().split("\\s+", -1)));
    CHANGES.forEach(change -> listed.add(change.field()));

    assertThat(
            Stream.of(Exchange.getDescriptor(), Lease.getDescriptor())
                .flatMap(message -> message.getFields().stream())
                .map(ChangedFieldTest::name))
        .containsExactlyInAnyOrderElementsOf(listed);
  }

  @ParameterizedTest
  @FieldSource("CHANGES")
  void change_ofOnlyThisField_hasItsEffect(Change change, @TempDir Path directory) {
    try (ApplyFixture cluster = new ApplyFixture(directory)) {
      ApplyFixture.Feed kea = cluster.feed("kea", "one");
      cluster.setNow(NOW + 10);
      assertThat(kea.send(ApplyFixture.item(put(10, "port1"))).getMessage()).isEmpty();

      Exchange.Builder copy = changed(10, change).setCopy(true).setReportConflicts(true);
      boolean allowsCorrection = kea.send(ApplyFixture.item(copy)).getConflictsCount() > 0;
      cluster.setNow(NOW + 20);
      assertThat(kea.send(ApplyFixture.item(changed(20, change))).getMessage()).isEmpty();

      assertThat(effect(allowsCorrection, periods(cluster) > 1)).isEqualTo(change.effect());
    }
  }

  private static Effect effect(boolean allowsCorrection, boolean endsPeriod) {
    if (allowsCorrection) {
      return endsPeriod ? Effect.BOTH : Effect.ALLOWS_CORRECTION;
    }
    return endsPeriod ? Effect.ENDS_PERIOD : Effect.NONE;
  }

  private static int periods(ApplyFixture cluster) {
    try (StoreView view = cluster.view()) {
      return view.timeline(KEY.prefix(), storeTime(NOW), storeTime(NOW + 20)).periods().size();
    }
  }

  private static Exchange.Builder put(long time, String port) {
    return ExchangeBuilder.of(StoreSamples.CLIENT, NOW + time)
        .put(KEY, 900, 900)
        .line(port, "fe80::a")
        .build()
        .toBuilder();
  }

  private static Exchange.Builder changed(long time, Change change) {
    Exchange.Builder exchange = put(time, "port1");
    for (Message.Builder message :
        List.<Message.Builder>of(exchange, exchange.getLeasesBuilder(0))) {
      for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
        if (name(field).equals(change.field())) {
          message.setField(field, change.value());
        }
      }
    }
    return exchange;
  }

  private static String name(FieldDescriptor field) {
    return field.getContainingType().getName() + "." + field.getName();
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }
}
