package bindery.kea;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.api.LinkClient;
import bindery.api.ServerList;
import bindery.model.Ipv6Address;
import bindery.tls.LogLines;
import bindery.v1.Link;
import bindery.v1.Prefix;
import bindery.v1.SourceSubnet;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** By a clock that the test moves. */
final class LinkWatchTest {
  private final Path file;
  private final FakeCluster cluster = new FakeCluster();
  private final ServerList servers = new ServerList(List.of(cluster.address()));
  private final List<String> told = new ArrayList<>();
  private final LinkWatch watch;
  private long nanos = 1;
  private int asked;
  private Answer answer = () -> configuration(1);

  private interface Answer {
    JsonNode get() throws IOException;
  }

  LinkWatchTest(@TempDir Path folder) throws IOException {
    file = folder.resolve("kea-dhcp6.conf");
    watch = watch(new ConfigPath(file));
  }

  private LinkWatch watch(ConfigOrigin origin) {
    LinkClient client = new LinkClient(servers, Duration.ofSeconds(5));
    return new LinkWatch(origin, "kea1", new LinkImport(client, told::add), told::add, () -> nanos);
  }

  private LinkWatch ofKea() {
    return watch(
        new ConfigGet(
            "kea",
            () -> {
              asked++;
              return answer.get();
            },
            "(name a file)",
            () -> nanos));
  }

  private static JsonNode configuration(int id) {
    try {
      return JsonMapper.builder()
          .build()
          .readTree(
              """
              { "result": 0, "arguments": { "hash": "%d",
                "Dhcp6": { "subnet6": [ { "id": %d, "subnet": "2001:db8:%d::/64" } ] } } }
              """
                  .formatted(id, id, id));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void pass(Duration time) {
    nanos += time.toNanos();
  }

  @Test
  void look_unauthenticated_isRetriedAtTheNextLook() throws Exception {
    LinkWatch asking = ofKea();
    cluster.refuse(Status.UNAUTHENTICATED);
    assertThat(asking.look()).isFalse();

    cluster.accept();
    assertThat(asking.look()).isTrue();
    assertThat(cluster.links()).containsExactly("kea1/1");
  }

  @Test
  void look_askingKea_importsTwiceAMinuteWhatHasChanged() throws Exception {
    LinkWatch asking = ofKea();
    assertThat(asking.look()).isTrue();
    assertThat(asking.look()).isTrue();
    assertThat(asked).isEqualTo(1);
    assertThat(cluster.links()).containsExactly("kea1/1");

    pass(Duration.ofSeconds(30));
    assertThat(asking.look()).isTrue();
    assertThat(asked).isEqualTo(2);
    assertThat(told).hasSize(2); // unchanged

    answer = () -> configuration(2);
    pass(Duration.ofSeconds(30));
    assertThat(asking.look()).isTrue();
    assertThat(cluster.links()).containsExactlyInAnyOrder("kea1/1", "kea1/2");
  }

  @Test
  void look_keaRefuses_isNoFaultAndAskedAgainInAnHour() throws Exception {
    answer =
        () -> {
          throw new KeaRefusedException("kea: result 403");
        };
    LinkWatch asking = ofKea();
    assertThat(asking.look()).isTrue();
    pass(Duration.ofMinutes(59));
    assertThat(asking.look()).isTrue();
    assertThat(asked).isEqualTo(1);

    answer = () -> configuration(1);
    pass(Duration.ofMinutes(1));
    assertThat(asking.look()).isTrue();
    assertThat(cluster.links()).containsExactly("kea1/1");
  }

  // Kea makes its whole configuration for each question.
  @Test
  void look_noClusterToAsk_asksKeaOnce() throws Exception {
    cluster.close();
    LinkWatch asking = ofKea();
    assertThat(asking.look()).isFalse();
    assertThat(asking.look()).isFalse();
    assertThat(asked).isEqualTo(1);
  }

  @Test
  void look_noKeaToAsk_isToBeTriedSoon() throws Exception {
    answer =
        () -> {
          throw new ConnectException("kea: nobody there");
        };
    LinkWatch asking = ofKea();
    assertThat(asking.look()).isFalse();
    answer = () -> configuration(1);
    assertThat(asking.look()).isTrue();
    assertThat(cluster.links()).containsExactly("kea1/1");
  }

  @Test
  void look_keaFails_isAskedAgainInSeconds() throws Exception {
    answer =
        () -> {
          throw new IOException("kea: no answer within 20000 ms");
        };
    LinkWatch asking = ofKea();
    assertThat(asking.look()).isTrue();
    assertThat(asking.look()).isTrue();
    assertThat(asked).isEqualTo(1);
    answer = () -> configuration(1);
    pass(Duration.ofSeconds(5));
    assertThat(asking.look()).isTrue();
    assertThat(cluster.links()).containsExactly("kea1/1");
  }

  @AfterEach
  void close() {
    servers.close();
    cluster.close();
  }

  private void write(int id, String prefix) throws IOException {
    Files.writeString(
        file,
        "{ \"Dhcp6\": { \"subnet6\": [ { \"id\": %d, \"subnet\": \"%s\" } ] } }"
            .formatted(id, prefix));
  }

  @Test
  void look_unchangedContent_importsOnce() throws Exception {
    write(1, "2001:db8:1::/64");
    assertThat(watch.look()).isTrue();
    assertThat(told).hasSize(2).contains("new kea1/1");
    Files.setLastModifiedTime(file, FileTime.fromMillis(1));
    assertThat(watch.look()).isTrue();

    assertThat(told).hasSize(2);
  }

  @Test
  void look_subnetThatCannotBeTaken_isNamedOnceAndHoldsUpNoOther() throws Exception {
    try (LogLines log = new LogLines(LinkWatch.class)) {
      for (int id = 1; id <= 2; id++) {
        Files.writeString(
            file,
            """
            { "Dhcp6": { "subnet6": [ { "id": 9, "subnet": "2001:db8:9::" },
              { "id": %d, "subnet": "2001:db8:%d::/64" } ] } }
            """
                .formatted(id, id));
        assertThat(watch.look()).isTrue();
      }
      assertThat(cluster.links()).containsExactlyInAnyOrder("kea1/1", "kea1/2");
      assertThat(log.lines())
          .singleElement()
          .asString()
          .contains(
              "event=subnets_left_out", "subnet 2001:db8:9::, Dhcp6.subnet6[0].subnet: not an");
    }
  }

  @Test
  void look_feederThatMayDeleteNone_mergesLinksAllTheSame() throws Exception {
    cluster.refuseDeletions();
    Files.writeString(
        file,
        """
        { "Dhcp6": { "subnet6": [ { "id": 1, "subnet": "2001:db8:1::/64" },
          { "id": 2, "subnet": "2001:db8:2::/64" }, { "id": 3, "subnet": "2001:db8:3::/64" } ] } }
        """);
    assertThat(watch.look()).isTrue();
    Files.writeString(
        file,
        """
        { "Dhcp6": { "shared-networks": [ { "name": "net", "subnet6": [
          { "id": 1, "subnet": "2001:db8:1::/64" },
          { "id": 2, "subnet": "2001:db8:2::/64" }, { "id": 3, "subnet": "2001:db8:3::/64" } ] } ] } }
        """);
    try (LogLines log = new LogLines(LinkWatch.class)) {
      assertThat(watch.look()).isTrue();
      assertThat(told).last().asString().contains("0 new, 3 changed, 0 unchanged, 2 refused");
      assertThat(log.lines())
          .hasSize(2)
          .allSatisfy(
              line -> assertThat(line).contains("event=link_refused", "bindery link delete"));

      pass(Duration.ofMinutes(1));
      assertThat(watch.look()).isTrue();
      assertThat(told).last().asString().contains("0 new, 3 changed");
    }
  }

  @Test
  void look_fileThatNamesADatabase_asksKeaForTheRest() throws Exception {
    Files.writeString(
        file,
        """
        { "Dhcp6": { "config-control": { "config-databases": [ { "type": "mysql" } ] },
          "subnet6": [ { "id": 1, "subnet": "2001:db8:1::/64" } ] } }
        """);
    answer =
        () -> {
          throw new ConnectException("kea: nobody there");
        };
    ConfigGet kea = new ConfigGet("kea", () -> answer.get(), "(name a file)", () -> nanos);
    LinkWatch choosing = watch(new ConfigChoice(new ConfigPath(file), kea));
    try (LogLines log = new LogLines(LinkWatch.class)) {
      assertThat(choosing.look()).isTrue();
      assertThat(cluster.links()).containsExactly("kea1/1");
      assertThat(log.lines())
          .singleElement()
          .asString()
          .contains("event=subnets_left_out " + file + " has config-databases");

      answer = () -> configuration(2);
      pass(Duration.ofSeconds(30));
      assertThat(choosing.look()).isTrue();
      assertThat(cluster.links()).containsExactlyInAnyOrder("kea1/1", "kea1/2");
    }
  }

  @Test
  void look_refusedLink_isNamedOnceAndHoldsUpNoOther() throws Exception {
    List<String> put = new ArrayList<>();
    cluster.judgeLinksBy(
        link -> {
          put.add(link.getName());
          return link.getName().equals("kea1/1")
              ? Optional.of("may not put link kea1/1")
              : Optional.empty();
        });
    Files.writeString(
        file,
        """
        { "Dhcp6": { "subnet6": [ { "id": 1, "subnet": "2001:db8:1::/64" },
          { "id": 2, "subnet": "2001:db8:2::/64" } ] } }
        """);
    try (LogLines log = new LogLines(LinkWatch.class)) {
      assertThat(watch.look()).isTrue();
      assertThat(cluster.links()).containsExactly("kea1/2");
      assertThat(told).contains("new kea1/2").last().asString().contains("1 new", "1 refused");

      // Tried again after a minute, then after two.
      pass(Duration.ofMinutes(1));
      assertThat(watch.look()).isTrue();
      pass(Duration.ofMinutes(1));
      assertThat(watch.look()).isTrue();
      assertThat(put).containsExactly("kea1/1", "kea1/2", "kea1/1");
      assertThat(log.lines())
          .singleElement()
          .asString()
          .contains("event=link_refused link kea1/1: ", "may not put", "bindery link put");

      cluster.judgeLinksBy(link -> Optional.empty());
      pass(Duration.ofMinutes(1));
      assertThat(watch.look()).isTrue();
      assertThat(cluster.links()).containsExactlyInAnyOrder("kea1/1", "kea1/2");
    }
  }

  @Test
  void look_otherServerOfThePairIsFaster_joinsItsLink() throws Exception {
    write(1, "2001:db8:1::/64");
    Link theirs =
        Link.newBuilder()
            .setName("kea2/1")
            .addPrefixes(
                Prefix.newBuilder()
                    .setAddress(ByteString.copyFrom(Ipv6Address.parse("2001:db8:1::").toArray()))
                    .setLength(64))
            .addSubnets(SourceSubnet.newBuilder().setSource("kea2").setSubnetId(1))
            .build();
    cluster.judgeLinksBy(
        link -> {
          boolean isNew = link.getName().equals("kea1/1");
          if (isNew) {
            cluster.have(theirs);
          }
          return isNew ? Optional.of("overlaps link kea2/1") : Optional.empty();
        });

    assertThat(watch.look()).isTrue();
    assertThat(cluster.links()).containsExactly("kea2/1");
    assertThat(told).containsExactly("changed kea2/1", told.get(1));
    assertThat(told.get(1)).endsWith("0 new, 1 changed, 0 unchanged");
  }

  @Test
  void look_everyLinkIsRefusedAlike_isOneFault() throws Exception {
    List<String> put = new ArrayList<>();
    cluster.judgeLinksBy(
        link -> {
          put.add(link.getName());
          return Optional.of("viewer wall may not PutLink");
        });
    Files.writeString(
        file,
        """
        { "Dhcp6": { "subnet6": [ { "id": 1, "subnet": "2001:db8:1::/64" },
          { "id": 2, "subnet": "2001:db8:2::/64" }, { "id": 3, "subnet": "2001:db8:3::/64" } ] } }
        """);
    try (LogLines log = new LogLines(LinkWatch.class)) {
      assertThat(watch.look()).isTrue();
      assertThat(put).hasSize(2);
      assertThat(log.lines())
          .singleElement()
          .asString()
          .contains("event=links_not_imported", "viewer wall may not PutLink");
    }
  }

  @Test
  void look_noFile_isToldAndMended() throws Exception {
    assertThat(watch.look()).isTrue();
    write(1, "2001:db8:1::/64");
    assertThat(watch.look()).isTrue();

    assertThat(cluster.links()).containsExactly("kea1/1");
  }

  @Test
  void look_noClusterToAsk_isToBeTriedSoon() throws Exception {
    write(1, "2001:db8:1::/64");
    cluster.close();

    assertThat(watch.look()).isFalse();
    assertThat(watch.look()).isFalse();
  }
}
