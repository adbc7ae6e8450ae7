package bindery.simulator.cluster;

import bindery.admin.health.SourceWarning;
import bindery.log.v1.Command;
import bindery.log.v1.Identity;
import bindery.log.v1.SetCluster;
import bindery.model.Ipv6Address;
import bindery.simulator.time.EventLoop;
import bindery.simulator.time.Program;
import bindery.store.BindingStore;
import bindery.store.StoreView;
import bindery.store.rocks.StoreOptions;
import bindery.wire.ClientData;
import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Stands for the whole cluster: one node with a real store, which can be killed and started again.
 * Queries, warnings and views need a node that {@linkplain #isUp is up}.
 */
public final class SimulatedNode implements AutoCloseable {
  /** The source that all feeders feed. */
  public static final String SOURCE = "kea";

  private static final String CLUSTER = "simulated";
  private static final StoreOptions OPTIONS = new StoreOptions(8 << 20, 16 << 20);

  private final EventLoop loop;
  private final BindingStore store;
  private NodeProcess process;

  /** Creates a new cluster at a format level, and starts its node. */
  public SimulatedNode(EventLoop loop, Path directory, int level) {
    this.loop = loop;
    store = BindingStore.open(directory.resolve("store"), OPTIONS);
    Identity.Builder identity =
        Identity.newBuilder()
            .setCluster(CLUSTER)
            .setDuid(ByteString.fromHex("00030001020000fffffe"))
            .setIncarnation(ByteString.copyFromUtf8("0123456789abcdef"));
    Program program = newProgram();
    LocalReplica replica = new LocalReplica(store, program);
    var unused =
        replica.apply(
            Command.newBuilder()
                .setSetCluster(SetCluster.newBuilder().setLevel(level).setIdentity(identity))
                .build());
    process = new NodeProcess(program, replica);
  }

  private Program newProgram() {
    return loop.newProgram("the node", loop.clock(() -> 0));
  }

  public boolean isUp() {
    return !process.program().isDead();
  }

  public void kill() {
    process.program().kill();
  }

  public void start() {
    Program program = newProgram();
    process = new NodeProcess(program, new LocalReplica(store, program));
  }

  NodeProcess process() {
    return process;
  }

  /** Commits an operator's command. It is lost if the node is down. */
  public void execute(Command.Builder command) {
    if (isUp()) {
      var unused = process.replica().apply(command.build());
    }
  }

  /** Does the leader's periodic work, such as the steps of a sweep. */
  public void runJobs() {
    if (isUp()) {
      process.runJobs();
    }
  }

  /** Call it every few seconds, or the node takes a jump of the clock for a pause of its own. */
  public void observeFeeders() {
    if (isUp()) {
      process.publishReport();
    }
  }

  /** Returns the problems of sources that {@code bindery health} shows. */
  public List<SourceWarning> warnings() {
    return process.warnings();
  }

  /** Returns the decoded answer to a bulk leasequery; empty after an error status. */
  public Optional<List<ClientData>> queryByLink(Ipv6Address link) {
    return process.queryByLink(link);
  }

  /** Returns a snapshot of the store, which the caller closes. */
  public StoreView view() {
    return process.view();
  }

  @Override
  public void close() {
    store.close();
  }
}
