package bindery.store.row;

import static bindery.store.apply.ApplyFixture.NOW;
import static bindery.store.apply.ApplyFixture.storeTime;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.log.v1.Conflict;
import bindery.log.v1.Item;
import bindery.log.v1.Lease;
import bindery.model.Bytes;
import bindery.model.LeaseKey;
import bindery.store.StoreSamples;
import bindery.store.StoreView;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.ExchangeBuilder;
import bindery.store.history.LeaseTimeline.Period;
import bindery.store.model.RejectedItemException;
import com.google.protobuf.Descriptors.FieldDescriptor;
import java.lang.reflect.RecordComponent;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Sets each field of the description in turn, and follows it through the store. It finds the fields
 * by reflection, so a new one fails until it has an entry in {@link #FIELDS} and is handled
 * everywhere.
 */
final class LeaseDescriptionTest {
  private static final LeaseKey KEY = StoreSamples.prefix("3fff:0:100::/56");

  /**
   * Says how the store must treat one field.
   *
   * @param largest the value with the longest encoding
   */
  private record Expected(
      Object largest, boolean allowsCorrection, boolean endsPeriod, boolean isInHistory) {}

  private static final Map<String, Expected> FIELDS =
      Map.of(
          "poolId",
          new Expected(
              -1L,
              /* allowsCorrection= */ false,
              /* endsPeriod= */ false,
              /* isInHistory= */ false),
          "hostname",
          new Expected(
              "\uffff".repeat(85),
              /* allowsCorrection= */ true,
              /* endsPeriod= */ true,
              /* isInHistory= */ true));

  static Stream<String> fields() {
    return Arrays.stream(LeaseDescription.class.getRecordComponents())
        .map(RecordComponent::getName);
  }

  @ParameterizedTest
  @MethodSource("fields")
  void decode_keepsTheField(String field) throws Exception {
    LeaseDescription decoded = LeaseDescription.decode(leaseWith(field), KEY);

    assertThat(decoded).usingRecursiveComparison().isEqualTo(descriptionWith(field));
    assertThat(decoded).isEqualTo(descriptionWith(field)).isNotEqualTo(LeaseDescription.EMPTY);
  }

  @ParameterizedTest
  @MethodSource("fields")
  void readAndSkip_consumeWhatWasWritten(String field) throws Exception {
    byte[] row = written(descriptionWith(field));
    RowDecoder reading = new RowDecoder("description", row);
    RowDecoder skipping = new RowDecoder("description", row);

    assertThat(LeaseDescription.read(reading)).isEqualTo(descriptionWith(field));
    LeaseDescription.skip(skipping);
    assertThat(reading.remaining()).isZero();
    assertThat(skipping.remaining()).isZero();
  }

  @ParameterizedTest
  @MethodSource("fields")
  void writeForHash_includesTheField(String field) throws Exception {
    assertThat(hashed(descriptionWith(field))).isNotEqualTo(hashed(LeaseDescription.EMPTY));
  }

  @ParameterizedTest
  @MethodSource("fields")
  void maxEncodedSize_coversTheField(String field) throws Exception {
    LeaseDescription description = descriptionWith(field);
    int added = written(description).length - written(LeaseDescription.EMPTY).length;
    // The bound's fixed part has room for a number or a length; see BindingCodecTest.
    int longestVarint = 10;

    assertThat(sizeBound(description) - sizeBound(LeaseDescription.EMPTY))
        .isGreaterThan((long) added - longestVarint);
  }

  @ParameterizedTest
  @MethodSource("fields")
  void correction_ofOnlyThisField_isAppliedIfAllowed(String field, @TempDir Path directory)
      throws Exception {
    try (ApplyFixture cluster = new ApplyFixture(directory)) {
      ApplyFixture.Feed kea = cluster.feed("kea", "one");
      send(cluster, kea, 10, put(10).item());
      Item.Builder correction = merged(put(10).copy(), leaseWith(field)).toBuilder();
      correction.getExchangeBuilder().setReportConflicts(true);

      for (Conflict conflict : kea.send(correction.build()).getConflictsList()) {
        correction
            .getExchangeBuilder()
            .getLeasesBuilder(0)
            .setExpectedVersion(conflict.getVersion());
        send(cluster, kea, 20, correction.build());
      }

      assertThat(stored(cluster))
          .isEqualTo(
              expected(field).allowsCorrection() ? descriptionWith(field) : LeaseDescription.EMPTY);
    }
  }

  @ParameterizedTest
  @MethodSource("fields")
  void renewal_thatChangesOnlyThisField_storesItAndMayEndThePeriod(
      String field, @TempDir Path directory) throws Exception {
    try (ApplyFixture cluster = new ApplyFixture(directory)) {
      ApplyFixture.Feed kea = cluster.feed("kea", "one");
      send(cluster, kea, 10, put(10).item());
      send(cluster, kea, 20, merged(put(20), leaseWith(field)));

      assertThat(stored(cluster)).isEqualTo(descriptionWith(field));
      assertThat(periods(cluster)).hasSize(expected(field).endsPeriod() ? 2 : 1);
    }
  }

  @ParameterizedTest
  @MethodSource("fields")
  void period_hasTheSameFieldsBeforeAndAfterItsEnd(String field, @TempDir Path directory)
      throws Exception {
    LeaseDescription recorded =
        expected(field).isInHistory() ? descriptionWith(field) : LeaseDescription.EMPTY;
    try (ApplyFixture cluster = new ApplyFixture(directory)) {
      ApplyFixture.Feed kea = cluster.feed("kea", "one");
      send(cluster, kea, 10, merged(put(10), leaseWith(field)));
      assertThat(periods(cluster)).containsExactly(recorded);

      send(cluster, kea, 20, ExchangeBuilder.of(StoreSamples.CLIENT, NOW + 20).end(KEY).item());
      assertThat(cluster.bindingOf(KEY)).isEmpty();
      assertThat(periods(cluster)).containsExactly(recorded);
    }
  }

  @Test
  void noFieldSet_sharesOneInstance() throws Exception {
    RowDecoder row = new RowDecoder("description", written(LeaseDescription.EMPTY));

    assertThat(LeaseDescription.read(row)).isSameAs(LeaseDescription.EMPTY);
    assertThat(LeaseDescription.decode(Lease.getDefaultInstance(), KEY))
        .isSameAs(LeaseDescription.EMPTY);
  }

  @Test
  void workedExample_hasTheReleasedBytes() {
    LeaseDescription example = new LeaseDescription(3, "cpe");

    assertThat(Bytes.wrap(written(example)).hex()).isEqualTo("0303637065");
    assertThat(Bytes.wrap(hashed(example)).hex()).isEqualTo("000000000000000303637065");
  }

  @Test
  void decode_hostnameOf256Bytes_isRejected() {
    Lease lease = Lease.newBuilder().setHostname("\u00e9".repeat(128)).build();

    assertThatThrownBy(() -> LeaseDescription.decode(lease, KEY))
        .isInstanceOf(RejectedItemException.class)
        .hasMessage("the hostname of " + KEY + " is too long (expected at most 255 bytes)");
  }

  private static Expected expected(String field) {
    return Objects.requireNonNull(FIELDS.get(field), "add " + field + " to FIELDS");
  }

  /** Returns a description in which only this field is set. */
  private static LeaseDescription descriptionWith(String field)
      throws ReflectiveOperationException {
    RecordComponent[] fields = LeaseDescription.class.getRecordComponents();
    Class<?>[] types = new Class<?>[fields.length];
    Object[] values = new Object[fields.length];
    for (int i = 0; i < fields.length; i++) {
      types[i] = fields[i].getType();
      values[i] =
          fields[i].getName().equals(field)
              ? expected(field).largest()
              : fields[i].getAccessor().invoke(LeaseDescription.EMPTY);
    }
    return LeaseDescription.class.getDeclaredConstructor(types).newInstance(values);
  }

  /** Returns a lease of the log in which only the field of the same name is set. */
  private static Lease leaseWith(String field) {
    FieldDescriptor inLog =
        Lease.getDescriptor().getFields().stream()
            .filter(each -> each.getJsonName().equals(field))
            .findFirst()
            .orElseThrow(() -> new AssertionError("add " + field + " to Lease in log.proto"));
    return Lease.newBuilder().setField(inLog, expected(field).largest()).build();
  }

  private static byte[] written(LeaseDescription description) {
    RowEncoder out = new RowEncoder(512);
    description.write(out);
    return out.toArray();
  }

  private static byte[] hashed(LeaseDescription description) {
    RowEncoder out = new RowEncoder(512);
    description.writeForHash(out);
    return out.toArray();
  }

  private static long sizeBound(LeaseDescription description) {
    return LeaseRecord.maxEncodedSize(Bytes.EMPTY, description, "", 1);
  }

  private static ExchangeBuilder put(long time) {
    return ExchangeBuilder.of(StoreSamples.CLIENT, NOW + time).put(KEY, 900, 900);
  }

  private static Item merged(ExchangeBuilder exchange, Lease fields) {
    Item.Builder item = exchange.item().toBuilder();
    item.getExchangeBuilder().getLeasesBuilder(0).mergeFrom(fields);
    return item.build();
  }

  private static void send(ApplyFixture cluster, ApplyFixture.Feed feed, long time, Item item) {
    cluster.setNow(NOW + time);
    assertThat(feed.send(item).getMessage()).isEmpty();
  }

  private static LeaseDescription stored(ApplyFixture cluster) {
    return Objects.requireNonNull(cluster.bindingOf(KEY).orElseThrow().leases().get(KEY))
        .description();
  }

  private static List<LeaseDescription> periods(ApplyFixture cluster) {
    try (StoreView view = cluster.view()) {
      return view.timeline(KEY.prefix(), storeTime(NOW), storeTime(NOW + 20)).periods().stream()
          .map(Period::description)
          .toList();
    }
  }
}
