package bindery.kea.ha.options;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.tls.CapturedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests reloading files, such as certificates, while the feeder runs. */
class ReloadingSupplierTest {
  @Test
  void get_fileChanged_reloadsOrKeepsPreviousValueIfInvalid(@TempDir Path directory)
      throws Exception {
    Path file = Files.writeString(directory.resolve("own.crt"), "first");
    ReloadingSupplier<String> supplier =
        new ReloadingSupplier<>(
            List.of(file),
            () -> {
              String text = Files.readString(file);
              if (text.isEmpty()) {
                throw new IOException(file + " is empty");
              }
              return text;
            });
    assertThat(supplier.get()).isEqualTo("first");
    Files.writeString(file, "second one");
    assertThat(supplier.get()).isEqualTo("second one");
    try (CapturedLog log = CapturedLog.of("bindery.kea.ha.options.ReloadingSupplier")) {
      Files.writeString(file, "");
      assertThat(supplier.get()).isEqualTo("second one");
      assertThat(supplier.get()).isEqualTo("second one");
      assertThat(log.lines()).hasSize(1).first().asString().contains("own.crt is empty");
    }
    Files.writeString(file, "third");
    assertThat(supplier.get()).isEqualTo("third");
  }
}
