package bindery.deploy.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.cluster.Ports;
import bindery.deploy.testbed.process.SystemCommands;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends requests to each port of a node without TLS as two of Debian's system users. The node has
 * the group of {@code daemon}, and {@code nobody} is a stranger. Needs root.
 */
@Tag("main-path")
final class OtherUsersIT {
  private static final String CLIENT = "0003000102005e200001";
  private static final String ADDRESS = "2001:db8:1::77";
  private static final String REFUSAL = "the local user nobody may not use ";
  private static final String REMEDY = "usermod -aG daemon nobody";

  // A LEASEQUERY by client ID, which has 53 bytes.
  private static final String QUERY =
      "0e0000010001000a0003000102005e10000a002c001f02" + "00".repeat(16) + "0001000a" + CLIENT;
  private static final String ADDRESS_IN_REPLY = "20010db8000100000000000000000077";

  @Test
  void node_withoutTls_servesLeasesOnlyToItsGroup(@TempDir Path directory) throws Exception {
    PackagedProgram program = PackagedProgram.unpack(directory);
    try (Cluster cluster = Cluster.onLoopback(program, directory, 1, Ports.freeBase())) {
      Node node = cluster.node(1);
      node.set("leasequery.udp-listen", node.leasequeryAddress())
          .setWrapper(List.of("setpriv", "--regid=daemon", "--clear-groups"));
      cluster.start().awaitReady();
      assertThat(cluster.runInProcess("link", "put", "a", "2001:db8:1::/64").exitCode()).isZero();
      cluster.feed(
          1,
          """
          {"op":"put","client":"%s","address":"%s","preferred":60,"valid":7200,"cltt":%d}
          """
              .formatted(CLIENT, ADDRESS, Instant.now().getEpochSecond()));

      String curl = "curl -si --noproxy '*' --max-time 30 http://" + node.httpAddress();
      for (String path : List.of("/livez", "/readyz", "/metrics", "/status.json")) {
        assertThat(runAs("nobody", curl + path)).as(path).startsWith("HTTP/1.1 200");
      }
      assertThat(call("nobody", node.apiAddress(), "grpc.health.v1.Health/Check"))
          .contains("grpc-status: 0");
      assertThat(node.log()).doesNotContain("local_user_refused");

      for (String path : List.of("/api/v1/leases?q=", "/lookup/leases?value=")) {
        assertThat(runAs("daemon", curl + "'" + path + ADDRESS + "'")).contains(CLIENT);
        assertThat(runAs("nobody", curl + "'" + path + ADDRESS + "'"))
            .contains("HTTP/1.1 403", REFUSAL, REMEDY)
            .doesNotContain(CLIENT);
      }

      String status = "bindery.v1.Admin/Status";
      assertThat(call("daemon", node.apiAddress(), status)).contains("grpc-status: 0");
      assertThat(call("nobody", node.apiAddress(), status)).contains(REFUSAL + "the API", REMEDY);

      String vote = "ratis.grpc.RaftServerProtocolService/requestVote";
      assertThat(call("daemon", node.raftAddress(), vote)).doesNotContain("local user");
      assertThat(call("nobody", node.raftAddress(), vote)).contains(REFUSAL + "the Raft port");

      for (String transport : List.of("tcp", "udp")) {
        assertThat(query("daemon", node, transport)).contains(ADDRESS_IN_REPLY);
        assertThat(query("nobody", node, transport))
            .contains(HexFormat.of().formatHex(REMEDY.getBytes(StandardCharsets.UTF_8)))
            .doesNotContain(ADDRESS_IN_REPLY);
      }

      node.awaitLog(
          log -> assertThat(log).contains("event=local_user_refused " + REFUSAL + "leasequery"));
      await()
          .atMost(Cluster.TIMEOUT)
          .untilAsserted(
              () ->
                  assertThat(cluster.runInProcess("health").err())
                      .contains(REFUSAL, REMEDY, "[local-user-refused]"));
    }
  }

  private static String runAs(String user, String script) {
    return SystemCommands.output(
        List.of(
            "setpriv",
            "--reuid=" + user,
            "--regid=nogroup",
            "--clear-groups",
            "bash",
            "-c",
            script));
  }

  /** Makes a gRPC call with an empty message, and returns the headers and trailers. */
  private static String call(String user, String address, String method) {
    return runAs(
        user,
        "head -c 5 /dev/zero | curl -s --noproxy '*' --max-time 30 --http2-prior-knowledge"
            + " -H 'content-type: application/grpc' -H 'te: trailers' --data-binary @-"
            + " -o /dev/null -D - http://%s/%s || true".formatted(address, method));
  }

  /** Sends the query, and returns the first packet of the reply in hex. */
  private static String query(String user, Node node, String transport) {
    String message = (transport.equals("tcp") ? "0035" : "") + QUERY;
    // dd sends one datagram, while printf would flush at each byte 0a.
    return runAs(
        user,
        """
        exec 3<>/dev/%s/127.0.0.1/%d
        printf '%s' | dd bs=4096 iflag=fullblock status=none >&3
        timeout 30 dd bs=4096 count=1 status=none <&3 | od -An -v -tx1 | tr -d ' \\n'
        """
            .formatted(transport, node.leasequeryPort(), message.replaceAll("..", "\\\\x$0")));
  }
}
