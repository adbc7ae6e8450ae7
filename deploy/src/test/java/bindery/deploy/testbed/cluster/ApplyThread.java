package bindery.deploy.testbed.cluster;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.ThreadReference;
import com.sun.jdi.connect.AttachingConnector;
import com.sun.jdi.connect.Connector;
import com.sun.jdi.connect.IllegalConnectorArgumentsException;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;

/** Attaches a debugger to the thread that applies a node's log: Ratis's StateMachineUpdater. */
public final class ApplyThread {
  private static final int PORT = 5479;

  private ApplyThread() {}

  /** Returns the JVM option that the node at this IP address must be started with. */
  public static String javaOption(String host) {
    return "-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,quiet=y,address=%s:%d"
        .formatted(host, PORT);
  }

  /** Returns the thread. The caller disposes of its virtual machine, which resumes the thread. */
  public static ThreadReference attach(String host)
      throws IOException, IllegalConnectorArgumentsException {
    AttachingConnector connector =
        Bootstrap.virtualMachineManager().attachingConnectors().stream()
            .filter(candidate -> candidate.name().equals("com.sun.jdi.SocketAttach"))
            .findFirst()
            .orElseThrow();
    Map<String, Connector.Argument> arguments = connector.defaultArguments();
    Objects.requireNonNull(arguments.get("hostname")).setValue(host);
    Objects.requireNonNull(arguments.get("port")).setValue(String.valueOf(PORT));
    return connector.attach(arguments).allThreads().stream()
        .filter(thread -> thread.name().endsWith("StateMachineUpdater"))
        .findFirst()
        .orElseThrow(() -> new IOException("host " + host + " has no StateMachineUpdater"));
  }
}
