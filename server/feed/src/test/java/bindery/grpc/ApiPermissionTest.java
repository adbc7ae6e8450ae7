package bindery.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.tls.Role;
import bindery.v1.AdminGrpc;
import bindery.v1.FeedGrpc;
import bindery.v1.LookupGrpc;
import bindery.v1.WatchGrpc;
import io.grpc.MethodDescriptor;
import io.grpc.health.v1.HealthGrpc;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests which roles may make which API calls. */
final class ApiPermissionTest {
  @Test
  void relayRole_mayCallNothing() {
    assertThat(ApiPermission.values()).noneMatch(permission -> permission.isGrantedTo(Role.RELAY));
  }

  @Test
  void backupRole_mayOnlySaveSnapshots() {
    Stream<String> allowed =
        Stream.of(
                AdminGrpc.getServiceDescriptor(),
                FeedGrpc.getServiceDescriptor(),
                LookupGrpc.getServiceDescriptor(),
                WatchGrpc.getServiceDescriptor(),
                HealthGrpc.getServiceDescriptor())
            .flatMap(service -> service.getMethods().stream())
            .filter(method -> ApiPermission.requiredFor(method).isGrantedTo(Role.BACKUP))
            .map(MethodDescriptor::getBareMethodName);

    assertThat(allowed).containsExactly("SaveSnapshot");
  }

  @Test
  void saveSnapshot_isRefusedToFeedersAndViewers() {
    ApiPermission required = ApiPermission.requiredFor(AdminGrpc.getSaveSnapshotMethod());

    assertThat(Arrays.stream(Role.values()).filter(required::isGrantedTo))
        .containsExactly(Role.NODE, Role.OPERATOR, Role.BACKUP);
  }
}
