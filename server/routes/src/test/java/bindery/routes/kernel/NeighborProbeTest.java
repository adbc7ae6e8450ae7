package bindery.routes.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.model.Ipv6Address;
import bindery.routes.RouteSamples;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how probes treat the neighbor table. DhcrelayIT probes real neighbors. */
final class NeighborProbeTest {
  private static NeighborProbe withIp(String script) {
    return new NeighborProbe(new IpCommand(List.of("sh", "-c", script, "ip")));
  }

  private static Neighbor neighbor(String address) {
    return new Neighbor(Ipv6Address.parse(address), RouteSamples.port("lo", 1));
  }

  @ParameterizedTest
  @CsvSource({"1024, 0, 64", "1024, 1020, 8", "65536, 9000, 256"})
  void batchSize_followsTheFreeSpace(int limit, int used, int expected) throws IOException {
    String listing =
        "thresh2 512 thresh3 %d gc_int 30000\nconfig key_len 16 entry_size 368 entries %d";

    assertThat(withIp("echo '" + listing.formatted(limit, used) + "'").batchSize())
        .isEqualTo(expected);
  }

  @Test
  void probe_verifiesOldEntries_andRemovesOnlyItsOwn(@TempDir Path directory)
      throws IOException, InterruptedException {
    Path changes = directory.resolve("changes");
    String script =
        """
        [ "$3" != -batch ] || exec cat >>%1$s
        [ -e %1$s ] && state=PROBE || state=STALE
        [ -e %1$s ] && ! grep -q del %1$s && created=lo || created=other
        echo '[{"dst":"fe80::1","dev":"lo","router":null,"state":["PERMANENT"]},
               {"dst":"fe80::2","dev":"lo","state":["'$state'"]},
               {"dst":"fe80::3","dev":"'$created'","state":["INCOMPLETE"]},
               {"dst":"fe80::3","dev":"other","state":["REACHABLE"]}]'
        """
            .formatted(changes);

    assertThat(
            withIp(script)
                .probe(Set.of(neighbor("fe80::1"), neighbor("fe80::2"), neighbor("fe80::3"))))
        .containsExactly(neighbor("fe80::1"));
    assertThat(Files.readAllLines(changes))
        .containsExactly("neighbor change fe80::2 dev lo nud probe", "neighbor del fe80::3 dev lo");
  }

  @Test
  void probe_anEntryDisappears_removesTheOthers(@TempDir Path directory)
      throws IOException, InterruptedException {
    // As iproute2 does for a missing entry, the first batch exits at its first line.
    String script =
        """
        cd %s
        if [ "$3" = -batch ]; then
          for address in $(cut -d ' ' -f 3); do
            rm $address && [ -e failed ] || { touch failed; exit 2; }
          done
          exit
        fi
        echo "[$(ls | sed -n 's/fe80.*/{"dst":"&","dev":"lo","state":["INCOMPLETE"]}/p' | paste -sd ,)]"
        [ -e listed ] || touch listed fe80::1 fe80::2
        """
            .formatted(directory);

    assertThat(
            withIp(script)
                .probe(Set.of(neighbor("fe80::1"), neighbor("fe80::2"), neighbor("fe80::3"))))
        .isEmpty();
    assertThat(directory).isDirectoryNotContaining("glob:**fe80*");
  }
}
