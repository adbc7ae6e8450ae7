package bindery.deploy.operations;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.DocCommands;
import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.feeder.JsonPutLines;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands of docs/maintain.md, docs/recover.md and docs/upgrade.md in order against three
 * packaged nodes. It checks their output and that the nodes log valid JSON.
 */
@Tag("main-path")
final class OperateDocIT {
  private static final List<String> PAGES = List.of("maintain.md", "recover.md", "upgrade.md");
  private static final Pattern SERVER = Pattern.compile("--server n([1-4])");
  private static final long TIMEOUT_SECONDS = 240;
  private static final int LINES = 50;

  @TempDir private static Path directory = Path.of("");

  private final Path restored = directory.resolve("restored");
  // The node that currently plays n3.
  private int nodePlayingN3 = 3;

  // Replaces the document's names, ports and directories with those of the test.
  private String toTestEnvironment(String commands, Cluster cluster) {
    return SERVER
        .matcher(commands)
        .replaceAll(
            name -> {
              int node = Integer.parseInt(name.group(1));
              return "--server " + cluster.node(node == 3 ? nodePlayingN3 : node).apiAddress();
            })
        .replace("10.0.0.4:5471", cluster.node(4).raftAddress())
        .replace("/var/lib/bindery/restored", restored.toString());
  }

  // Replaces the test's ports and directories in the output with those of the document.
  private String toDocEnvironment(String printed, Cluster cluster) {
    String text = printed.replace(restored.toString(), "/var/lib/bindery/restored");
    for (int node = 1; node <= 4; node++) {
      text = text.replace(cluster.node(node).raftAddress(), "10.0.0." + node + ":5471");
    }
    return text;
  }

  private static String run(PackagedProgram program, String commands) throws Exception {
    Path out = Files.createTempFile(directory, "page", ".out");
    ProcessBuilder shell =
        new ProcessBuilder("bash", "-euo", "pipefail", "-c", commands)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectInput(Path.of("/dev/null").toFile())
            .redirectOutput(out.toFile());
    shell.environment().merge("PATH", program.binDirectory() + ":", (path, first) -> first + path);
    Process process = shell.start();
    if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
      process.destroyForcibly();
      throw new AssertionError("timed out: " + commands + "\n" + Files.readString(out));
    }
    String output = Files.readString(out, StandardCharsets.UTF_8);
    assertThat(process.exitValue()).as(commands + output).isZero();
    return output;
  }

  private static List<DocCommands.Step> readPages() throws IOException {
    List<DocCommands.Step> steps = new ArrayList<>();
    for (String page : PAGES) {
      steps.addAll(DocCommands.read(Path.of("..", "docs", page)));
    }
    return steps;
  }

  @Test
  void documentedCommands_produceDocumentedOutput() throws Exception {
    PackagedProgram program = PackagedProgram.unpack(directory);
    try (Cluster cluster = Cluster.likeDev(program, directory.resolve("cluster"))) {
      cluster.setEnvironment(Map.of("BINDERY_LOG_FORMAT", "json")).start().awaitServing(1, 2, 3);
      cluster.addJoiningNode();
      program
          .inProcess()
          .runSuccessfully(
              "link", "put", "a", "2001:db8:a::/64", "--server", cluster.node(1).apiAddress());
      cluster.feed(1, JsonPutLines.of(0, LINES));
      String caDirectory = directory.resolve("bindery-ca").toString();
      program.runSuccessfully("cert", "ca", "--cluster", "edge-north", "--dir", caDirectory);
      program.runSuccessfully("cert", "node", "n3", "--dir", caDirectory);
      List<String> outputs = new ArrayList<>();
      for (DocCommands.Step block : readPages()) {
        assertThat(block.target())
            .as(block.commands())
            .isIn(
                "cluster",
                "systemd",
                "stopped",
                "backup",
                "exporter",
                "export",
                "kea",
                "temporary",
                "rehearsal",
                "moved",
                "rejoined",
                "change",
                "renewal",
                "grown",
                "lists",
                "copy",
                "swap",
                "package",
                "relay",
                "downgrade",
                "upgrade");
        if (block.target().equals("rehearsal")) {
          block.assertOutput(run(program, block.commands()));
          assertThat(directory.resolve("rehearsal")).doesNotExist();
        }
        if (!block.target().equals("cluster")) {
          continue;
        }
        boolean replaces = block.commands().contains("member replace");
        if (replaces) {
          cluster
              .node(3)
              .kill(); // The document assumes that n3 is lost and that a new machine is ready.
          cluster.node(4).start();
          cluster.node(4).awaitListening();
        }
        outputs.add(run(program, toTestEnvironment(block.commands(), cluster)));
        block.assertOutput(toDocEnvironment(outputs.get(outputs.size() - 1), cluster));
        if (replaces) {
          nodePlayingN3 = 4;
          cluster.awaitServing(4);
        }
      }
      assertThat(outputs).hasSize(8);
      assertThat(outputs.get(0)).contains("n1", "n2", "n3", "leader", "HASH", "json@50");
      assertThat(outputs.get(1)).isNotBlank();
      assertThat(outputs.get(2)).contains("leases " + LINES);
      assertThat(outputs.get(3)).contains("n4").doesNotContain("learner");
      assertThat(outputs.get(4)).contains("bindery-ca/ca.crl", "n3: revoked");
      assertThat(outputs.get(5)).contains("leases " + LINES);
      program.runSuccessfully("snapshot", "verify", restored.toString());
      assertThat(outputs.get(6)).contains("leases " + LINES);
      assertThat(outputs.get(7)).contains("already at level 12");

      for (int node : List.of(1, 2, 4)) {
        assertJsonLog(cluster.node(node).log());
      }
    }
  }

  private static void assertJsonLog(String log) {
    ObjectMapper json = new ObjectMapper();
    List<String> lines = log.lines().toList();
    assertThat(lines).hasSizeGreaterThan(5);
    for (String line : lines) {
      try {
        JsonNode event = json.readTree(line);
        assertThat(event.get("formattedMessage").asText()).as(line).isNotBlank();
        assertThat(event.get("timestamp").asLong()).as(line).isPositive();
        assertThat(event.get("level").asText()).as(line).isIn("INFO", "WARN", "ERROR");
      } catch (JsonProcessingException e) {
        throw new AssertionError("not JSON: " + line, e);
      }
    }
  }
}
