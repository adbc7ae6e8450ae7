package bindery.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import bindery.FreePorts;
import bindery.base.LocalUsers;
import bindery.base.Member;
import bindery.cli.cert.TestCertificates;
import bindery.log.v1.Settings;
import bindery.node.config.TlsConfig;
import bindery.raft.ProposalSender;
import bindery.raft.Replica;
import bindery.raft.ReplicaParts;
import bindery.raft.model.MemberChange;
import bindery.raft.model.PeerTls;
import bindery.raft.model.ReplicaOptions;
import bindery.raft.model.ReplicaStatus;
import bindery.raft.peer.PeerClient;
import bindery.raft.peer.PeerSecurity;
import bindery.store.rocks.StoreOptions;
import bindery.tls.CapturedLog;
import bindery.tls.Role;
import bindery.tls.TlsFiles;
import bindery.tls.ValidityPolicy;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests certificate authentication between three real replicas. */
final class MemberTlsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  // Handshakes can take a second on a busy machine, and an election would end a member change.
  private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(2_500);

  @TempDir private Path directory = Path.of("");

  private final CapturedLog refusals = CapturedLog.ofTlsRejections();
  private final ConcurrentLinkedQueue<String> failures = new ConcurrentLinkedQueue<>();
  private final List<AutoCloseable> resources = new ArrayList<>();
  private final List<Member> members = new ArrayList<>();
  private TestCertificates edge;

  @BeforeEach
  void createCaAndMembers() throws Exception {
    edge = new TestCertificates(directory.resolve("ca"), "edge");
    for (String name : List.of("n1", "n2", "n3")) {
      members.add(new Member(name, FreePorts.nextAddress()));
    }
  }

  @AfterEach
  void stop() throws Exception {
    refusals.close();
    for (AutoCloseable each : resources) {
      each.close();
    }
  }

  private PeerTls peerTls(TlsFiles files, String name) throws IOException {
    NodeTls tls = NodeTls.start(files, "edge", name);
    resources.add(tls);
    return tls.peerTls();
  }

  // A connection can outlast a certificate, and a member presents its new one only on reconnect.
  @Test
  void certificate_expiresWhileConnected_stillIdentifiesTheMember() throws Exception {
    PeerTls tls = peerTls(edge.node("n1", "127.0.0.1"), "n1");
    X509Certificate expired = certificate(edge.expired("n2", "127.0.0.1"));
    assertThat(tls.nodeName(expired)).isEqualTo("n2");
    assertThatThrownBy(
            () ->
                tls.trustManager(endpoint -> Set.of())
                    .checkClientTrusted(new X509Certificate[] {expired}, "UNKNOWN"))
        .isInstanceOf(CertificateException.class);
  }

  private static X509Certificate certificate(TlsFiles files) throws Exception {
    try (InputStream in = Files.newInputStream(files.certificate())) {
      return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
    }
  }

  private Replica start(String name, Optional<PeerTls> tls) throws IOException {
    Member self =
        members.stream().filter(member -> member.name().equals(name)).findFirst().orElseThrow();
    return start(self, members, false, tls);
  }

  private Replica start(Member self, List<Member> known, boolean joins, Optional<PeerTls> tls)
      throws IOException {
    String name = self.name();
    Replica replica =
        Replica.start(
            new ReplicaOptions(
                new ReplicaOptions.MemberIdentity(
                    "edge", name, directory.resolve(name), self.address(), known, joins),
                new ReplicaOptions.Timing(ELECTION_TIMEOUT, Duration.ofSeconds(30)),
                new ReplicaOptions.Snapshots(64L << 20, Duration.ofMinutes(5), 100),
                0,
                new StoreOptions(8L << 20, 1L << 20),
                Settings.newBuilder().setRetainEndedSeconds(60).build(),
                tls,
                LocalUsers.ALL),
            failures::add);
    return replica;
  }

  private Replica closeLater(Replica replica) {
    resources.add(0, replica);
    return replica;
  }

  private static void awaitBarrier(Replica replica) {
    await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .until(() -> replica.barrier().get(5, TimeUnit.SECONDS) != null);
  }

  private static long lastSeenMillis(Replica observer, String member) {
    return observer.status().members().stream()
        .filter(status -> status.member().name().equals(member))
        .mapToLong(ReplicaStatus.MemberStatus::lastSeenMillis)
        .findFirst()
        .orElse(-1);
  }

  private void assertRefusalLogged(String... fragments) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(refusals.lines())
                    .anySatisfy(
                        line ->
                            assertThat(line)
                                .startsWith("WARN event=tls_refused port=raft")
                                .contains(fragments)));
  }

  // The first two certificates name a wrong host: members are identified by name, not by address.
  @Test
  @Tag("slow")
  void member_withWrongCertificateOrNoTls_isRejectedWhileOthersContinue() throws Exception {
    Replica one =
        closeLater(start("n1", Optional.of(peerTls(edge.node("n1", "elsewhere.example"), "n1"))));
    Replica two =
        closeLater(start("n2", Optional.of(peerTls(edge.node("n2", "elsewhere.example"), "n2"))));
    awaitBarrier(one);
    awaitBarrier(two);
    assertThat(refusals.lines()).isEmpty();

    // Signed by this cluster's CA, but for another node name.
    try (Replica three = start("n3", Optional.of(peerTls(edge.node("n9", "127.0.0.1"), "n9")))) {
      assertRefusalLogged("presented the certificate of n9 (expected the certificate of n3");
      assertRefusalLogged("a node with the certificate of n9 identifies itself as n3");
      assertThat(three.status().leader()).isEmpty();
    }
    try (CapturedLog heartbeatLog = CapturedLog.of("bindery.raft.peer.PeerHeartbeats");
        Replica three = start("n3", Optional.empty())) {
      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () ->
                  assertThat(heartbeatLog.lines())
                      .anySatisfy(
                          line ->
                              assertThat(line)
                                  .startsWith(
                                      "ERROR event=member-tls-failed the TLS connection to member n3 failed")
                                  .contains("not an SSL/TLS record")));
      assertThat(three.status().leader()).isEmpty();
    }
    assertThat(lastSeenMillis(one, "n3")).isEqualTo(-1);
    assertThat(lastSeenMillis(two, "n3")).isEqualTo(-1);
    assertThat(failures).isEmpty();
  }

  // Follows the procedure for a compromised key: revoke the certificate and issue a new one.
  @Test
  @Tag("slow")
  void member_certificateRevoked_isExcludedUntilItHasANewOne() throws Exception {
    edge.revoke();
    Optional<Path> crl = Optional.of(edge.crl());
    Replica one =
        closeLater(
            start("n1", Optional.of(peerTls(edge.node("n1", "127.0.0.1").withCrl(crl), "n1"))));
    Replica two =
        closeLater(
            start("n2", Optional.of(peerTls(edge.node("n2", "127.0.0.1").withCrl(crl), "n2"))));
    Replica three =
        closeLater(start("n3", Optional.of(peerTls(edge.node("n3", "127.0.0.1"), "n3"))));
    for (Replica each : List.of(one, two, three)) {
      awaitBarrier(each);
    }

    try (CapturedLog crlLog = CapturedLog.of("bindery.tls.ReloadingCrls")) {
      edge.revoke("n3");
      await().atMost(TIMEOUT).until(() -> crlLog.lines().size() == members.size());
    }

    assertRefusalLogged("the certificate of CN=n3", "is revoked by its CA");
    for (String other : List.of("n1", "n2")) {
      await().atMost(TIMEOUT).until(() -> lastSeenMillis(three, other) > 3_000);
    }
    awaitBarrier(one);
    awaitBarrier(two);
    // Its read index stream was opened before the revocation.
    assertThat(three.barrier()).failsWithin(TIMEOUT);
    // So was the leader's stream of log entries.
    long written = one.loggedBarrier().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS).revision();
    await()
        .during(Duration.ofSeconds(1))
        .until(() -> ReplicaParts.of(three).ratis.log().getNextIndex() <= written);

    edge.node("n3", "127.0.0.1");
    await().atMost(TIMEOUT).until(() -> lastSeenMillis(three, "n1") < 3_000);
    awaitBarrier(three);
    assertThat(failures).isEmpty();
  }

  // The caller sends no name, so only its certificate identifies it.
  @Test
  @Tag("slow")
  void propose_memberRemovedWhileItsStreamIsOpen_isRefused() throws Exception {
    Replica one = closeLater(start("n1", Optional.of(peerTls(edge.node("n1", "127.0.0.1"), "n1"))));
    closeLater(start("n2", Optional.of(peerTls(edge.node("n2", "127.0.0.1"), "n2"))));
    awaitBarrier(one);
    Member leader = members.get(one.status().leader().equals("n1") ? 0 : 1);
    PeerSecurity three =
        new PeerSecurity(
            Optional.of(peerTls(edge.node("n3", "127.0.0.1"), "n3")), endpoint -> Set.of());
    try (PeerClient client = new PeerClient(leader.address(), three)) {
      ProposalSender stream = new ProposalSender(client);
      assertThat(stream.propose()).isEqualTo("APPLIED");

      one.changeMembers(new MemberChange.Remove("n3")).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);

      String refusal = "member " + leader.name() + " does not list n3 as a member";
      await().untilAsserted(() -> assertThat(stream.propose()).contains(refusal));
      assertThat(new ProposalSender(client).propose()).contains(refusal);
    }
  }

  // No outage makes the members reconnect here, yet their connections have the old certificates.
  @Test
  @Tag("slow")
  void member_oldCertificateRevokedAfterRenewal_keepsReplicating() throws Exception {
    List<Replica> replicas = new ArrayList<>();
    for (String name : List.of("n1", "n2", "n3")) {
      replicas.add(
          closeLater(start(name, Optional.of(peerTls(edge.node(name, "127.0.0.1"), name)))));
    }
    replicas.forEach(MemberTlsTest::awaitBarrier);
    String follower = replicas.get(0).status().leader().equals("n3") ? "n2" : "n3";
    BigInteger old = certificate(edge.files(follower)).getSerialNumber();
    try (CapturedLog tlsLog = CapturedLog.of("bindery.tls.ReloadingTls");
        CapturedLog crlLog = CapturedLog.of("bindery.tls.ReloadingCrls")) {
      edge.node(follower, "127.0.0.1");
      await().atMost(TIMEOUT).until(() -> !tlsLog.lines().isEmpty());
      edge.revoke(List.of(old), Instant.now().plus(Duration.ofHours(1)));
      await().atMost(TIMEOUT).until(() -> crlLog.lines().size() == replicas.size());
    }

    long written =
        replicas.get(0).loggedBarrier().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS).revision();

    for (Replica each : replicas) {
      assertThat(each.awaitApplied(written, TIMEOUT)).succeedsWithin(TIMEOUT);
    }
    assertThat(failures).isEmpty();
  }

  // A machine with a new disk, and therefore a new name and certificate.
  @Test
  @Tag("slow")
  void replace_atTheSameAddress_acceptsTheNewCertificate() throws Exception {
    Replica one = closeLater(start("n1", Optional.of(peerTls(edge.node("n1", "127.0.0.1"), "n1"))));
    Replica two = closeLater(start("n2", Optional.of(peerTls(edge.node("n2", "127.0.0.1"), "n2"))));
    start("n3", Optional.of(peerTls(edge.node("n3", "127.0.0.1"), "n3"))).close();
    awaitBarrier(one);
    awaitBarrier(two);
    Member replacement = new Member("n4", members.get(2).address());
    List<Member> known = List.of(members.get(0), members.get(1), replacement);
    Replica four =
        closeLater(
            start(
                replacement,
                known,
                true,
                Optional.of(peerTls(edge.node("n4", "127.0.0.1"), "n4"))));

    one.changeMembers(new MemberChange.Replace("n3", "n4", replacement.address()))
        .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);

    awaitBarrier(four);
    assertThat(one.isMember("n3")).isFalse();
  }

  @Test
  void problems_wrongNodeCertificate_areReported() throws Exception {
    assertThat(TlsConfig.problems(edge.node("n2", "127.0.0.1"), "edge", "n1", ValidityPolicy.WARN))
        .singleElement()
        .asString()
        .contains("tls.cert: " + edge.files("n2").certificate())
        .contains(
            "the certificate was issued to node n2 (expected node n1); create one with bindery cert node n1");
    assertThat(
            TlsConfig.problems(edge.client("n1", Role.OPERATOR), "edge", "n1", ValidityPolicy.WARN))
        .singleElement()
        .asString()
        .contains("the certificate was issued to operator n1 (expected node n1");
    assertThat(TlsConfig.problems(edge.node("n1", "127.0.0.1"), "core", "n1", ValidityPolicy.WARN))
        .singleElement()
        .asString()
        .contains("grants no role in cluster core; it contains bindery:edge/node/n1");
  }
}
