package bindery.routes.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Compares the compact route map with an ordinary map. */
final class CompactRouteMapTest {
  private static final int FLAG = 0x80;

  private static Ipv6Prefix prefix(int number, int length) {
    return new Ipv6Prefix(
        new Ipv6Address(0x3fff_0000_0000_0000L | (long) number << 8, 0).masked(length), length);
  }

  private static Route route(Ipv6Prefix prefix, int hop) {
    return new Route(prefix, new Ipv6Address(0xfe80L << 48, hop), "eth" + hop % 7, 1 + hop % 3);
  }

  private static Map<Ipv6Prefix, Route> content(CompactRouteMap table) {
    Map<Ipv6Prefix, Route> content = new HashMap<>();
    for (int row = table.next(-1); row >= 0; row = table.next(row)) {
      assertThat(content.put(table.prefix(row), table.route(row))).isNull();
      assertThat(table.find(table.prefix(row))).isEqualTo(row);
      assertThat(table.expiry(row)).isEqualTo((int) table.route(row).nextHop().low());
      assertThat(table.hasFlag(row, FLAG)).isEqualTo(table.expiry(row) % 2 == 1);
    }
    return content;
  }

  @Test
  void randomOperations_matchHashMap() {
    Random random = new Random(20_261_221);
    CompactRouteMap table = new CompactRouteMap();
    Map<Ipv6Prefix, Route> model = new HashMap<>();
    for (int step = 0; step < 60_000; step++) {
      Ipv6Prefix prefix = prefix(random.nextInt(3_000), 56 + random.nextInt(3));
      int row = table.find(prefix);
      assertThat(row >= 0).isEqualTo(model.containsKey(prefix));
      if (random.nextInt(100) < (step < 30_000 ? 30 : 60) && row >= 0) {
        table.remove(row);
        model.remove(prefix);
      } else {
        Route route = route(prefix, random.nextInt(10_000));
        int targetRow = row >= 0 ? row : table.add(prefix);
        table.setTarget(targetRow, route);
        table.setExpiry(targetRow, (int) route.nextHop().low());
        table.clearFlags(targetRow, FLAG);
        table.setFlags(targetRow, table.expiry(targetRow) % 2 == 1 ? FLAG : 0);
        assertThat(table.hasSameTarget(targetRow, route)).isTrue();
        model.put(prefix, route);
      }
      assertThat(table.size()).isEqualTo(model.size());
    }
    assertThat(content(table)).isNotEmpty().isEqualTo(model);
  }

  @Test
  void prefixes_differingOnlyInLength_getSeparateRows() {
    CompactRouteMap table = new CompactRouteMap();
    for (int length = 1; length <= 128; length++) {
      table.add(new Ipv6Prefix(Ipv6Address.UNSPECIFIED, length));
    }
    assertThat(table.size()).isEqualTo(128);
    assertThat(table.find(new Ipv6Prefix(Ipv6Address.UNSPECIFIED, 0))).isNegative();
  }

  @Test
  void clearFlagsInAllRows_keepsOtherFlags() {
    CompactRouteMap table = new CompactRouteMap();
    int one = table.add(prefix(1, 56));
    int other = table.add(prefix(2, 56));
    table.setFlags(one, 1 | 2);
    table.setFlags(other, 1);

    table.clearFlagsInAllRows(1);

    assertThat(table.hasFlag(one, 1) || table.hasFlag(other, 1)).isFalse();
    assertThat(table.hasFlag(one, 2)).isTrue();
  }

  @Test
  void interfaces_areNotLimited_andAreFreedWithTheirLastRoute() {
    int sessions = 70_000;
    CompactRouteMap table = new CompactRouteMap();
    Ipv6Address hop = Ipv6Address.parse("fe80::1");
    for (int i = 0; i < sessions; i++) {
      table.setTarget(table.add(prefix(i, 56)), new Route(prefix(i, 56), hop, "ppp" + i, 1));
    }
    assertThat(table.egressCount()).isEqualTo(sessions);

    for (int i = 0; i < sessions; i++) {
      int row = table.find(prefix(i, 56));
      assertThat(table.device(row)).isEqualTo("ppp" + i);
      table.setTarget(row, new Route(prefix(i, 56), hop, "eth0", 1));
    }
    assertThat(table.egressCount()).isOne();

    for (int row = table.next(-1); row >= 0; row = table.next(row)) {
      assertThat(table.device(row)).isEqualTo("eth0");
      table.remove(row);
    }
    assertThat(table.egressCount()).isZero();
  }
}
