package bindery.base;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.base.LocalUsers.Port;
import bindery.base.LocalUsers.Refusal;
import bindery.base.UserAccounts.Account;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the rules for local users. {@code OtherUsersIT} runs programs as other users. */
final class HostUsersTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final InetSocketAddress LISTENER = new InetSocketAddress("2001:db8:e::1", 547);

  @AutoClose private final HostUsers users = HostUsers.start((refusal, canCostRoutes) -> {});

  HostUsersTest() throws IOException {}

  private static Optional<Refusal> check(long nodeGroup, Port port, Account account) {
    try (HostUsers node =
        new HostUsers(new HostUsers.Identity(110, nodeGroup, "bindery"), (refusal, any) -> {})) {
      return node.checkAccount(port, account);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "alice, 120, RAFT, true",
    "alice, 100, API, false",
    "_kea, 100, API, true",
    "_kea, 100, HTTP, false",
    "_kea, 100, RAFT, false",
    "_kea, 100, LEASEQUERY_TCP, false",
    "bindery-routes, 100, LEASEQUERY_TCP, true",
    "bindery-routes, 100, LEASEQUERY_UDP, true",
    "bindery-routes, 100, API, false"
  })
  void checkAccount_byGroupOrName(String user, long group, Port port, boolean isAdmitted) {
    assertThat(check(120, port, new Account(user, Set.of(4L, group))).isEmpty())
        .isEqualTo(isAdmitted);
  }

  @Test
  void checkAccount_refused_namesUserAndGroupUnlessThatIsRoots() {
    Account alice = new Account("alice", Set.of(100L));

    assertThat(check(120, Port.API, alice).orElseThrow().text())
        .contains("the local user alice may not use the API", "usermod -aG bindery alice");
    assertThat(check(0, Port.API, alice).orElseThrow().text()).doesNotContain("usermod");
  }

  @Test
  void accounts_knownAndUnknownUser() throws IOException {
    UserAccounts accounts = new UserAccounts();

    assertThat(accounts.find(0).name()).isEqualTo("root");
    assertThat(accounts.find(0).groups()).contains(0L);
    assertThat(accounts.find(1_987_654_321)).isEqualTo(new Account("1987654321", Set.of()));
  }

  @Test
  void check_ownUser_isAdmittedOnlyWhileItsSocketIsOpen() throws IOException {
    try (ServerSocket listener = new ServerSocket(0, 1, LOOPBACK)) {
      InetSocketAddress server = new InetSocketAddress(LOOPBACK, listener.getLocalPort());
      InetSocketAddress client;
      LocalUsers.Connection admitted;
      try (Socket socket = new Socket(LOOPBACK, server.getPort())) {
        client = new InetSocketAddress(LOOPBACK, socket.getLocalPort());
        admitted = new LocalUsers.Connection(users, Port.API, client, server);
        assertThat(admitted.awaitRefusal()).isEmpty();
      }

      assertThat(admitted.awaitRefusal()).isEmpty();
      assertThat(users.check(Port.API, client, server).join().orElseThrow().text())
          .contains("cannot identify the local user", "its socket is closed");
    }
  }

  @Test
  void needsCheck_everyAddressOfThisHostButNoOther() throws IOException {
    assertThat(NetworkInterface.networkInterfaces().flatMap(NetworkInterface::inetAddresses))
        .allMatch(address -> users.needsCheck(new InetSocketAddress(address, 1), LISTENER));
    assertThat(users.needsCheck(new InetSocketAddress("2001:db8:e::1", 1), LISTENER)).isTrue();

    InetSocketAddress router = new InetSocketAddress("2001:db8:e::7", 1);
    assertThat(users.needsCheck(router, LISTENER)).isFalse();
    assertThat(users.check(Port.LEASEQUERY_TCP, router, LISTENER))
        .isCompletedWithValue(Optional.empty());
  }

  @Test
  void check_otherHostForwardedToLoopback_isAdmitted() {
    InetSocketAddress router = new InetSocketAddress("192.0.2.77", 1);

    assertThat(
            users.check(Port.LEASEQUERY_TCP, router, new InetSocketAddress(LOOPBACK, 547)).join())
        .isEmpty();
  }
}
