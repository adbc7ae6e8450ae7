package bindery.base;

import bindery.util.DaemonThreads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/**
 * Admits a client on this host if its socket belongs to root, the node's user, or a member of the
 * node's group. The API also admits Kea's user, and leasequery that of {@code bindery-routes}.
 *
 * <p>A client is on this host if it has any of the host's addresses, because every user can bind
 * them. A client whose socket cannot be found is refused. Thread-safe.
 */
public final class HostUsers implements LocalUsers, AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(15);
  private static final Duration ADDRESS_INTERVAL = Duration.ofSeconds(5);
  private static final Path PROCESS = Path.of("/proc/self");
  private static final long ROOT = 0;
  private static final String MANUAL = "see docs/troubleshoot.md#a-local-user-is-refused";

  /** The user and the group that a node runs as. */
  record Identity(long uid, long gid, String group) {}

  // Hosts on different links can have the same link-local address.
  private record ScopedAddress(InetAddress address, int scope) {
    static ScopedAddress of(InetAddress address) {
      return new ScopedAddress(
          address,
          address instanceof Inet6Address ipv6 && ipv6.isLinkLocalAddress()
              ? ipv6.getScopeId()
              : 0);
    }
  }

  private final Identity node;
  private final BiConsumer<Refusal, Boolean> onRefused;
  private final BackgroundRunner runner = new BackgroundRunner("host-addresses");
  // Two threads, so that a slow directory service delays neither root nor the node's user.
  private final ExecutorService socketThread = newThread("socket-owners");
  private final ExecutorService accountThread = newThread("user-accounts");
  private final SocketOwners sockets = new SocketOwners(PROCESS.resolve("net"), socketThread);
  private final UserAccounts accounts = new UserAccounts();
  private volatile Set<ScopedAddress> addresses = Set.of();

  HostUsers(Identity node, BiConsumer<Refusal, Boolean> onRefused) {
    this.node = node;
    this.onRefused = onRefused;
  }

  /**
   * Starts to check clients against the user and group of this process.
   *
   * @param onRefused receives the arguments of {@link #report}, and must not block
   */
  public static HostUsers start(BiConsumer<Refusal, Boolean> onRefused) throws IOException {
    String group = Files.readAttributes(PROCESS, PosixFileAttributes.class).group().getName();
    HostUsers users = new HostUsers(new Identity(ownId("uid"), ownId("gid"), group), onRefused);
    users.runner.runIsolated("host-addresses", users::readAddresses);
    users.runner.repeat("host-addresses", ADDRESS_INTERVAL, ADDRESS_INTERVAL, users::readAddresses);
    return users;
  }

  private static long ownId(String kind) throws IOException {
    return Integer.toUnsignedLong((Integer) Files.getAttribute(PROCESS, "unix:" + kind));
  }

  private static ExecutorService newThread(String name) {
    return Executors.newSingleThreadExecutor(new DaemonThreads(name));
  }

  private void readAddresses() {
    try {
      addresses =
          NetworkInterface.networkInterfaces()
              .flatMap(NetworkInterface::inetAddresses)
              .map(ScopedAddress::of)
              .collect(Collectors.toUnmodifiableSet());
    } catch (SocketException e) {
      // Java fails if no interface has an address, or one vanishes. The next read corrects that.
    }
  }

  @Override
  public boolean needsCheck(InetSocketAddress client, InetSocketAddress server) {
    // The server's address finds most clients whose address is newer than the list.
    return server.getAddress().isLoopbackAddress()
        || ScopedAddress.of(client.getAddress()).equals(ScopedAddress.of(server.getAddress()))
        || isOwn(client.getAddress());
  }

  private boolean isOwn(InetAddress address) {
    return address.isLoopbackAddress() || addresses.contains(ScopedAddress.of(address));
  }

  @Override
  public CompletableFuture<Optional<Refusal>> check(
      Port port, InetSocketAddress client, InetSocketAddress server) {
    if (!needsCheck(client, server)) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    try {
      return sockets
          .find(port == Port.LEASEQUERY_UDP, client, server)
          .thenCompose(owners -> decide(port, client.getAddress(), owners))
          .exceptionally(e -> unidentified(port, FutureFailure.rootText(e)))
          .completeOnTimeout(
              unidentified(port, "the lookup took too long"),
              TIMEOUT.toSeconds(),
              TimeUnit.SECONDS);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.completedFuture(unidentified(port, "the node is stopping"));
    }
  }

  private CompletableFuture<Optional<Refusal>> decide(
      Port port, InetAddress client, Set<Long> owners) {
    if (owners.isEmpty()) {
      if (!client.isLoopbackAddress()) {
        readAddresses(); // a virtual address may have moved to another host
      }
      return CompletableFuture.completedFuture(
          isOwn(client)
              ? unidentified(port, "its socket is closed, or NAT has changed its addresses")
              : Optional.empty());
    }
    long[] others =
        owners.stream()
            .mapToLong(uid -> uid)
            .filter(uid -> uid != ROOT && uid != node.uid())
            .toArray();
    return others.length == 0
        ? CompletableFuture.completedFuture(Optional.empty())
        : CompletableFuture.supplyAsync(() -> checkAccounts(port, others), accountThread);
  }

  private Optional<Refusal> checkAccounts(Port port, long[] uids) {
    try {
      for (long uid : uids) {
        Optional<Refusal> refusal = checkAccount(port, accounts.find(uid));
        if (refusal.isPresent()) {
          return refusal;
        }
      }
      return Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Applies the rules to a user who is neither root nor the node's own. */
  Optional<Refusal> checkAccount(Port port, UserAccounts.Account account) {
    String user = account.name();
    boolean isAdmittedByName =
        switch (port) {
          case API -> user.equals("_kea");
          case LEASEQUERY_TCP, LEASEQUERY_UDP -> user.equals("bindery-routes");
          case HTTP, RAFT -> false;
        };
    if (isAdmittedByName || account.groups().contains(node.gid())) {
      return Optional.empty();
    }
    // Root's group would give the user far more than leases.
    boolean canJoin = node.gid() != ROOT && !account.groups().isEmpty();
    return Optional.of(
        new Refusal(
            port,
            Optional.of(user),
            "the local user %s may not use %s (expected root, the node's user or a member of the group %s)"
                .formatted(user, describe(port), node.group()),
            "run the program as root or as the node's user%s; %s"
                .formatted(
                    canJoin ? ", or run: usermod -aG " + node.group() + " " + user : "", MANUAL)));
  }

  private static Optional<Refusal> unidentified(Port port, String cause) {
    return Optional.of(
        new Refusal(
            port,
            Optional.empty(),
            "the node cannot identify the local user of " + describe(port) + ": " + cause,
            "try again, or " + MANUAL));
  }

  private static String describe(Port port) {
    return switch (port) {
      case API -> "the API";
      case HTTP -> "the lookups over HTTP";
      case RAFT -> "the Raft port";
      case LEASEQUERY_TCP, LEASEQUERY_UDP -> "leasequery";
    };
  }

  @Override
  public void report(Refusal refusal, boolean canCostRoutes) {
    onRefused.accept(refusal, canCostRoutes);
  }

  /** Lets the running checks finish, and refuses the clients of later ones. */
  @Override
  public void close() {
    runner.close();
    socketThread.shutdown();
    accountThread.shutdown();
  }
}
