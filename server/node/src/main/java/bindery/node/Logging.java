package bindery.node;

import bindery.console.RecentLogEvents;
import bindery.logging.JsonLog;
import bindery.logging.LogFormat;
import bindery.logging.ProcessLog;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/** Sets up the log on stderr: from WARN for client commands, and from INFO for a node. */
public final class Logging {
  private static final Logger LOG = LoggerFactory.getLogger(Logging.class);
  private static final RecentLogEvents RECENT = new RecentLogEvents();

  private Logging() {}

  /** Redirects java.util.logging to SLF4J. Call once at startup. */
  public static void start() {
    SLF4JBridgeHandler.removeHandlersForRootLogger();
    SLF4JBridgeHandler.install();
  }

  /**
   * Enables a node's logging: a queue, INFO level, a buffer of recent events, and logging of
   * uncaught exceptions.
   */
  public static void enableNodeLogging(LogFormat format) {
    ProcessLog.startQueue();
    Thread.setDefaultUncaughtExceptionHandler(
        (thread, failure) ->
            LOG.error(
                "event=thread_failed thread={} an uncaught error terminated this thread; report"
                    + " a bug, and restart the node if it misbehaves",
                thread.getName(),
                failure));
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
      switch (format) {
        case TEXT -> {}
        case JSON -> JsonLog.enable();
      }
      context.getLogger("bindery").setLevel(Level.INFO);
      AppenderBase<ILoggingEvent> recorder =
          new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
              // Query audit lines would push all other events out of the buffer.
              if (!event.getLoggerName().startsWith("bindery.audit")) {
                RECENT.add(
                    new RecentLogEvents.Event(
                        event.getTimeStamp(),
                        event.getLevel().toString(),
                        event.getFormattedMessage()));
              }
            }
          };
      recorder.setContext(context);
      recorder.start();
      context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(recorder);
    }
  }

  /** Returns the buffer that is filled after {@link #enableNodeLogging}. */
  static RecentLogEvents recentEvents() {
    return RECENT;
  }
}
