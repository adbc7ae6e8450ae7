package bindery.feed;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.base.Scheduler;
import bindery.feed.link.ChangeLinksHandler;
import bindery.feed.link.LinkHandler;
import bindery.grpc.ApiCaller;
import bindery.grpc.Proposer;
import bindery.model.Ipv6Address;
import bindery.raft.Replica;
import bindery.store.ReadPoint;
import bindery.store.StoreView;
import bindery.store.apply.ApplyFixture;
import bindery.tls.CertificatePrincipal;
import bindery.tls.Role;
import bindery.v1.ChangeLinksRequest;
import bindery.v1.ChangeLinksResponse;
import bindery.v1.Link;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the link batches of a feeder that is restricted to one source, against a real store. */
final class ChangeLinksHandlerTest {
  private static final ApiCaller FEEDER =
      new ApiCaller(
          Optional.of(new CertificatePrincipal(Role.FEEDER, "kea-1", Set.of("kea1"))),
          reason -> {});

  private final ApplyFixture store;
  private final ChangeLinksHandler handler;
  private Runnable beforeEntry = () -> {};

  ChangeLinksHandlerTest(@TempDir Path directory) {
    store = new ApplyFixture(directory);
    store.addLink("foreign", "2001:db8::/48");
    Proposer proposer =
        command -> {
          assertThat(command.getSerializedSize()).isLessThan(Replica.COMMAND_BYTES_MAX);
          beforeEntry.run();
          return CompletableFuture.completedFuture(store.apply(command.toBuilder()));
        };
    handler =
        new ChangeLinksHandler(
            proposer,
            new LinkHandler(
                proposer,
                () -> CompletableFuture.completedFuture(new ReadPoint(0, 0, 0)),
                store::view,
                Scheduler.system()));
  }

  @AfterEach
  void close() {
    store.close();
  }

  // Subnet 0 overlaps the foreign link.
  private static ChangeLinksRequest.Builder puts(int... subnets) {
    ChangeLinksRequest.Builder request = ChangeLinksRequest.newBuilder();
    for (int id : subnets) {
      Link.Builder link = Link.newBuilder().setName("kea1/" + id);
      link.addSubnetsBuilder().setSource("kea1").setSubnetId(id);
      link.addPrefixesBuilder()
          .setLength(64)
          .setAddress(
              ByteString.copyFrom(Ipv6Address.parse("2001:db8:%x::".formatted(id)).toArray()));
      request.addChangesBuilder().getPutBuilder().setLink(link);
    }
    return request;
  }

  private Status.Code call(ChangeLinksRequest.Builder request) throws Exception {
    CompletableFuture<Status> status = new CompletableFuture<>();
    handler.handle(
        request.build(),
        FEEDER,
        new StreamObserver<>() {
          @Override
          public void onNext(ChangeLinksResponse response) {}

          @Override
          public void onError(Throwable error) {
            status.complete(Status.fromThrowable(error));
          }

          @Override
          public void onCompleted() {
            status.complete(Status.OK);
          }
        });
    return status.get(2, TimeUnit.MINUTES).getCode();
  }

  private int linkCount() {
    try (StoreView view = store.view()) {
      return view.topology().links().size();
    }
  }

  @Test
  void ownLinks_shareEntries() throws Exception {
    long before = store.index();

    assertThat(call(puts(IntStream.rangeClosed(1, 6_000).toArray()))).isEqualTo(Status.Code.OK);

    assertThat(store.index() - before).isEqualTo(2);
    assertThat(linkCount()).isEqualTo(6_001);
  }

  @Test
  void overlapOrDeletion_changesNothing() throws Exception {
    ChangeLinksRequest.Builder deletion = puts(1);
    deletion.addChangesBuilder().getDeleteBuilder().setName("foreign");

    assertThat(call(puts(1, 0))).isEqualTo(Status.Code.UNIMPLEMENTED);
    assertThat(call(deletion)).isEqualTo(Status.Code.UNIMPLEMENTED);
    assertThat(linkCount()).isOne();
  }

  @Test
  void linkChangedAfterThePermissionCheck_abortsTheBatch() throws Exception {
    beforeEntry = () -> store.addLink("late", "2001:db8:1::/48");

    assertThat(call(puts(1, 2))).isEqualTo(Status.Code.ABORTED);
    assertThat(linkCount()).isEqualTo(2);
  }
}
