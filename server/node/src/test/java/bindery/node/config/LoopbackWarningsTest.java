package bindery.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class LoopbackWarningsTest {
  private static final String REMOTE = "n1=127.0.0.1:5471,n2=192.0.2.2:5471,n3=192.0.2.3:5471";

  private static NodeConfig config(String members, String api, String leasequery) throws Exception {
    return NodeConfig.load(
        Map.of(
            "members", members,
            "insecure", "true",
            "api.listen", api,
            "leasequery.listen", leasequery),
        Map.of(),
        null);
  }

  @Test
  void loopbackPorts_withRemoteMembers_warnWithTheRemedy() throws Exception {
    assertThat(LoopbackWarnings.of(config(REMOTE, "127.0.0.1:5470", "[::]:547")))
        .singleElement()
        .asString()
        .contains("api.listen is a loopback address", "feeders", "set api.listen to \"[::]:5470\"");
    assertThat(LoopbackWarnings.of(config(REMOTE, "[::]:5470", "127.0.0.1:547")))
        .singleElement()
        .asString()
        .contains("leasequery.listen is a loopback address", "relays");
  }

  @Test
  void ofRaftPort_ownNameResolvesToLoopback_warnsWithTheRemedy() throws Exception {
    assertThat(raftWarning(Map.of("members", "n1=localhost:5471,n2=192.0.2.2:5471")).orElseThrow())
        .contains(
            "loopback address", "member n2", "set raft.listen to \"[::]:5471\"", "/etc/hosts");
    assertThat(raftWarning(Map.of("members", "n1=127.0.1.1:5471,n2=192.0.2.2:5471")).orElseThrow())
        .contains("127.0.1.1:5471");
  }

  @Test
  void ofRaftPort_reachablePortOrSingleHost_doesNotWarn() throws Exception {
    assertThat(raftWarning(Map.of("members", REMOTE, "raft.listen", "0.0.0.0:5471"))).isEmpty();
    assertThat(raftWarning(Map.of("members", "n1=127.0.1.1:5471,n2=localhost:5481"))).isEmpty();
    assertThat(raftWarning(Map.of())).isEmpty();
  }

  private static Optional<String> raftWarning(Map<String, String> options) throws Exception {
    Map<String, String> flags = new HashMap<>(options);
    flags.putAll(Map.of("insecure", "true", "data", "data"));
    return LoopbackWarnings.ofRaftPort(NodeConfig.load(flags, Map.of(), null).identity());
  }

  @Test
  void reachablePortsOrSingleHostCluster_doNotWarn() throws Exception {
    assertThat(LoopbackWarnings.of(config(REMOTE, "[::]:5470", "[::]:547"))).isEmpty();
    assertThat(
            LoopbackWarnings.of(
                config("n1=127.0.0.1:5471,n2=[::1]:5481", "127.0.0.1:5470", "127.0.0.1:547")))
        .isEmpty();
  }
}
