package bindery.deploy.fault;

import bindery.deploy.testbed.cluster.ApplyThread;
import bindery.deploy.testbed.network.SimulatedNetwork;
import bindery.deploy.testbed.process.FaultRunReport;
import com.sun.jdi.ThreadReference;
import com.sun.jdi.VMDisconnectedException;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.IllegalConnectorArgumentsException;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/**
 * Slows down the thread that applies a node's log entries, and nothing else in the node.
 *
 * <p>It attaches as a debugger and suspends Ratis's StateMachineUpdater for nine tenths of the
 * time. A lower scheduling priority would have an effect only while all processors are busy.
 */
final class ApplyThrottle implements AutoCloseable {
  private static final long SUSPENDED_MILLIS = 90;
  private static final long RUNNING_MILLIS = 10;

  private final VirtualMachine node;
  private final Thread worker;

  private ApplyThrottle(ThreadReference updater, FaultRunReport report) {
    node = updater.virtualMachine();
    worker = new Thread(() -> throttle(updater, report), "apply-throttle");
    worker.setDaemon(true);
  }

  /** Returns the JVM option that the node on this host must be started with. */
  static String javaOption(int host) {
    return ApplyThread.javaOption(SimulatedNetwork.address(host));
  }

  /** Slows down the node on a host until closed. */
  static ApplyThrottle start(int host, FaultRunReport report)
      throws IOException, IllegalConnectorArgumentsException {
    ThreadReference updater = ApplyThread.attach(SimulatedNetwork.address(host));
    ApplyThrottle throttle = new ApplyThrottle(updater, report);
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
