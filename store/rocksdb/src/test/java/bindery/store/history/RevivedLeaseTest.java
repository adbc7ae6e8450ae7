package bindery.store.history;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Lease.EndReason;
import bindery.store.apply.ApplyFixture;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the history of a released lease that an older file restores, in a row of version 0.x. */
final class RevivedLeaseTest extends TimelineTestBase {
  RevivedLeaseTest(@TempDir Path directory) {
    super(directory);
  }

  @Test
  void history_doesNotVouchForIt() {
    ApplyFixture.Feed kea = start();
    send(kea, 20, at(20, X).put(P, 480, 480).current().item());
    send(kea, 100, endedAt(100, at(20, X).end(P, EndReason.RELEASED).current()));
    confirm(kea, 0, 150);

    resync(kea, 200, at(20, X).put(P, 480, 480).current());
    confirm(kea, 200, 300);
    // That version did not mark such a lease as disputed.
    cluster.editBindingOf(
        P, binding -> binding.put(binding.indexedLease(P).withEndDisputed(false)));

    assertThat(cluster.bindingOf(P)).isPresent();
    assertThat(unknown(250, 250)).containsExactly("END_UNKNOWN 250..250");
    assertThat(unknown(50, 50)).isEmpty();
  }
}
