package bindery.logging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests when and how lines get journald's priority prefixes. */
final class JournalPriorityTest {
  private static String mark(String message) {
    byte[] text = message.getBytes(UTF_8);
    return new String(JournalPriority.mark(text, JournalPriority.levelOf(text)), UTF_8);
  }

  @Test
  void mark_prefixesEveryLineOfErrorsAndWarnings() {
    // The second byte of Å is a line break in ISO 8859-1.
    assertThat(mark("Error: Århus\n\tat x\n")).isEqualTo("<3>Error: Århus\n<3>\tat x\n");
    assertThat(mark("Warning: late\n")).isEqualTo("<4>Warning: late\n");
    assertThat(mark("resynced\n")).isEqualTo("resynced\n");
  }

  @Test
  void isJournal_onlyForTheNamedStream(@TempDir Path directory) throws IOException {
    Path stream = Files.createFile(directory.resolve("stream"));
    String name =
        Files.getAttribute(stream, "unix:dev") + ":" + Files.getAttribute(stream, "unix:ino");

    assertThat(JournalPriority.isJournal(stream, name)).isTrue();
    assertThat(JournalPriority.isJournal(stream, null)).isFalse();
    assertThat(JournalPriority.isJournal(directory, name)).isFalse();
    assertThat(JournalPriority.isJournal(directory.resolve("missing"), name)).isFalse();
  }
}
