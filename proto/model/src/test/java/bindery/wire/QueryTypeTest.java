package bindery.wire;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.RemoteId;
import bindery.wire.QueryType.Assigned;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the mapping between query type codes, keys and names. */
final class QueryTypeTest {
  private static final Duid DUID = Duid.parse("000300010a0b0c0d0e0f");
  private static final Ipv6Address ADDRESS = Ipv6Address.parse("2001:db8::1");
  private static final List<QueryKey> KEYS =
      List.of(
          new QueryKey.ByAddress(ADDRESS),
          new QueryKey.ByClientId(DUID),
          new QueryKey.ByRelayId(DUID),
          new QueryKey.ByLink(),
          new QueryKey.ByRemoteId(new RemoteId(DUID.octets())));

  @Test
  void assigned_eachType_isFoundByItsCodeAndHasAKey() {
    for (Assigned type : Assigned.values()) {
      assertThat(type.type().assigned()).contains(type);
      assertThat(type.type().code()).isBetween(1, Assigned.CODE_MAX);
    }
    assertThat(KEYS).extracting(QueryKey::assigned).containsExactly(Assigned.values());
  }

  @Test
  void assigned_unknownCode_isEmptyAndKeepsItsNumber() {
    QueryType unknown = new QueryType(Assigned.CODE_MAX + 1);
    assertThat(unknown.assigned()).isEmpty();
    assertThat(unknown.isBulk()).isFalse();
    assertThat(unknown).hasToString("QUERY(" + (Assigned.CODE_MAX + 1) + ")");
  }

  @Test
  void words_eachType_describesTheKey() {
    LeaseQuery link = LeaseQuery.byLink(1, DUID, ADDRESS);
    assertThat(link.words()).isEqualTo("link 2001:db8::1");
    assertThat(LeaseQuery.of(1, DUID, new QueryKey.ByAddress(ADDRESS)).words())
        .isEqualTo("address 2001:db8::1");
    for (QueryKey key : KEYS) {
      if (!(key instanceof QueryKey.ByLink)) {
        assertThat(LeaseQuery.of(1, DUID, key).words()).isEqualTo(key.word() + " " + key.text());
      }
    }
  }
}
