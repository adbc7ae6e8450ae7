package bindery.raft;

import bindery.base.LocalUsers;
import bindery.log.v1.Settings;
import bindery.raft.model.ReplicaOptions;
import bindery.store.rocks.StoreOptions;
import java.time.Duration;
import java.util.Optional;

/** Builds replica options for tests: little memory, short log retention, no TLS. */
public final class TestReplicaOptions {
  private TestReplicaOptions() {}

  public static ReplicaOptions of(
      ReplicaOptions.MemberIdentity identity, ReplicaOptions.Timing timing) {
    return new ReplicaOptions(
        identity,
        timing,
        new ReplicaOptions.Snapshots(64L << 20, Duration.ofMinutes(5), 100),
        0,
        new StoreOptions(8L << 20, 1L << 20),
        Settings.newBuilder().setRetainEndedSeconds(60).build(),
        Optional.empty(),
        LocalUsers.ALL);
  }

  public static ReplicaOptions with(
      ReplicaOptions options, ReplicaOptions.MemberIdentity identity) {
    return new ReplicaOptions(
        identity,
        options.timing(),
        options.snapshots(),
        options.freeBytesMin(),
        options.store(),
        options.initialSettings(),
        options.tls(),
        LocalUsers.ALL);
  }

  static ReplicaOptions with(ReplicaOptions options, ReplicaOptions.Timing timing) {
    return new ReplicaOptions(
        options.identity(),
        timing,
        options.snapshots(),
        options.freeBytesMin(),
        options.store(),
        options.initialSettings(),
        options.tls(),
        LocalUsers.ALL);
  }

  public static ReplicaOptions with(ReplicaOptions options, ReplicaOptions.Snapshots snapshots) {
    return new ReplicaOptions(
        options.identity(),
        options.timing(),
        snapshots,
        options.freeBytesMin(),
        options.store(),
        options.initialSettings(),
        options.tls(),
        LocalUsers.ALL);
  }

  static ReplicaOptions with(ReplicaOptions options, StoreOptions store) {
    return new ReplicaOptions(
        options.identity(),
        options.timing(),
        options.snapshots(),
        options.freeBytesMin(),
        store,
        options.initialSettings(),
        options.tls(),
        LocalUsers.ALL);
  }

  public static ReplicaOptions withFreeBytesMin(ReplicaOptions options, long freeBytesMin) {
    return new ReplicaOptions(
        options.identity(),
        options.timing(),
        options.snapshots(),
        freeBytesMin,
        options.store(),
        options.initialSettings(),
        options.tls(),
        LocalUsers.ALL);
  }
}
