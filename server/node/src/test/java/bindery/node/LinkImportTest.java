package bindery.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.apiclient.ApiException;
import bindery.apiclient.LinkClient;
import bindery.apiclient.ServerList;
import bindery.kea.config.KeaLink;
import bindery.kea.link.LinkImporter;
import bindery.model.HostPort;
import bindery.model.Ipv6Prefix;
import bindery.v1.FeedGrpc;
import bindery.v1.Link;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks against a real node that an import of Kea's links applies all of them or none. */
@Tag("slow")
final class LinkImportTest {
  private static KeaLink link(String name, int subnet) {
    return new KeaLink(
        name,
        List.of(Ipv6Prefix.parse("2001:db8:" + Integer.toHexString(subnet) + "::/64")),
        List.of(),
        List.of(),
        List.of((long) subnet),
        List.of());
  }

  /** Returns the node's servers, with an action between a plan and its changes. */
  private static ServerList beforeChanges(SingleNodeCluster node, Runnable action) {
    ClientInterceptor interceptor =
        new ClientInterceptor() {
          @Override
          public <Q, R> ClientCall<Q, R> interceptCall(
              MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            if (method.equals(FeedGrpc.getChangeLinksMethod())) {
              action.run();
            }
            return next.newCall(method, options);
          }
        };
    return ServerList.forChannel(
        HostPort.parse(node.apiAddress()),
        ManagedChannelBuilder.forTarget(node.apiAddress())
            .usePlaintext()
            .intercept(interceptor)
            .build());
  }

  @Test
  void apply_sameSubnetAsAConcurrentImport_joinsItsLink_butKeepsAnOperatorsOverlap(
      @TempDir Path directory) throws Exception {
    try (SingleNodeCluster node = SingleNodeCluster.start(directory);
        ServerList servers = new ServerList(List.of(HostPort.parse(node.apiAddress())))) {
      LinkClient client = new LinkClient(servers, Duration.ofSeconds(60));
      FutureTask<LinkImporter.Result> east =
          new FutureTask<>(
              () ->
                  new LinkImporter(client, line -> {})
                      .apply(List.of(link("east/1", 1)), true, "east"));
      List<KeaLink> westLinks = List.of(link("west/1", 1), link("west/2", 2));
      try (ServerList slow = beforeChanges(node, east)) {
        LinkImporter west =
            new LinkImporter(new LinkClient(slow, Duration.ofSeconds(60)), line -> {});

        assertThat(west.apply(westLinks, true, "west").deleted()).containsExactly("west/1");
        assertThat(east.get().added()).containsExactly("east/1");
        List<Link> merged = client.list().getLinksList();
        assertThat(merged).extracting(Link::getName).containsExactly("east/1", "west/2");
        assertThat(merged).extracting(Link::getSubnetsCount).containsExactly(2, 1);
        assertThat(west.apply(westLinks, true, "west").hasChanges()).isFalse();

        Link shared = merged.get(0);
        var unused = client.put(shared.toBuilder().removeSubnets(1).build(), OptionalLong.empty());
        unused =
            client.put(
                shared.toBuilder().setName("west/1").removeSubnets(0).build(),
                OptionalLong.empty());
        assertThat(west.apply(westLinks, true, "west").hasChanges()).isFalse();
      }
    }
  }

  @Test
  void apply_thousandsOfLinksAndAnInvalidOne_takesFewEntriesAndLines(@TempDir Path directory)
      throws Exception {
    List<KeaLink> links =
        IntStream.rangeClosed(1, 10_000)
            .mapToObj(i -> link(i == 50 ? "no name" : "kea/" + i, i))
            .toList();
    List<String> messages = new ArrayList<>();
    try (SingleNodeCluster node = SingleNodeCluster.start(directory);
        ServerList servers = new ServerList(List.of(HostPort.parse(node.apiAddress())))) {
      LinkClient client = new LinkClient(servers, Duration.ofSeconds(60));

      LinkImporter.Result result =
          new LinkImporter(client, messages::add).apply(links, true, "kea");

      assertThat(result.summary()).isEqualTo("9999 new, 0 changed, 0 unchanged, 1 refused");
      assertThat(messages).isEmpty();
      assertThat(client.list().getLinksCount()).isEqualTo(9_999);
      assertThat(client.list().getRevision()).isLessThan(1_000);
    }
  }

  @Test
  void apply_manyLinksOrAnInvalidOne_isAllOrNothing(@TempDir Path directory) throws Exception {
    List<KeaLink> links =
        new ArrayList<>(IntStream.rangeClosed(1, 500).mapToObj(i -> link("kea/" + i, i)).toList());
    List<String> messages = new ArrayList<>();
    try (SingleNodeCluster node = SingleNodeCluster.start(directory);
        ServerList servers = new ServerList(List.of(HostPort.parse(node.apiAddress())))) {
      LinkClient client = new LinkClient(servers, Duration.ofSeconds(60));
      List<KeaLink> partlyInvalid =
          List.of(link("kea/1", 1), link("no name", 2), link("x".repeat(200), 3));

      assertThatThrownBy(
              () -> LinkImporter.atomic(client, messages::add).apply(partlyInvalid, true, "kea"))
          .isInstanceOf(ApiException.class)
          .hasMessageContaining("link no name: ")
          .hasMessageContaining("; link xxx");
      assertThat(messages).isEmpty();
      assertThat(client.list().getLinksList()).isEmpty();

      LinkImporter.Result outcome =
          LinkImporter.atomic(client, messages::add).apply(links, true, "kea");
      assertThat(outcome.summary()).isEqualTo("500 new, 0 changed, 0 unchanged");

      // Renumbered: each subnet id now belongs to another link.
      List<KeaLink> renumbered =
          IntStream.rangeClosed(2, 500)
              .mapToObj(
                  i ->
                      new KeaLink(
                          "kea/" + (i - 1),
                          links.get(i - 1).prefixes(),
                          List.of(),
                          List.of(),
                          List.of(i - 1L),
                          List.of()))
              .toList();
      assertThat(
              LinkImporter.atomic(client, messages::add).apply(renumbered, true, "kea").refused())
          .isEmpty();
      assertThat(
              LinkImporter.atomic(client, messages::add)
                  .apply(renumbered, true, "kea")
                  .hasChanges())
          .isFalse();
      assertThat(client.list().getLinksList())
          .filteredOn(stored -> stored.getName().equals("kea/500"))
          .extracting(Link::getPrefixesCount)
          .containsExactly(1);
    }
  }
}
