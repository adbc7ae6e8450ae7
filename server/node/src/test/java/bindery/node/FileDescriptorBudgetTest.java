package bindery.node;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.Checkout;
import bindery.node.config.NodeConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Tests the comparison of the open file limit with a node's needs. */
final class FileDescriptorBudgetTest {
  private static final Path UNIT = Checkout.file("deploy", "debian", "bindery.service");

  @Test
  void shortage_countsEachConnectionOfARequestor() {
    int few = 10;
    assertThat(FileDescriptorBudget.findShortage(1_024, few).orElseThrow())
        .contains("the open file limit of this process is 1024", "LimitNOFILE", "ulimit -Hn");
    assertThat(FileDescriptorBudget.findShortage(65_536, few)).isEmpty();
    assertThat(FileDescriptorBudget.findShortage(65_536, 65_536)).isPresent();
  }

  @Test
  void leasequeryConnections_includeWaitingOnesAndSubscriptions() throws Exception {
    NodeConfig config = NodeConfig.load(Map.of("leasequery.active", "any"), Map.of(), null);
    assertThat(FileDescriptorBudget.leasequeryConnections(config)).isEqualTo(10 + 2_000 + 100);
  }

  @Test
  void waitQueue_neverTakesTheFilesOfTheStore() throws Exception {
    NodeConfig config = NodeConfig.load(Map.of(), Map.of(), null);
    assertThat(FileDescriptorBudget.leasequeryLimits(4_096, config))
        .isEqualTo(ComponentOptions.limits(config));
    assertThat(FileDescriptorBudget.leasequeryLimits(2_048, config).maxOpen()).isEqualTo(1_024);
    assertThat(FileDescriptorBudget.leasequeryLimits(1_024, config).maxOpen()).isEqualTo(10);
  }

  @Test
  void shortage_withThePackagedServiceLimit_isNone() throws IOException {
    Matcher limit = Pattern.compile("(?m)^LimitNOFILE=(\\d+)$").matcher(Files.readString(UNIT));
    assertThat(limit.find()).isTrue();
    assertThat(FileDescriptorBudget.findShortage(Long.parseLong(limit.group(1)), 10_000)).isEmpty();
  }
}
