package bindery.store.row;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.model.Bytes;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import bindery.store.model.LinkHint;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that members would notice a difference in any field of a lease, also in a new one. */
final class LeaseHashTest {
  private static final LeaseRecord LEASE =
      new LeaseRecord(
          LeaseKey.ofPrefix(Ipv6Prefix.parse("3fff:0:100::/56")),
          1,
          100,
          200,
          300,
          110,
          new LinkHint("a", 1, 2, Ipv6Address.parse("2001:db8::1")),
          3,
          4,
          List.of(new LeaseSource(1, 2)),
          Bytes.parseHex("01"),
          new LeaseDescription(5, "host"),
          90,
          false,
          false,
          false);

  @Test
  void writeForHash_anyFieldChanged_writesOtherBytes() throws Exception {
    List<Object> variants = variants(LEASE);

    assertThat(variants).hasSizeGreaterThan(LeaseRecord.class.getRecordComponents().length);
    for (Object variant : variants) {
      assertThat(hashed((LeaseRecord) variant)).as("%s", variant).isNotEqualTo(hashed(LEASE));
    }
  }

  @Test
  void hasSameContent_ignoresOnlyHoldersSequenceAndSince() throws Exception {
    for (Object variant : variants(LEASE)) {
      LeaseRecord changed = (LeaseRecord) variant;
      boolean isIgnored =
          !changed.sources().equals(LEASE.sources())
              || changed.sequence() != LEASE.sequence()
              || changed.since() != LEASE.since();

      assertThat(LEASE.hasSameContent(changed)).as("%s", changed).isEqualTo(isIgnored);
    }
  }

  private static byte[] hashed(LeaseRecord lease) {
    RowEncoder out = new RowEncoder(256);
    lease.writeForHash(out);
    return out.toArray();
  }

  /** Returns copies of a value, each of which differs in one field. */
  private static List<Object> variants(Object value) throws ReflectiveOperationException {
    if (value instanceof Integer number) {
      return List.of(number + 1);
    } else if (value instanceof Long number) {
      return List.of(number + 1);
    } else if (value instanceof Boolean flag) {
      return List.of(!flag);
    } else if (value instanceof String text) {
      return List.of(text + "x");
    } else if (value instanceof Bytes) {
      return List.of(Bytes.parseHex("02"));
    } else if (value instanceof Ipv6Address) {
      return List.of(Ipv6Address.parse("2001:db8::2"));
    } else if (value instanceof LeaseKey) {
      return List.of(
          LeaseKey.ofPrefix(Ipv6Prefix.parse("3fff:0:100::/60")),
          LeaseKey.ofPrefix(Ipv6Prefix.parse("3fff:0:200::/56")));
    } else if (value instanceof List<?> list) {
      return variants(list.get(0)).stream().<Object>map(List::of).toList();
    }
    assertThat(value).as("add a case for this type").isInstanceOf(Record.class);
    RecordComponent[] fields = value.getClass().getRecordComponents();
    Class<?>[] types = Arrays.stream(fields).map(RecordComponent::getType).toArray(Class<?>[]::new);
    Object[] values = new Object[fields.length];
    for (int i = 0; i < fields.length; i++) {
      values[i] = fields[i].getAccessor().invoke(value);
    }
    List<Object> variants = new ArrayList<>();
    for (int i = 0; i < fields.length; i++) {
      for (Object changed : variants(values[i])) {
        Object[] arguments = values.clone();
        arguments[i] = changed;
        variants.add(value.getClass().getDeclaredConstructor(types).newInstance(arguments));
      }
    }
    return variants;
  }
}
