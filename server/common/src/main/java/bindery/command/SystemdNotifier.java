package bindery.command;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notifies systemd when a service is ready and when it is stopping ({@code Type=notify}). Runs
 * {@code systemd-notify}, because Java has no Unix datagram sockets.
 */
public final class SystemdNotifier {
  private static final Logger LOG = LoggerFactory.getLogger(SystemdNotifier.class);
  private static final String SOCKET_VARIABLE = "NOTIFY_SOCKET";
  private static final long TIMEOUT_SECONDS = 10;

  private final boolean isEnabled;

  private SystemdNotifier(boolean isEnabled) {
    this.isEnabled = isEnabled;
  }

  /** Returns a notifier that does nothing unless {@code NOTIFY_SOCKET} is set. */
  public static SystemdNotifier of(Map<String, String> environment) {
    return new SystemdNotifier(!environment.getOrDefault(SOCKET_VARIABLE, "").isEmpty());
  }

  public void notifyReady() {
    send("READY=1");
  }

  public void notifyStopping() {
    send("STOPPING=1");
  }

  private void send(String state) {
    if (!isEnabled) {
      return;
    }
    try {
      run(state);
    } catch (IOException e) {
      LOG.warn(
          "event=supervisor_not_told word={}: cannot notify systemd: {} (expected systemd-notify in"
              + " PATH, and NotifyAccess=all in the unit)",
          state,
          e.getMessage());
    }
  }

  /** Sends a state, such as {@code READY=1}. Blocks for up to 10 s. */
  static void run(String state) throws IOException {
    Process process =
        new ProcessBuilder("systemd-notify", state)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    try {
      if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        throw new IOException("systemd-notify timed out after " + TIMEOUT_SECONDS + " s");
      }
      if (process.exitValue() != 0) {
        throw new IOException("systemd-notify exited with code " + process.exitValue());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while waiting for systemd-notify", e);
    } finally {
      process.destroyForcibly();
    }
  }
}
