package bindery.admin;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Settings;
import org.junit.jupiter.api.Test;

final class ClusterSettingsMapperTest {
  private static final Settings CLUSTER =
      Settings.newBuilder()
          .setRetainEndedSeconds(86_400)
          .setSourceSilentAfterSeconds(900)
          .setSweepLimitPermille(25)
          .build();

  @Test
  void format_usesConfigFileSyntax() {
    assertThat(ClusterSettingsMapper.format(CLUSTER))
        .containsEntry("retain-ended", "24h")
        .containsEntry("source-silent-after", "15m")
        .containsEntry("sweep-limit", "2.5%");
    assertThat(
            ClusterSettingsMapper.format(
                Settings.newBuilder().setRetainEndedSeconds(90).setSweepLimitPermille(100).build()))
        .containsEntry("retain-ended", "90s")
        .containsEntry("sweep-limit", "10%")
        .hasSize(2);
  }

  @Test
  void mismatchWarnings_nameEachDifferingSetting() {
    Settings configured = CLUSTER.toBuilder().setRetainEndedSeconds(172_800).build();
    assertThat(ClusterSettingsMapper.mismatchWarnings(CLUSTER, configured))
        .containsExactly(
            "feed.retain-ended is 24h in the cluster but 48h in this node's configuration; the"
                + " cluster's value applies. Change it with `bindery settings set`, or correct the configuration");
    assertThat(ClusterSettingsMapper.mismatchWarnings(CLUSTER, CLUSTER)).isEmpty();
  }

  @Test
  void mismatchWarnings_unsetSettings_areIgnored() {
    assertThat(ClusterSettingsMapper.mismatchWarnings(CLUSTER, Settings.getDefaultInstance()))
        .isEmpty();
    assertThat(ClusterSettingsMapper.mismatchWarnings(Settings.getDefaultInstance(), CLUSTER))
        .isEmpty();
  }
}
