package bindery.kea.csv;

import static bindery.kea.csv.KeaCsvRows.cell;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.GeneratedCases;
import bindery.feed.item.ItemMapper;
import bindery.feeder.FeedEntry;
import bindery.log.v1.BeginSync;
import bindery.log.v1.Item;
import bindery.log.v1.ItemResult;
import bindery.model.LeaseKey;
import bindery.store.StoreSamples;
import bindery.store.StoreView;
import bindery.store.apply.ApplyFixture;
import bindery.store.row.BindingRecord;
import bindery.store.row.LeaseRecord;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that joining the rows of one exchange changes no lease, no history and no count.
 *
 * <p>Two details can differ, and joined rows then give the result of {@code kea-ha}: how the leases
 * of a client that had several lines are grouped into bindings, each with its own CLT, and whether
 * a period gets a MAC address that first appears in the exchange that ends it.
 */
final class JoinedRowsTest {
  private static final int STEPS = 40;
  private static final List<LeaseKey> LEASES =
      List.of(
          StoreSamples.address("2001:db8:100::a"),
          StoreSamples.address("2001:db8:100::b"),
          StoreSamples.prefix("3fff:a::/56"),
          StoreSamples.prefix("3fff:b::/56"),
          StoreSamples.prefix("3fff:b::/60"));

  /** Feeds lease files to its own store. */
  private static final class Target implements AutoCloseable {
    final ApplyFixture store;
    final ApplyFixture.Feed feed;
    final Path file;
    final String rowSeparator;
    int updates;
    int staleRows;

    Target(Path directory, String rowSeparator) {
      store = new ApplyFixture(directory);
      assertThat(store.addLink("one", "2001:db8:100::/64")).isEqualTo(1);
      feed = store.feed("kea", "a");
      file = directory.resolveSibling("leases.csv");
      this.rowSeparator = rowSeparator;
    }

    void send(List<String> rows) throws Exception {
      for (FeedEntry entry :
          KeaCsvRows.read(KeaCsvRows.write(file, String.join(rowSeparator, rows)))) {
        var exchange = ((FeedEntry.Update) entry).exchange();
        var mapped = ItemMapper.map(bindery.v1.Item.newBuilder().setExchange(exchange).build());
        ItemResult result = feed.send(mapped.item());
        assertThat(mapped.message() + result.getMessage()).isEmpty();
        staleRows += result.getStaleLeasesCount();
        updates++;
      }
    }

    void resync(List<String> rows) throws Exception {
      feed.send(
          Item.newBuilder().setBeginSync(BeginSync.newBuilder().setReplaysJournal(true)).build());
      send(rows);
      feed.send(ApplyFixture.END_SYNC);
      var unused = store.stepAll();
    }

    // As text, which omits the internal number that tells the bindings of one client apart.
    String describe(LeaseKey key, long now) {
      try (StoreView view = store.view()) {
        return List.of(
                store
                    .bindingOf(key)
                    .map(binding -> answerFields(binding, binding.indexedLease(key))),
                view.timeline(
                    key.prefix(),
                    ApplyFixture.storeTime(ApplyFixture.NOW),
                    ApplyFixture.storeTime(now)))
            .toString();
      }
    }

    @Override
    public void close() {
      store.close();
    }
  }

  private static List<Object> answerFields(BindingRecord binding, LeaseRecord lease) {
    return List.of(
        binding.key(),
        binding.relayData(),
        binding.hardwareAddress(),
        lease.cltt(),
        lease.validEnd(),
        lease.hostname());
  }

  static IntStream seeds() {
    return IntStream.rangeClosed(1, GeneratedCases.count(10));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void anyJournal_givesTheSameResultAsSingleRows(int seed, @TempDir Path directory)
      throws Exception {
    Random random = new Random(seed);
    List<String> journal = new ArrayList<>();
    long now = ApplyFixture.NOW;
    // A blank line keeps two rows apart.
    try (Target joined = new Target(directory.resolve("joined"), "\n");
        Target single = new Target(directory.resolve("single"), "\n\n")) {
      for (int step = 0; step < STEPS; step++) {
        now += random.nextInt(10);
        List<String> rows = randomExchange(random, now);
        journal.addAll(rows);
        for (Target target : List.of(joined, single)) {
          target.store.setNow(now);
          if (step % 8 == 0) {
            target.resync(journal);
          } else {
            target.send(rows);
          }
        }
        assertThat(joined.staleRows).isEqualTo(single.staleRows);
        for (LeaseKey key : LEASES) {
          assertThat(joined.describe(key, now))
              .as("%s in step %d", key, step)
              .isEqualTo(single.describe(key, now));
        }
      }
      assertThat(joined.updates).isLessThan(single.updates);
    }
  }

  /** Returns two rows. The client may have moved, changed its details or taken another's lease. */
  private static List<String> randomExchange(Random random, long now) {
    String duid = "00:03:00:01:00:11:22:33:44:5" + random.nextInt(2);
    String hardwareAddress = duid.substring("00:03:00:01:".length());
    String context =
        switch (random.nextInt(8)) {
          case 0 -> "";
          case 1 -> KeaCsvRows.CONTEXT.replace("2D3137", "2D3138"); // another remote-ID
          case 2 -> KeaCsvRows.CONTEXT.replace("fe33:4455", "fe33:4456");
          default -> KeaCsvRows.CONTEXT;
        };
    List<String> rows = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      LeaseKey key = LEASES.get(random.nextInt(LEASES.size()));
      int valid = random.nextInt(8) * 10; // 0 ends the lease
      rows.add(
          KeaCsvRows.address(
              cell("address", key.prefix().address()),
              cell("lease_type", key.kind() == LeaseKey.Kind.PREFIX ? 2 : 0),
              cell("prefix_len", key.prefix().length()),
              cell("duid", duid),
              cell("valid_lifetime", valid),
              cell("expire", ApplyFixture.START + now + valid),
              cell("hostname", random.nextInt(6) == 0 ? "cpe" : ""),
              cell("hwaddr", hardwareAddress),
              cell("user_context", context)));
    }
    return rows;
  }
}
