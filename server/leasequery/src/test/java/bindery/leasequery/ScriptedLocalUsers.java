package bindery.leasequery;

import bindery.base.LocalUsers;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** Gives every check the result that a test has set, because only root can act as another user. */
final class ScriptedLocalUsers implements LocalUsers {
  static final Refusal NOBODY =
      new Refusal(Port.LEASEQUERY_TCP, Optional.of("nobody"), "the reason", "the remedy");

  final AtomicInteger checks = new AtomicInteger();
  final AtomicInteger reports = new AtomicInteger();
  volatile CompletableFuture<Optional<Refusal>> result =
      CompletableFuture.completedFuture(Optional.empty());

  void refuse(Refusal refusal) {
    result = CompletableFuture.completedFuture(Optional.of(refusal));
  }

  @Override
  public boolean needsCheck(InetSocketAddress client, InetSocketAddress server) {
    return true;
  }

  @Override
  public CompletableFuture<Optional<Refusal>> check(
      Port port, InetSocketAddress client, InetSocketAddress server) {
    checks.incrementAndGet();
    return result;
  }

  @Override
  public void report(Refusal refusal, boolean canCostRoutes) {
    reports.incrementAndGet();
  }
}
