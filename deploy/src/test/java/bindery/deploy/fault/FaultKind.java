package bindery.deploy.fault;

import bindery.deploy.testbed.process.LoopDisk;
import bindery.deploy.testbed.process.SystemCommands;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Enumerates the faults that can be injected into a cluster, each with its injection and repair.
 */
enum FaultKind {
  /** The process is killed, and started again. */
  KILL(12) {
    @Override
    void inject(FaultCluster cluster, int host, Random random) {
      cluster.node(host).kill();
    }

    @Override
    void repair(FaultCluster cluster, int host) {
      cluster.node(host).start();
    }
  },
  /** The host loses power, and its disk keeps only fsynced data. */
  HOST_POWER_CUT(4) {
    @Override
    void inject(FaultCluster cluster, int host, Random random) {
      cutPower(List.of(cluster.node(host)));
    }

    @Override
    void repair(FaultCluster cluster, int host) {
      cluster.node(host).start();
    }
  },
  /** All hosts lose power at once, and their disks keep only fsynced data. */
  POWER_CUT(4) {
    @Override
    void inject(FaultCluster cluster, int host, Random random) {
      cutPower(cluster.all());
    }

    @Override
    void repair(FaultCluster cluster, int host) {
      cluster.all().forEach(SupervisedNode::start);
    }
  },
  /** The process is stopped gracefully, and started again. */
  STOP(4) {
    @Override
    void inject(FaultCluster cluster, int host, Random random) {
      cluster.node(host).stop();
    }

    @Override
    void repair(FaultCluster cluster, int host) {
      cluster.node(host).start();
    }
  },
  /** The process is suspended. */
  PAUSE(8) {
    @Override
    void inject(FaultCluster cluster, int host, Random random) {
      cluster.node(host).pause();
    }

    @Override
    void repair(FaultCluster cluster, int host) {
      cluster.node(host).resume();
    }
  },
  /** The host is partitioned from the others in both directions. */
  ISOLATED(8) {
    @Override
    void inject(FaultCluster cluster, int host, Random random) {
      cluster.network().isolate(host, true, true);
    }

    @Override
    void repair(FaultCluster cluster, int host) {
      cluster.network().reconnect(host);
    }
  },
  /** The host's packets to the others are dropped. */
  OUTBOUND_DROPPED(5) {
    @Override
    void inject(FaultCluster cluster, int host, Random random) {
      cluster.network().isolate(host, true, false);
    }

    @Override
    void repair(FaultCluster cluster, int host) {
      cluster.network().reconnect(host);
    }
  },
  /** The others' packets to the host are dropped. */
  INBOUND_DROPPED(5) {
    @Override
    void inject(FaultCluster cluster, int host, Random random) {
      cluster.network().isolate(host, false, true);
    }

    @Override
    void repair(FaultCluster cluster, int host) {
      cluster.network().reconnect(host);
    }
  },
  /** Two hosts cannot reach each other, but both reach the others. */
  TRIANGLE(5) {
    @Override
    void inject(FaultCluster cluster, int host, Random random) {
      int other = FaultCluster.next(host);
      cluster.network().cut(host, other);
      cluster.network().cut(other, host);
    }

    @Override
    void repair(FaultCluster cluster, int host) {
      cluster.network().reconnect(host);
    }
  },
  /** Traffic to the host is throttled and partly lost. */
  SLOW(5) {
    @Override
    void inject(FaultCluster cluster, int host, Random random) {
      cluster.network().throttle(host);
    }

    @Override
    void repair(FaultCluster cluster, int host) {
      cluster.network().unthrottle(host);
    }
  },
  /** The node's disk is full. */
  FULL_DISK(4) {
    @Override
    void inject(FaultCluster cluster, int host, Random random) {
      cluster.node(host).recordDisturbance();
      cluster.node(host).disk().fill();
    }

    @Override
    void repair(FaultCluster cluster, int host) {
      cluster.node(host).disk().free();
      cluster.node(host).recordDisturbance();
    }
  },
  /** The node's wall clock is off by up to a minute, forward or back. */
  CLOCK(4) {
    @Override
    void inject(FaultCluster cluster, int host, Random random) {
      cluster.node(host).setClock(Duration.ofSeconds(random.nextInt(121) - 60));
    }

    @Override
    void repair(FaultCluster cluster, int host) {
      cluster.node(host).setClock(Duration.ZERO);
    }
  },
  TRANSFER_LEADERSHIP(3) {
    @Override
    void inject(FaultCluster cluster, int host, Random random) throws InterruptedException {
      var unused = cluster.transferLeadership(host, "");
    }
  },
  /** Leadership is transferred to a node that was killed less than a second before. */
  TRANSFER_LEADERSHIP_TO_KILLED(4) {
    @Override
    void inject(FaultCluster cluster, int host, Random random) throws InterruptedException {
      cluster.node(host).kill();
      TimeUnit.MILLISECONDS.sleep(random.nextInt(1_000));
      var unused = cluster.transferLeadership(FaultCluster.next(host), cluster.node(host).name());
    }

    @Override
    void repair(FaultCluster cluster, int host) {
      cluster.node(host).start();
    }
  },
  /** Two nodes are restarted gracefully, one right after the other. */
  ROLLING_RESTART(4) {
    @Override
    void inject(FaultCluster cluster, int host, Random random) {
      for (int one : List.of(host, FaultCluster.next(host))) {
        cluster.node(one).stop();
        cluster.node(one).start();
      }
    }
  },
  /** The node's store is deleted, and it fetches a checkpoint over a slow link. */
  SLOW_CHECKPOINT(3) {
    @Override
    void inject(FaultCluster cluster, int host, Random random) {
      cluster.node(host).kill();
      SystemCommands.run("rm -rf " + cluster.node(host).dataDirectory().resolve("store"));
      cluster.network().throttle(host);
      cluster.node(host).start();
    }

    @Override
    void repair(FaultCluster cluster, int host) {
      cluster.network().unthrottle(host);
    }
  },
  /** Many requestors query a whole link and do not read, while a feeder restarts. */
  SLOW_READERS(4) {
    @Override
    void inject(FaultCluster cluster, int host, Random random) {
      cluster.node(host).slowReaders().open();
    }

    @Override
    void repair(FaultCluster cluster, int host) {
      cluster.node(host).slowReaders().close();
    }
  },
  /** The node is stopped gracefully, and started with this build. */
  UPGRADE(0) {
    @Override
    void inject(FaultCluster cluster, int host, Random random) {
      cluster.node(host).stop();
      cluster.setUpgraded(host, true);
    }

    @Override
    void repair(FaultCluster cluster, int host) {
      cluster.node(host).start();
    }
  },
  /** The node is killed, and started with the previous release, which replays this build's log. */
  ROLLBACK(0) {
    @Override
    void inject(FaultCluster cluster, int host, Random random) {
      cluster.node(host).kill();
      cluster.setUpgraded(host, false);
    }

    @Override
    void repair(FaultCluster cluster, int host) {
      cluster.node(host).start();
    }
  },
  /** A feeder abandons its batch and restarts with a new epoch. */
  FEEDER_RESTART(4) {
    @Override
    void inject(FaultCluster cluster, int host, Random random) {}
  },
  /** One bit in one of the node's files is flipped while it is down. */
  BIT_FLIP(3) {
    @Override
    void inject(FaultCluster cluster, int host, Random random) {
      cluster.node(host).kill();
      damage(cluster.node(host), random, false);
    }
  },
  /** One of the node's files, other than the open log segment, is truncated while it is down. */
  TRUNCATION(3) {
    @Override
    void inject(FaultCluster cluster, int host, Random random) {
      cluster.node(host).kill();
      damage(cluster.node(host), random, true);
    }
  },
  /** The node and its disk are lost, and an empty node replaces it. */
  LOST_DISK(2) {
    @Override
    void inject(FaultCluster cluster, int host, Random random) {
      cluster.node(host).kill();
    }
  };

  private final int weight;

  FaultKind(int weight) {
    this.weight = weight;
  }

  /** Returns the relative frequency of this fault; 0 if it is not chosen at random. */
  int weight() {
    return weight;
  }

  boolean restartsFeeder() {
    return this == FEEDER_RESTART || this == SLOW_READERS;
  }

  /** Returns whether the fault destroys data, so that the other nodes must be healthy first. */
  boolean destroysData() {
    return this == BIT_FLIP || this == TRUNCATION || this == LOST_DISK;
  }

  abstract void inject(FaultCluster cluster, int host, Random random) throws InterruptedException;

  /** Repairs the fault. Does nothing if it is no longer present. */
  void repair(FaultCluster cluster, int host) {}

  private static void cutPower(Collection<SupervisedNode> nodes) {
    nodes.forEach(SupervisedNode::expectExit); // a disk error may end it before the kill
    LoopDisk.cutPower(nodes.stream().map(SupervisedNode::disk).toList());
    nodes.forEach(SupervisedNode::kill);
    nodes.forEach(node -> node.disk().restorePower());
  }

  private static void damage(SupervisedNode node, Random random, boolean truncates) {
    try (Stream<Path> files = Files.walk(node.dataDirectory())) {
      List<Path> candidates =
          files
              .filter(Files::isRegularFile)
              .filter(path -> size(path) > 0)
              // A torn last entry is normal after a crash, and would not be reported as damage.
              .filter(path -> !path.getFileName().toString().startsWith("log_inprogress"))
              // The text logs and lock files of RocksDB and Ratis.
              .filter(path -> !path.getFileName().toString().matches("LOG.*|LOCK|in_use.lock"))
              .sorted()
              .toList();
      Path file = candidates.get(random.nextInt(candidates.size()));
      long position = (long) (random.nextDouble() * size(file));
      try (FileChannel channel =
          FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
        if (truncates) {
          channel.truncate(position);
        } else {
          ByteBuffer oneByte = ByteBuffer.allocate(1);
          channel.read(oneByte, position);
          oneByte.put(0, (byte) (oneByte.get(0) ^ 1 << random.nextInt(8)));
          channel.write(oneByte.rewind(), position);
        }
      }
      node.setDamage(
          node.dataDirectory().relativize(file)
              + (truncates ? " truncated at " : " flipped at ")
              + position);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static long size(Path path) {
    return path.toFile().length();
  }
}
