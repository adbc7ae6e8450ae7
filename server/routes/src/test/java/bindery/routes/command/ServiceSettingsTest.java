package bindery.routes.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the service's settings are read as systemd reads them. */
final class ServiceSettingsTest {
  @Test
  void parse_followsSystemdAndNotTheShell() {
    ServiceSettings settings =
        ServiceSettings.parse(
            """
            #BINDERY_TABLE=100
            ; a comment
            BINDERY_LINK=2001:db8:1::1
            BINDERY_LINK=2001:db8:2::1,\\
            2001:db8:3::1
              BINDERY_INTERFACE = "eth1"\r
            BINDERY_EVERY=5s # faster

            export BINDERY_ADDRESSES=true
            """);

    assertThat(settings.variables())
        .isEqualTo(
            Map.of(
                "BINDERY_LINK", "2001:db8:2::1,2001:db8:3::1",
                "BINDERY_INTERFACE", "eth1",
                "BINDERY_EVERY", "5s # faster"));
    assertThat(settings.ignoredLines()).containsExactly("export BINDERY_ADDRESSES=true");
  }

  @Test
  void read_missingFile_isEmpty(@TempDir Path directory) throws IOException {
    assertThat(ServiceSettings.read(directory.resolve("absent"))).isEmpty();
  }
}
