package bindery.kea.csv;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import bindery.kea.lease.RelayVariables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AppendedLeaseReaderTest {
  private static final String HEADER = LeaseRowFormatter.HEADER + "\n";

  private final Path file;

  AppendedLeaseReaderTest(@TempDir Path directory) {
    file = directory.resolve("kea-leases6.csv");
  }

  private static String row(int iaid) {
    return "2001:db8::1,00:03:00:01:02:00:00:00:00:01,60,1800000060,1,60,0,%s,128,0,0,,,0,,,,0\n"
        .formatted(iaid);
  }

  private static List<Long> read(AppendedLeaseReader reader) throws IOException {
    List<Long> iaids = new ArrayList<>();
    assertThat(reader.read(RelayVariables.NONE, lease -> iaids.add(lease.iaid()))).isTrue();
    return iaids;
  }

  @Test
  void read_returnsOnlyWholeNewRows() throws IOException {
    // The rest of the second row would be a valid row of another address.
    Files.writeString(file, HEADER + row(1) + row(2).substring(0, 5));
    try (AppendedLeaseReader reader = AppendedLeaseReader.open(file)) {
      Files.writeString(file, row(2).substring(5) + "damaged\n" + row(3) + "2001", APPEND);
      assertThat(read(reader)).containsExactly(3L);
      Files.writeString(file, row(4).substring(4), APPEND);
      assertThat(read(reader)).containsExactly(4L);
    }
  }

  @Test
  void read_afterCleanup_returnsTheRowsOfBothFiles() throws IOException {
    Files.writeString(file, HEADER);
    try (AppendedLeaseReader reader = AppendedLeaseReader.open(file)) {
      Files.writeString(file, row(1), APPEND);
      Files.move(file, file.resolveSibling("kea-leases6.csv.1"));
      Files.writeString(file, "");
      assertThat(read(reader)).containsExactly(1L);
      Files.writeString(file, HEADER + row(2), APPEND);
      assertThat(read(reader)).containsExactly(2L);
    }
  }

  @Test
  void read_tooManyRows_skipsThem() throws IOException {
    Files.writeString(file, HEADER);
    try (AppendedLeaseReader reader = AppendedLeaseReader.open(file)) {
      int count = AppendedLeaseReader.UNREAD_BYTES_MAX / row(1).length() + 1;
      Files.writeString(file, row(1).repeat(count), APPEND);
      assertThat(reader.read(RelayVariables.NONE, lease -> {})).isFalse();
      Files.writeString(file, row(2), APPEND);
      assertThat(read(reader)).containsExactly(2L);
    }
  }

  @Test
  void read_truncatedFile_throws() throws IOException {
    Files.writeString(file, HEADER + row(1) + row(2));
    try (AppendedLeaseReader reader = AppendedLeaseReader.open(file)) {
      Files.writeString(file, HEADER);
      assertThatIOException().isThrownBy(() -> read(reader)).withMessageContaining("truncated");
    }
  }
}
