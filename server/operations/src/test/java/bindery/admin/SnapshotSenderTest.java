package bindery.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import bindery.FreePorts;
import bindery.admin.health.FakeReadiness;
import bindery.base.LocalUsers;
import bindery.base.Member;
import bindery.log.v1.Settings;
import bindery.raft.Replica;
import bindery.raft.model.ReplicaOptions;
import bindery.store.rocks.StoreOptions;
import bindery.v1.AdminGrpc;
import bindery.v1.SaveSnapshotRequest;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that no snapshot is sent before the cluster is bootstrapped. */
@Tag("slow")
final class SnapshotSenderTest {
  /**
   * Returns options for a member whose only peer never starts, so that bootstrap cannot complete.
   */
  private static ReplicaOptions options(Path directory) throws IOException {
    Member self = new Member("n1", FreePorts.nextAddress());
    return new ReplicaOptions(
        new ReplicaOptions.MemberIdentity(
            "test",
            "n1",
            directory,
            self.address(),
            List.of(self, new Member("n2", FreePorts.nextAddress())),
            false),
        new ReplicaOptions.Timing(Duration.ofMillis(300), Duration.ofSeconds(1)),
        new ReplicaOptions.Snapshots(64L << 20, Duration.ofMinutes(5), 100),
        0,
        new StoreOptions(8L << 20, 1L << 20),
        Settings.getDefaultInstance(),
        Optional.empty(),
        LocalUsers.ALL);
  }

  @Test
  void save_beforeBootstrap_isUnavailable(@TempDir Path directory) throws Exception {
    try (Replica replica = Replica.start(options(directory), failure -> {});
        AdminService service =
            new AdminService(
                replica,
                new NodeInfo(
                    "n1",
                    "test",
                    () -> 0,
                    () -> 0,
                    new FakeReadiness(),
                    List::of,
                    Settings::getDefaultInstance))) {
      Server server =
          NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
              .addService(service)
              .build()
              .start();
      ManagedChannel channel =
          NettyChannelBuilder.forAddress("127.0.0.1", server.getPort()).usePlaintext().build();
      try {
        StatusRuntimeException refused =
            catchThrowableOfType(
                StatusRuntimeException.class,
                () ->
                    AdminGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(30, TimeUnit.SECONDS)
                        .saveSnapshot(SaveSnapshotRequest.newBuilder().setLocal(true).build())
                        .forEachRemaining(chunk -> {}));

        assertThat(refused).isNotNull();
        assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(refused).hasMessageContaining("has not been bootstrapped yet");
      } finally {
        channel.shutdownNow().awaitTermination(5, TimeUnit.SECONDS);
        server.shutdownNow().awaitTermination(5, TimeUnit.SECONDS);
      }
    }
  }
}
