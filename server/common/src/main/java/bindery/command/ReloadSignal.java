package bindery.command;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs an action on SIGHUP, which {@code systemctl reload} sends and which would otherwise end the
 * process. Active from {@link #start} until closed. A process that was started with SIGHUP ignored,
 * as by {@code nohup}, keeps ignoring it. Not thread-safe.
 *
 * <p>The JDK's only signal API is {@code sun.misc.Signal}. It is called by reflection, because
 * javac's warning about it cannot be suppressed.
 */
public final class ReloadSignal implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ReloadSignal.class);
  private static final String SIGNAL = "sun.misc.Signal";
  private static final String HANDLER = "sun.misc.SignalHandler";

  private final Runnable action;
  private @Nullable Object previousHandler;

  /**
   * Creates an inactive handler.
   *
   * @param action runs on a new thread for each signal; must be thread-safe and must not block
   */
  public ReloadSignal(Runnable action) {
    this.action = action;
  }

  public void start() {
    try {
      MethodHandle run =
          MethodHandles.publicLookup()
              .findVirtual(Runnable.class, "run", MethodType.methodType(void.class))
              .bindTo(action);
      previousHandler =
          install(
              MethodHandleProxies.asInterfaceInstance(
                  Class.forName(HANDLER), MethodHandles.dropArguments(run, 0, Object.class)));
    } catch (ReflectiveOperationException e) {
      LOG.warn(
          "event=reload_unavailable cannot handle SIGHUP, so a reload ends this process: {}; remove"
              + " -Xrs from the Java options, or restart the service instead",
          String.valueOf(e.getCause() == null ? e : e.getCause()));
    }
  }

  private static Object install(Object handler) throws ReflectiveOperationException {
    Class<?> signal = Class.forName(SIGNAL);
    return signal
        .getMethod("handle", signal, Class.forName(HANDLER))
        .invoke(null, signal.getConstructor(String.class).newInstance("HUP"), handler);
  }

  @Override
  public void close() {
    if (previousHandler == null) {
      return;
    }
    try {
      var unused = install(previousHandler);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("cannot restore the handler of SIGHUP", e);
    }
  }
}
