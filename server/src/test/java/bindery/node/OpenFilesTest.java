package bindery.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The limit of open files beside what a node may need. */
final class OpenFilesTest {
  private static final Path UNIT = Path.of("..", "deploy", "debian", "bindery.service");

  @Test
  void shortage_countsEachConnectionOfARequestor() {
    int few = 10;
    assertThat(OpenFiles.shortage(1_024, few).orElseThrow())
        .contains("may have 1024 files open", "LimitNOFILE", "ulimit -Hn");
    assertThat(OpenFiles.shortage(65_536, few)).isEmpty();
    assertThat(OpenFiles.shortage(65_536, 65_536)).isPresent();
  }

  @Test
  void leasequeryConnections_includeWaitingOnesAndSubscriptions() throws Exception {
    NodeConfig config = NodeConfig.load(Map.of("leasequery.active", "any"), Map.of(), null);
    assertThat(OpenFiles.leasequeryConnections(config)).isEqualTo(10 + 2_000 + 100);
  }

  @Test
  void waitQueue_neverTakesTheFilesOfTheStore() throws Exception {
    NodeConfig config = NodeConfig.load(Map.of(), Map.of(), null);
    assertThat(OpenFiles.leasequeryLimits(4_096, config)).isEqualTo(config.leasequery().limits());
    assertThat(OpenFiles.leasequeryLimits(2_048, config).maxOpen()).isEqualTo(1_024);
    assertThat(OpenFiles.leasequeryLimits(1_024, config).maxOpen()).isEqualTo(10);
  }

  @Test
  void shortage_ofThePackagesService_isNone() throws IOException {
    Matcher limit = Pattern.compile("(?m)^LimitNOFILE=(\\d+)$").matcher(Files.readString(UNIT));
    assertThat(limit.find()).isTrue();
    assertThat(OpenFiles.shortage(Long.parseLong(limit.group(1)), 10_000)).isEmpty();
  }
}
