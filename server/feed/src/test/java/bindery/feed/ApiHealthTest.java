package bindery.feed;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.model.HostPort;
import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the gRPC health service of the API server. */
final class ApiHealthTest {
  private FeedServerFixture api;
  private ManagedChannel channel;

  @BeforeEach
  void start() {
    api = FeedServerFixture.start(new FakeLog());
    HostPort address = api.address();
    channel = NettyChannelBuilder.forAddress(address.host(), address.port()).usePlaintext().build();
  }

  @AfterEach
  void stop() throws InterruptedException {
    channel.shutdownNow().awaitTermination(5, TimeUnit.SECONDS);
    api.close();
  }

  private ServingStatus check(String service) {
    return HealthGrpc.newBlockingStub(channel)
        .withDeadlineAfter(10, TimeUnit.SECONDS)
        .check(HealthCheckRequest.newBuilder().setService(service).build())
        .getStatus();
  }

  @Test
  void health_followsReadiness_exceptForTheAdminService() {
    assertThat(check("")).isEqualTo(ServingStatus.NOT_SERVING);
    assertThat(check("bindery.v1.Admin")).isEqualTo(ServingStatus.SERVING);

    api.setReady(true);
    assertThat(check("")).isEqualTo(ServingStatus.SERVING);
    assertThat(check("bindery.v1.Feed")).isEqualTo(ServingStatus.SERVING);

    api.setReady(false);
    assertThat(check("")).isEqualTo(ServingStatus.NOT_SERVING);
    assertThat(check("bindery.v1.Feed")).isEqualTo(ServingStatus.NOT_SERVING);
    assertThat(check("bindery.v1.Admin")).isEqualTo(ServingStatus.SERVING);
  }
}
