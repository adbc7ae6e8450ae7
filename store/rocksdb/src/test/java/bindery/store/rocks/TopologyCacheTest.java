package bindery.store.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.store.apply.ApplyFixture;
import bindery.store.model.Topology;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that readers do not parse all links again during a link change. */
final class TopologyCacheTest {
  @Test
  void changeThatIsNotWrittenYet_leavesReadersTheirTopology(@TempDir Path temp) {
    try (ApplyFixture store = new ApplyFixture(temp)) {
      store.putLink(ApplyFixture.link("one", "2001:db8:1::/64"));
      store.writeRows(
          (reader, batch) -> {
            Topology before = reader.topology();

            reader.database().topologyCache().put(store.index() + 1, Topology.of(List.of()));

            assertThat(reader.topology()).isSameAs(before);
          });
    }
  }
}
