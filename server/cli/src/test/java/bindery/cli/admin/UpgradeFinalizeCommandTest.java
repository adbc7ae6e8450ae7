package bindery.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.cli.CommandRun;
import bindery.cli.StubApiNode;
import bindery.cli.feed.FeedJsonCommandTest;
import bindery.v1.FinalizeUpgradeResponse;
import io.grpc.Status;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class UpgradeFinalizeCommandTest {
  private final StubApiNode node;

  UpgradeFinalizeCommandTest() throws IOException {
    node = StubApiNode.start();
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private CommandRun runFinalize() {
    return CommandRun.of("upgrade", "finalize", "--server", node.address());
  }

  @Test
  void finalize_allMembersSupportNextLevel_printsNewLevel() {
    node.setUpgrade(
        FinalizeUpgradeResponse.newBuilder()
            .setNode("n1")
            .setLevel(12)
            .setLevelSupported(12)
            .setRaised(true)
            .build());

    CommandRun run = runFinalize();

    assertThat(run.exit()).isZero();
    assertThat(run.err().strip()).isEqualTo("now at level 12");
  }

  @Test
  void finalize_noHigherLevel_exits0WithMessage() {
    node.setUpgrade(
        FinalizeUpgradeResponse.newBuilder()
            .setNode("n1")
            .setLevel(11)
            .setLevelSupported(11)
            .build());

    CommandRun run = runFinalize();

    assertThat(run.exit()).isZero();
    assertThat(run.err().strip())
        .isEqualTo("already at level 11, the highest level that node n1 supports");
  }

  @Test
  void finalize_memberLacksSupport_exits5WithItsName() {
    node.refuseWith(
        Status.FAILED_PRECONDITION.withDescription(
            "the cluster stays at level 11: member n3 supports level 11 (expected 12 or above)"));

    CommandRun run = runFinalize();

    assertThat(run.exit()).isEqualTo(5);
    assertThat(run.err()).contains("member n3 supports level 11");
  }

  @Test
  void finalize_noServer_exits7() throws IOException {
    assertThat(
            CommandRun.of("upgrade", "finalize", "--server", FeedJsonCommandTest.closedPort())
                .exit())
        .isEqualTo(7);
  }
}
