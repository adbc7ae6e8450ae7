package bindery.admin.health;

import bindery.admin.health.HealthCheck.CheckType;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Returns health checks that the test sets. Initially all are OK. */
public final class FakeReadiness implements Readiness {
  public final List<HealthCheck> readinessChecks = new CopyOnWriteArrayList<>();
  public final List<HealthCheck> advisoryChecks = new CopyOnWriteArrayList<>();
  public volatile boolean isStopping;

  public FakeReadiness() {
    readinessChecks.add(HealthCheck.ok(CheckType.QUORUM, "n1 leads"));
    advisoryChecks.add(HealthCheck.ok(CheckType.DISK, "12.0 GiB free"));
  }

  @Override
  public List<HealthCheck> readinessChecks() {
    return readinessChecks;
  }

  @Override
  public List<HealthCheck> advisoryChecks() {
    return advisoryChecks;
  }

  @Override
  public boolean isStopping() {
    return isStopping;
  }
}
