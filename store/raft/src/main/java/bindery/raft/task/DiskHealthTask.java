package bindery.raft.task;

import bindery.base.FileShortage;
import bindery.raft.member.LeaderStepDown;
import bindery.raft.model.FatalErrorReporter;
import bindery.raft.model.PeriodicTask;
import bindery.raft.peer.Peers;
import bindery.raft.ratis.RatisServer;
import bindery.raft.storage.DiskReserve;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Stops the node if disk space or file descriptors are exhausted, and transfers leadership if its
 * disk is unhealthy.
 */
public final class DiskHealthTask implements PeriodicTask {
  private final Path dataDirectory;
  private final DiskMonitor disk;
  private final RatisServer ratis;
  private final Peers peers;
  private final LeaderStepDown stepDown;
  private final FatalErrorReporter fatal;

  public DiskHealthTask(
      Path dataDirectory,
      DiskMonitor disk,
      RatisServer ratis,
      Peers peers,
      LeaderStepDown stepDown,
      FatalErrorReporter fatal) {
    this.dataDirectory = dataDirectory;
    this.disk = disk;
    this.ratis = ratis;
    this.peers = peers;
    this.stepDown = stepDown;
    this.fatal = fatal;
  }

  @Override
  public void run() {
    disk.logChanges();
    if (disk.isOutOfFiles()) {
      fatal.report(FileShortage.REMEDY);
      return;
    }
    long free = disk.usableBytes();
    if (free >= 0 && free < DiskReserve.FREE_BYTES_MIN) {
      fatal.report(DiskReserve.lowSpaceMessage(dataDirectory, free));
      return;
    }
    Optional<DiskMonitor.Problem> problem = disk.problem();
    if (problem.isPresent() && ratis.isLeaderReady()) {
      // Unless the other voters form a majority on their own, each entry waits for this disk
      // anyway.
      stepDown.forDisk(peers.majority(), problem.get().text());
    }
  }
}
