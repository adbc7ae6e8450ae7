package bindery.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.cli.CommandRun;
import bindery.cli.Commands;
import bindery.cli.StubApiNode;
import bindery.cli.feed.FeedJsonCommandTest;
import bindery.command.Invocation;
import bindery.v1.CheckStatus;
import bindery.v1.ClusterStatus;
import bindery.v1.Problem;
import bindery.v1.ProveResponse;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class HealthCommandTest {
  private final StubApiNode first;
  private final StubApiNode second;

  HealthCommandTest() throws IOException {
    first = StubApiNode.start();
    second = StubApiNode.start();
  }

  private static ProveResponse.Builder healthy(String node) {
    return ProveResponse.newBuilder()
        .setNode(node)
        .setRevision(100)
        .setCommitMicros(2_340)
        .setReadMicros(150)
        .setClusterStatus(
            ClusterStatus.newBuilder()
                .setState(ClusterStatus.State.HEALTHY)
                .setReason("2 of 2 voters ready"))
        .addAllMembers(List.of("n1", "n2"))
        .addChecks(check("quorum", CheckStatus.Verdict.OK, "n1 leads"));
  }

  private static CheckStatus check(String name, CheckStatus.Verdict verdict, String text) {
    return CheckStatus.newBuilder().setName(name).setVerdict(verdict).setText(text).build();
  }

  private static CheckStatus checkWithProblem(
      String name, CheckStatus.Verdict verdict, String cause) {
    return check(name, verdict, cause).toBuilder()
        .addProblems(Problem.newBuilder().setName(name).setCause(cause).setRemedy("Fix it"))
        .build();
  }

  @BeforeEach
  void setHealthy() {
    first.setHealth(healthy("n1").build());
    second.setHealth(healthy("n2").build());
  }

  @AfterEach
  void stop() {
    first.close();
    second.close();
  }

  private CommandRun runHealth(String... more) {
    String[] arguments = new String[2 + more.length];
    arguments[0] = "health";
    arguments[1] = "--server=" + first.address() + "," + second.address();
    System.arraycopy(more, 0, arguments, 2, more.length);
    return CommandRun.of(arguments);
  }

  // An overloaded or frozen host accepts the connection, and does not answer.
  @Test
  @Tag("slow")
  void silentServer_isAwaitedLongerOnlyWithTimeoutOption() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
      String server = "127.0.0.1:" + silent.getLocalPort();
      assertThat(CommandRun.of("health", "--server", server).err())
          .contains("no connection within 5s");
      assertThat(CommandRun.of("health", "--server", server, "--timeout", "5100ms").err())
          .contains("no connection within 5100ms");
    }
  }

  @Test
  void health_allHealthy_exits0WithLinePerNode() {
    CommandRun run = runHealth();

    assertThat(run.exit()).as(run.err()).isZero();
    assertThat(run.out().replaceAll(" +", " "))
        .startsWith("NODE SERVER HEALTH REVISION COMMIT READ\n")
        .contains("n1 " + first.address() + " healthy 100 2.3ms 0.2ms\n")
        .contains("n2 " + second.address() + " healthy 100 2.3ms 0.2ms\n");
    assertThat(run.err()).isEmpty();
  }

  private CommandRun runOnTerminal() {
    StringWriter err = new StringWriter();
    int exit =
        Commands.forName(
                new Invocation(Map.of(), InputStream.nullInputStream(), true), "health", () -> {})
            .setOut(new PrintWriter(new StringWriter()))
            .setErr(new PrintWriter(err))
            .execute("health", "--server=" + first.address() + "," + second.address());
    return new CommandRun(exit, "", err.toString());
  }

  private static CheckStatus.Builder feedWarning(boolean canCostRoutes, String... causes) {
    CheckStatus.Builder check = check("feed", CheckStatus.Verdict.WARNING, "").toBuilder();
    for (String cause : causes) {
      check.addProblems(
          Problem.newBuilder()
              .setName("late")
              .addSources("kea1")
              .setCause(cause)
              .setRemedy("Fix it")
              .setCanCostRoutes(canCostRoutes));
    }
    return check;
  }

  @Test
  void health_onTerminal_reportsAHealthyClusterToo() {
    CommandRun run = runOnTerminal();

    assertThat(run.exit()).isZero();
    assertThat(run.err()).isEqualTo("Cluster healthy (2 of 2 voters ready)\n");
  }

  @Test
  void health_onTerminal_beginsWithTheVerdictAndShowsEachProblemOnce() {
    first.setHealth(
        healthy("n1")
            .addChecks(checkWithProblem("disk", CheckStatus.Verdict.WARNING, "9 MiB free"))
            .addChecks(feedWarning(true, "a for 30s", "b for 5s"))
            .build());
    second.setHealth(
        healthy("n2")
            .addChecks(checkWithProblem("disk", CheckStatus.Verdict.WARNING, "1 MiB free"))
            .addChecks(feedWarning(true, "a for 31s", "b for 6s"))
            .build());

    CommandRun run = runOnTerminal();

    assertThat(run.exit()).isZero();
    assertThat(run.err().lines())
        .containsExactly(
            "Routers may lack routes (2 of 2 voters ready)",
            "Warning: nodes n1, n2: feed: a for 30s. Fix it [late, can cost routes]",
            "Warning: nodes n1, n2: feed: b for 5s. Fix it [late, can cost routes]",
            "Warning: node n1: disk: 9 MiB free. Fix it [disk]",
            "Warning: node n2: disk: 1 MiB free. Fix it [disk]");
    assertThat(runHealth().err().lines()).hasSize(6).allMatch(line -> line.contains(": node n"));
  }

  @Test
  void health_onTerminal_verdictMentionsWarningsAndFailedNodes() {
    first.setHealth(healthy("n1").addChecks(feedWarning(false, "a")).build());
    second.setHealth(healthy("n2").addChecks(feedWarning(false, "a")).build());
    assertThat(runOnTerminal().err()).startsWith("Cluster healthy, with 1 warning (");

    second.setHealth(healthy("n2").setFault("cannot read the store").build());
    assertThat(runOnTerminal().err()).startsWith("Cluster healthy, but 1 node failed the check (");
  }

  @Test
  void health_failOnRouteRisk_exits3OnlyIfAProblemCanCostRoutes() {
    second.setHealth(healthy("n2").addChecks(feedWarning(false, "a")).build());
    assertThat(runHealth("--fail-on-route-risk").exit()).isZero();

    second.setHealth(healthy("n2").addChecks(feedWarning(true, "a")).build());
    assertThat(runHealth("--fail-on-route-risk").exit()).isEqualTo(3);
    assertThat(runHealth().exit()).isZero();
  }

  @Test
  void health_neverFed_isANoteButARiskForRoutes() {
    CheckStatus note = checkWithProblem("never-fed", CheckStatus.Verdict.OK, "no source");
    second.setHealth(healthy("n2").addChecks(note).build());

    CommandRun plain = runOnTerminal();
    assertThat(plain.exit()).isZero();
    assertThat(plain.err()).startsWith("Cluster healthy (").contains("Note: node n2: never-fed");

    CommandRun strict = runHealth("--fail-on-route-risk");
    assertThat(strict.exit()).isEqualTo(3);
    assertThat(strict.err()).startsWith("Warning: ").contains("[never-fed, can cost routes]");
  }

  @Test
  void health_clusterDegraded_reportsItFirstAndExits0() {
    second.setHealth(
        healthy("n2")
            .setClusterStatus(
                ClusterStatus.newBuilder()
                    .setState(ClusterStatus.State.DEGRADED)
                    .setReason("n3 is unreachable"))
            .build());

    CommandRun run = runHealth();

    assertThat(run.exit()).isZero();
    assertThat(run.err()).isEqualTo("The cluster is degraded: n3 is unreachable\n");
    assertThat(run.lines()).hasSize(3);
  }

  @Test
  void health_oneCannotCommit_exits3WithNodeMessage() {
    second.setHealth(
        ProveResponse.newBuilder().setNode("n2").setFault("cannot commit: no majority").build());

    CommandRun run = runHealth();

    assertThat(run.exit()).isEqualTo(3);
    assertThat(run.err())
        .contains("Error: " + second.address() + ": node n2: cannot commit: no majority");
    assertThat(run.out()).contains("unhealthy").contains("healthy    100");
  }

  @Test
  void health_checkFailsButCommitSucceeds_exits3() {
    second.setHealth(
        healthy("n2")
            .addChecks(checkWithProblem("apply-lag", CheckStatus.Verdict.FAILED, "6000 entries"))
            .build());

    CommandRun run = runHealth();

    assertThat(run.exit()).isEqualTo(3);
    assertThat(run.err()).contains("node n2: apply-lag: 6000 entries");
  }

  @Test
  void health_warningVerdict_printsWarningAndExits0() {
    second.setHealth(
        healthy("n2")
            .addChecks(checkWithProblem("feed", CheckStatus.Verdict.WARNING, "kea is silent"))
            .build());

    CommandRun run = runHealth();

    assertThat(run.exit()).as(run.err()).isZero();
    assertThat(run.err())
        .isEqualTo(
            "Warning: " + second.address() + ": node n2: feed: kea is silent. Fix it [feed]\n");
  }

  @Test
  void health_oneUnreachable_exits3AndShowsTheOthers() throws IOException {
    CommandRun run = runHealth("--server", FeedJsonCommandTest.closedPort());

    assertThat(run.exit()).isEqualTo(3);
    assertThat(run.out()).contains("n1 ").contains("n2 ").contains("unreachable");
    assertThat(run.err()).contains("Error: ").contains("no connection");
  }

  @Test
  void health_memberNotGiven_printsWarning() {
    CommandRun run = CommandRun.of("health", "--server", first.address());

    assertThat(run.exit()).as(run.err()).isZero();
    assertThat(run.err())
        .isEqualTo(
            "Warning: members not checked: n2 (give each member's API address with --server)\n");
  }

  @Test
  void health_asJson_isAnObjectForEachServer() {
    assertThat(runHealth("-o", "json").lines())
        .hasSize(2)
        .first()
        .asString()
        .contains("\"healthy\":true")
        .contains("\"revision\":100")
        .contains("{\"name\":\"quorum\",\"verdict\":\"ok\",\"text\":\"n1 leads\"}");
  }

  @Test
  void health_redirected_printsNotesAndExitsWithZero() {
    Problem.Builder note =
        Problem.newBuilder()
            .setName("unlisted-requestor")
            .setCause("the cause")
            .setRemedy("Fix it");
    second.setHealth(
        healthy("n2")
            .addChecks(
                check("requestors", CheckStatus.Verdict.OK, "").toBuilder().addProblems(note))
            .build());

    CommandRun run = runHealth("--fail-on-route-risk");

    assertThat(run.exit()).isZero();
    assertThat(run.err())
        .isEqualTo(
            "Note: %s: node n2: requestors: the cause. Fix it [unlisted-requestor]\n",
            second.address());
    assertThat(run.out()).doesNotContain("unlisted-requestor");
  }

  @Test
  void health_problems_printsEachWarningAndKeepsNotesForJson() {
    Problem.Builder problem = Problem.newBuilder().setCause("the cause").setRemedy("Fix it");
    second.setHealth(
        healthy("n2")
            .addChecks(
                check("requestors", CheckStatus.Verdict.OK, "").toBuilder()
                    .addProblems(problem.setName("unlisted-requestor")))
            .addChecks(
                check("feed", CheckStatus.Verdict.WARNING, "").toBuilder()
                    .addProblems(problem.setName("clock"))
                    .addProblems(problem.setName("gap").setCanCostRoutes(true)))
            .build());

    CommandRun run = runHealth("-o", "json");

    String start = "Warning: " + second.address() + ": node n2: feed: the cause. Fix it ";
    assertThat(run.exit()).isZero();
    assertThat(run.err().lines())
        .containsExactly(start + "[clock]", start + "[gap, can cost routes]");
    assertThat(run.out()).contains("\"unlisted-requestor\"", "\"can_cost_routes\":true");
  }
}
