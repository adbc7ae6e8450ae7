package bindery.routes.kernel;

import bindery.base.BackgroundRunner;
import bindery.model.Ipv6Address;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports changes of the kernel's routes and interfaces, from a running {@code ip monitor}. It
 * restarts that process if it ends. The listener runs on the monitor's thread, and any thread may
 * close the monitor.
 *
 * <p>The output is text, because {@code ip monitor} prints no JSON:
 *
 * <pre>{@code
 * Deleted 3fff:0:100::/56 via fe80::1 dev eth1 table 10 proto 154 metric 2048 onlink pref medium
 * 5: eth1: <BROADCAST,MULTICAST> mtu 1500 qdisc noqueue state DOWN
 * }</pre>
 */
public final class RouteMonitor implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RouteMonitor.class);
  private static final Duration RESTART_DELAY = Duration.ofSeconds(10);

  // The reader pauses after this many lines, or when none is waiting. That limits the cost of a
  // burst, such as a BGP session's first routes: the kernel drops the excess, and ip reports that.
  private static final int LINES_PER_PAUSE = 500;
  private static final long PAUSE_MILLIS = 100;

  // The kernel reports further drops only after the socket's queue was empty, so keep it short.
  private static final String SOCKET_BYTES = "200000";

  // The destination may follow "Deleted" and a route type.
  private static final int DESTINATION_WORDS = 3;

  /** Receives the kernel's notifications, including those that this program has caused. */
  public interface Listener {
    /** Receives a route that was added, replaced or deleted. Its expiry is not read. */
    void onRoute(KernelRoute route, boolean isDeleted);

    /**
     * Reports a change of an interface, by its {@link RouteMonitor#reportedName}.
     *
     * @param mayHaveLostRoutes whether it is down or lost an address. With the sysctl {@code
     *     skip_notify_on_dev_down}, this is the only sign that its routes were deleted.
     */
    void onInterfaceChange(String name, boolean mayHaveLostRoutes);

    /**
     * Reports that notifications are being lost, so any route may change unnoticed for a moment.
     */
    void onMissedEvents();
  }

  private final IpCommand ip;
  private final Listener listener;
  private final BackgroundRunner runner = new BackgroundRunner("route-monitor");

  @GuardedBy("this") private @Nullable Process process;

  public RouteMonitor(IpCommand ip, Listener listener) {
    this.ip = ip;
    this.listener = listener;
  }

  public void start() {
    runner.repeat("monitor-routes", Duration.ZERO, RESTART_DELAY, this::follow);
  }

  private void follow() throws InterruptedException {
    listener.onMissedEvents();
    String lastOutput = "";
    try (BufferedReader lines = startProcess().inputReader(StandardCharsets.UTF_8)) {
      long count = 0;
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        lastOutput = line;
        dispatch(line, listener);
        if (++count % LINES_PER_PAUSE == 0 || !lines.ready()) {
          Thread.sleep(PAUSE_MILLIS);
        }
      }
    } catch (IOException e) {
      lastOutput = String.valueOf(e.getMessage());
    } finally {
      stopProcess();
    }
    // Ctrl-C ends the child process before the service closes this monitor.
    Thread.sleep(PAUSE_MILLIS);
    if (!runner.isClosed()) {
      LOG.warn(
          "event=route_monitor_failed ip monitor has stopped, so lost routes return later;"
              + " restarting it in 10 s. Its last output: {}",
          lastOutput);
    }
  }

  private synchronized Process startProcess() throws IOException {
    if (runner.isClosed()) {
      throw new IOException("the monitor is closed");
    }
    process =
        ip.startUntilInputCloses(
            "-N", "-6", "-o", "-rcvbuf", SOCKET_BYTES, "monitor", "route", "link", "address");
    return process;
  }

  private synchronized void stopProcess() {
    if (process != null) {
      try {
        process.getOutputStream().close();
      } catch (IOException e) {
        process.destroy();
      }
    }
  }

  /** Passes one line to the listener. An error or an unknown line counts as missed events. */
  static void dispatch(String line, Listener listener) {
    List<String> words = Arrays.asList(line.split(" ", -1));
    boolean isDeleted = line.startsWith("Deleted ");
    String first = words.get(isDeleted ? 1 : 0);
    if (first.endsWith(":") && !first.endsWith("::") && Character.isDigit(first.charAt(0))) {
      // Each router advertisement refreshes an address, which deletes no route.
      if (isDeleted || !words.contains("inet6")) {
        listener.onInterfaceChange(
            reportedName(valueOf(words, first, "").replace(":", "")),
            isDeleted || !(line.contains(",UP,") || line.contains(",UP>")));
      }
      return;
    }
    try {
      listener.onRoute(parseRoute(words), isDeleted);
    } catch (IllegalArgumentException e) {
      listener.onMissedEvents();
    }
  }

  /** Returns a name up to its first {@code @}, after which ip prints the parent interface. */
  public static String reportedName(String name) {
    int end = name.indexOf('@');
    return end < 0 ? name : name.substring(0, end);
  }

  private static KernelRoute parseRoute(List<String> words) {
    String destination =
        words.stream()
            .limit(DESTINATION_WORDS)
            .filter(word -> word.contains(":") || word.equals(IpRouteParser.DEFAULT))
            .findFirst()
            .orElseThrow(() -> new IllegalArgumentException("the line has no destination"));
    return new KernelRoute(
        new Route(
            IpRouteParser.parsePrefix(destination),
            Ipv6Address.parse(valueOf(words, "via", Ipv6Address.UNSPECIFIED)),
            valueOf(words, "dev", ""),
            Long.parseLong(valueOf(words, "table", Route.MAIN_TABLE))),
        Integer.parseInt(valueOf(words, "proto", IpRouteParser.BOOT)),
        Long.parseLong(valueOf(words, "metric", 0)),
        KernelRoute.NEVER);
  }

  private static String valueOf(List<String> words, String keyword, Object absent) {
    int index = words.indexOf(keyword) + 1;
    return index > 0 && index < words.size() ? words.get(index) : absent.toString();
  }

  @Override
  public void close() {
    runner.close();
    stopProcess();
  }
}
