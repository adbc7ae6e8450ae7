package bindery.cli.feed;

import static bindery.cli.feed.LeaseFileOrigin.COPY;
import static bindery.cli.feed.LeaseFileOrigin.SERVER;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LeaseFileOriginTest {
  private static final Path ELSEWHERE = Path.of("/nowhere/kea-leases6.csv");
  private static final String DHCPD_HEADER =
      """
      # The format of this file is documented in the dhcpd.leases(5) manual page.
      authoring-byte-order little-endian;
      """;
  private static final String DHCPD_LEASE =
      """
      ia-na 01:00:00:00:00:03:00:01:02:00:00:00:00:01 {
        cltt 4 2027/01/07 10:00:00;
        iaaddr 2001:db8::1 {
          binding state active;
          preferred-life 600;
          max-life 900;
          ends 4 2027/01/07 10:15:00;
        }
      }
      """;

  @TempDir private Path directory = Path.of("");

  private Path create(String name) throws IOException {
    return Files.createFile(directory.resolve(name));
  }

  @Test
  void ofKea_besideTheServerId_isTheServers_unlessKeaWritesAnotherFileThere() throws IOException {
    Path named = create("leases6.csv");
    assertThat(LeaseFileOrigin.ofKea(named, ELSEWHERE)).isEqualTo(COPY);

    create("kea-dhcp6-serverid");
    assertThat(LeaseFileOrigin.ofKea(named, ELSEWHERE)).isEqualTo(SERVER);

    Path usual = create("kea-leases6.csv");
    assertThat(LeaseFileOrigin.ofKea(usual, ELSEWHERE)).isEqualTo(SERVER);
    assertThat(LeaseFileOrigin.ofKea(named, ELSEWHERE)).isEqualTo(COPY);
  }

  @Test
  void ofKea_inTheDataDirectory_needsNoServerId_alsoThroughALink(@TempDir Path other)
      throws IOException {
    Path usual = create("kea-leases6.csv");
    Path link = Files.createSymbolicLink(other.resolve("leases"), usual);

    assertThat(LeaseFileOrigin.ofKea(usual, usual)).isEqualTo(SERVER);
    assertThat(LeaseFileOrigin.ofKea(link, usual)).isEqualTo(SERVER);
  }

  @Test
  void ofDhcpd_needsThePreviousVersionAndALease() throws IOException {
    Path file = Files.writeString(directory.resolve("dhcpd6.leases"), DHCPD_HEADER + DHCPD_LEASE);
    assertThat(LeaseFileOrigin.ofDhcpd(file)).isEqualTo(COPY);

    create("dhcpd6.leases~");
    assertThat(LeaseFileOrigin.ofDhcpd(file)).isEqualTo(SERVER);

    Files.writeString(file, DHCPD_HEADER);
    assertThat(LeaseFileOrigin.ofDhcpd(file)).isEqualTo(COPY);
  }
}
