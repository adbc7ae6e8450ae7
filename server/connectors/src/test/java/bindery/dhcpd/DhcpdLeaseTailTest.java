package bindery.dhcpd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.feeder.FeedEntry;
import bindery.feeder.FeedEntry.Update;
import bindery.feeder.FilePosition;
import bindery.feeder.tail.GapException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests tailing a dhcpd lease file across rewrites, with a fake clock. */
final class DhcpdLeaseTailTest {
  private static final Duration INTERVAL = Duration.ofMillis(200);
  private static final String HEAD = "# written by a test\nauthoring-byte-order little-endian;\n\n";

  private final Path base;
  private final List<DhcpdLeaseTail> opened = new ArrayList<>();
  private long nanos = 1;

  DhcpdLeaseTailTest(@TempDir Path directory) throws IOException {
    base = directory.resolve("dhcpd6.leases");
    Files.writeString(base, HEAD);
  }

  @AfterEach
  void close() throws IOException {
    for (DhcpdLeaseTail tail : opened) {
      tail.close();
    }
  }

  private static String lease(int number) {
    return """
        ia-na "\\001\\000\\000\\000\\000\\003\\000\\001\\002\\000\\000\\000\\000%c" {
          cltt 1 2026/12/21 06:00:00;
          iaaddr 2001:db8:a::%d {
            binding state active;
            preferred-life 3600;
            max-life 7200;
            ends 1 2026/12/21 08:00:00;
          }
        }

        """
        .formatted('A' + number, number);
  }

  private void append(String text) throws IOException {
    Files.writeString(base, text, StandardCharsets.ISO_8859_1, StandardOpenOption.APPEND);
  }

  /** Simulates dhcpd's hourly rewrite: writes a new file and keeps the old one as a backup. */
  private void rewrite(int... numbers) throws IOException {
    Path fresh = base.resolveSibling("dhcpd6.leases.1797832800");
    StringBuilder text = new StringBuilder(HEAD);
    for (int number : numbers) {
      text.append(lease(number));
    }
    Files.writeString(fresh, text);
    Path before = base.resolveSibling("dhcpd6.leases~");
    Files.deleteIfExists(before);
    Files.createLink(before, base);
    Files.move(fresh, base, StandardCopyOption.ATOMIC_MOVE);
  }

  private DhcpdLeaseTail open() throws IOException {
    DhcpdLeaseTail tail =
        DhcpdLeaseTail.open(base, INTERVAL, () -> nanos, (start, isRestart) -> List.of());
    opened.add(tail);
    return tail;
  }

  private DhcpdLeaseTail resume(FilePosition position) throws Exception {
    DhcpdLeaseTail tail =
        DhcpdLeaseTail.resume(
            base, position, INTERVAL, () -> nanos, (start, isRestart) -> List.of());
    opened.add(tail);
    return tail;
  }

  /** Polls, and returns the last address byte of each available lease. */
  private List<Integer> read(DhcpdLeaseTail tail) throws Exception {
    nanos += INTERVAL.toNanos();
    List<Integer> numbers = new ArrayList<>();
    FeedEntry entry = tail.next();
    while (entry != null) {
      numbers.add((int) ((Update) entry).exchange().getLeases(0).getAddress().byteAt(15));
      entry = tail.next();
    }
    return numbers;
  }

  @Test
  void next_appendedDeclarations_areReturnedOnceWhenComplete() throws Exception {
    append(lease(1));
    DhcpdLeaseTail tail = open();
    assertThat(read(tail)).containsExactly(1);
    assertThat(tail.hasReadInitialContent()).isTrue();
    assertThat(tail.unreadBytes()).isZero();
    String text = lease(2) + lease(3);
    for (int index = 0; index < text.length(); index += 37) {
      append(text.substring(index, Math.min(text.length(), index + 37)));
      List<Integer> now = read(tail);
      assertThat(now.size()).isLessThanOrEqualTo(1);
    }

    assertThat(tail.position()).isPresent();
    assertThat(read(resume(tail.position().get()))).isEmpty();
    append(lease(4));
    assertThat(read(tail)).containsExactly(4);
  }

  @Test
  void next_fileRewritten_finishesOldFileFirst() throws Exception {
    append(lease(1));
    DhcpdLeaseTail tail = open();
    assertThat(read(tail)).containsExactly(1);
    append(lease(2));
    rewrite(1, 2);
    append(lease(3));

    assertThat(read(tail)).containsExactly(2, 1, 2, 3);
    rewrite(3);
    assertThat(read(tail)).containsExactly(3);
    assertThat(tail.fileNumber()).isEqualTo(2);
  }

  @Test
  void next_fileReplacedOrTruncated_isAGap() throws Exception {
    append(lease(1));
    DhcpdLeaseTail tail = open();
    read(tail);
    rewrite(1);
    rewrite(1); // twice between two polls
    assertThatThrownBy(() -> read(tail)).isInstanceOf(GapException.class);

    DhcpdLeaseTail reopened = open();
    read(reopened);
    Files.writeString(base, HEAD);
    assertThatThrownBy(() -> read(reopened))
        .isInstanceOf(GapException.class)
        .hasMessageContaining("the file was truncated after it was read");
  }

  @Test
  void next_fileOverwrittenByALongerOne_isAGap() throws Exception {
    append(lease(1));
    DhcpdLeaseTail tail = open();
    read(tail);
    Files.writeString(base, HEAD + lease(2) + lease(3));

    assertThatThrownBy(() -> read(tail))
        .isInstanceOf(GapException.class)
        .hasMessageContaining("line 12 has changed since it was read");
  }

  @Test
  void next_fileOverwrittenAndReadOnBetweenTwoPolls_isAGap() throws Exception {
    append(lease(1));
    DhcpdLeaseTail tail = open();
    read(tail);
    read(tail);
    Files.writeString(base, HEAD + lease(2) + lease(3));
    assertThat(tail.next()).isNotNull();

    assertThatThrownBy(() -> read(tail)).isInstanceOf(GapException.class);
  }

  @Test
  void next_pollAfterEachDeclarationOfAFileWithoutHeader_findsNoGap() throws Exception {
    int count = 1_000; // several buffers of the tokenizer
    Files.writeString(base, (lease(1) + lease(2).replace("  }\n", "")).repeat(count) + lease(3));
    DhcpdLeaseTail tail = open();

    for (int entry = 0; entry <= 2 * count; entry++) {
      nanos += INTERVAL.toNanos();
      assertThat(tail.next()).isNotNull();
    }
    assertThat(read(tail)).isEmpty();
  }

  @Test
  void resume_inCurrentOrBackupFile_continues() throws Exception {
    append(lease(1));
    DhcpdLeaseTail tail = open();
    read(tail);
    FilePosition position = tail.position().orElseThrow();
    append(lease(2));
    assertThat(read(resume(position))).containsExactly(2);
    rewrite(1, 2);

    assertThat(read(resume(position))).containsExactly(2, 1, 2);
    rewrite(1, 2);
    assertThatThrownBy(() -> resume(position))
        .isInstanceOf(GapException.class)
        .hasMessageContaining("dhcpd has rewritten the file more than once");
  }

  @Test
  void open_noFile_throwsNoSuchFile() throws IOException {
    Files.delete(base);

    assertThatThrownBy(this::open).isInstanceOf(NoSuchFileException.class);
  }

  @Test
  void hasHeader_onlyComments_isFalseUntilDhcpdWrites() throws Exception {
    Files.writeString(base, "# not from dhcpd\n");
    DhcpdLeaseTail tail = open();
    assertThat(read(tail)).isEmpty();
    assertThat(tail.hasHeader()).isFalse();

    append(HEAD);
    assertThat(read(tail)).isEmpty();
    assertThat(tail.hasHeader()).isTrue();
    assertThat(tail.unreadBytes()).isZero();
  }

  @Test
  void next_anotherKindOfFile_isRefused() throws Exception {
    Files.writeString(base, "address,duid\n");

    assertThatThrownBy(() -> read(open())).hasMessageContaining("not a dhcpd lease file");
  }

  @Test
  void next_braceMissingBeforeAnUnfinishedLease_losesOnlyItsOwnLease() throws Exception {
    append(lease(1).replace("  }\n", "") + lease(2).substring(0, 30));
    DhcpdLeaseTail tail = open();
    assertThat(tail.next()).isInstanceOf(FeedEntry.Malformed.class);
    assertThat(read(tail)).isEmpty();

    append(lease(2).substring(30));
    assertThat(read(tail)).containsExactly(2);
  }
}
