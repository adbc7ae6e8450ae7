package bindery.tls;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.LoggerFactory;

/** Captures one logger's lines until it is closed. */
public final class CapturedLog implements AutoCloseable {
  private final Logger logger;
  private final List<String> lines = new CopyOnWriteArrayList<>();
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          lines.add(event.getLevel() + " " + event.getFormattedMessage());
        }
      };

  /** Captures the log of TLS rejections. */
  public static CapturedLog ofTlsRejections() {
    return new CapturedLog(TlsRefusals.class);
  }

  /** Captures a logger by name, for a class that is private to another package. */
  public static CapturedLog of(String className) {
    return new CapturedLog(className);
  }

  public CapturedLog(Class<?> logged) {
    this(logged.getName());
  }

  private CapturedLog(String logged) {
    logger = (Logger) LoggerFactory.getLogger(logged);
    appender.start();
    logger.setLevel(Level.INFO);
    logger.addAppender(appender);
  }

  /** Returns the lines so far, each prefixed with its level. */
  public List<String> lines() {
    return lines;
  }

  @Override
  public void close() {
    logger.detachAppender(appender);
    logger.setLevel(null);
  }
}
