package bindery.deploy.fault;

import bindery.deploy.testbed.process.NamespaceRunner;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests members whose host names resolve late, or resolve to a new address after a move. */
final class MovingMemberIT {
  private static final long MINUTES_MAX = 10;

  @Test
  void members_whoseAddressChanges_areReconnected(@TempDir Path directory) throws Exception {
    NamespaceRunner.run(MovingMemberRun.class, MINUTES_MAX, directory.toString());
  }
}
