package bindery.deploy.fault;

import bindery.deploy.testbed.network.SimulatedNetwork;
import bindery.deploy.testbed.process.FaultRunReport;
import com.sun.jdi.Bootstrap;
import com.sun.jdi.ThreadReference;
import com.sun.jdi.VMDisconnectedException;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.AttachingConnector;
import com.sun.jdi.connect.Connector;
import com.sun.jdi.connect.IllegalConnectorArgumentsException;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Slows down the thread that applies a node's log entries, and nothing else in the node.
 *
 * <p>It attaches as a debugger and suspends Ratis's StateMachineUpdater for nine tenths of the
 * time. A lower scheduling priority would have an effect only while all processors are busy.
 */
final class ApplyThrottle implements AutoCloseable {
  private static final int PORT = 5479;
  private static final long SUSPENDED_MILLIS = 90;
  private static final long RUNNING_MILLIS = 10;

  private final VirtualMachine node;
  private final Thread worker;

  private ApplyThrottle(VirtualMachine node, ThreadReference updater, FaultRunReport report) {
    this.node = node;
    worker = new Thread(() -> throttle(updater, report), "apply-throttle");
    worker.setDaemon(true);
  }

  /** Returns the JVM option that the node on this host must be started with. */
  static String javaOption(int host) {
    return "-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,quiet=y,address=%s:%d"
        .formatted(SimulatedNetwork.address(host), PORT);
  }

  /** Slows down the node on a host until closed. */
  static ApplyThrottle start(int host, FaultRunReport report)
      throws IOException, IllegalConnectorArgumentsException {
    AttachingConnector connector =
        Bootstrap.virtualMachineManager().attachingConnectors().stream()
            .filter(candidate -> candidate.name().equals("com.sun.jdi.SocketAttach"))
            .findFirst()
            .orElseThrow();
    Map<String, Connector.Argument> arguments = connector.defaultArguments();
    Objects.requireNonNull(arguments.get("hostname")).setValue(SimulatedNetwork.address(host));
    Objects.requireNonNull(arguments.get("port")).setValue(String.valueOf(PORT));
    VirtualMachine node = connector.attach(arguments);
    ThreadReference updater =
        node.allThreads().stream()
            .filter(thread -> thread.name().endsWith("StateMachineUpdater"))
            .findFirst()
            .orElseThrow(() -> new IOException("host " + host + " has no StateMachineUpdater"));
    ApplyThrottle throttle = new ApplyThrottle(node, updater, report);
    throttle.worker.start();
    return throttle;
  }

  private static void throttle(ThreadReference updater, FaultRunReport report) {
    try {
      while (!Thread.currentThread().isInterrupted()) {
        updater.suspend();
        TimeUnit.MILLISECONDS.sleep(SUSPENDED_MILLIS);
        updater.resume();
        TimeUnit.MILLISECONDS.sleep(RUNNING_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (VMDisconnectedException e) {
      if (!Thread.currentThread().isInterrupted()) {
        report.violation("the slow node exited");
      }
    }
  }

  /** Detaches, which resumes the thread. */
  @Override
  public void close() {
    worker.interrupt();
    try {
      node.dispose();
    } catch (VMDisconnectedException expected) {
      // The node has exited, which the worker has reported.
    }
  }
}
