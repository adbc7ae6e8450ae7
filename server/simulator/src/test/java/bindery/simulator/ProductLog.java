package bindery.simulator;

import bindery.logging.LogRateLimitFilter;
import bindery.simulator.judge.Story;
import bindery.simulator.time.Program;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.AppenderBase;
import ch.qos.logback.core.spi.FilterReply;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Turns the product's log off, or adds its main lines to a story, until it is closed. The log is
 * global, so only one day can have such a story at a time.
 */
final class ProductLog implements AutoCloseable {
  // The story has the node's warnings already, and retries would flood it.
  private static final Pattern OMITTED =
      Pattern.compile("event=(source_warning|feed_tried_again|feed_waits|answer_).*");
  private static final Pattern ADDED =
      Pattern.compile(
          "event=(feeder_|kea_reconciled|kea_gap_closed|kea_corrected updated=[1-9]).*");

  private final Logger logger = (Logger) LoggerFactory.getLogger("bindery");
  private final @Nullable Level previousLevel = logger.getLevel();
  private final boolean wasAdditive = logger.isAdditive();
  private final Optional<Appender<ILoggingEvent>> appender;

  private ProductLog(Level level, Optional<Appender<ILoggingEvent>> appender) {
    this.appender = appender;
    logger.setLevel(level);
    logger.setAdditive(false);
    appender.ifPresent(logger::addAppender);
  }

  static ProductLog off() {
    return new ProductLog(Level.OFF, Optional.empty());
  }

  static ProductLog into(Story story) {
    Appender<ILoggingEvent> appender =
        new AppenderBase<>() {
          // Each program has its own rate limit, as it would in its own process.
          private final Map<String, LogRateLimitFilter> limits = new HashMap<>();

          private boolean isWithinLimit(String program, ILoggingEvent event) {
            LogRateLimitFilter limit =
                limits.computeIfAbsent(
                    program, unused -> new LogRateLimitFilter(Program::currentNanoTime));
            Logger source = (Logger) LoggerFactory.getLogger(event.getLoggerName());
            return limit.decide(
                    null,
                    source,
                    event.getLevel(),
                    event.getMessage(),
                    event.getArgumentArray(),
                    null)
                != FilterReply.DENY;
          }

          @Override
          protected void append(ILoggingEvent event) {
            String line = event.getFormattedMessage();
            boolean isWarning = event.getLevel().isGreaterOrEqual(Level.WARN);
            if (isWarning ? !OMITTED.matcher(line).matches() : ADDED.matcher(line).matches()) {
              Program.currentName()
                  .filter(program -> isWithinLimit(program, event))
                  .ifPresent(
                      program -> story.addReaction("Log of " + program + ": " + shorten(line)));
            }
          }
        };
    appender.start();
    return new ProductLog(Level.INFO, Optional.of(appender));
  }

  // Keeps the event and its cause, without the remedy and the day's temporary directory.
  private static String shorten(String line) {
    return line.split("; | removed=", 2)[0].replaceAll("\\S*/bindery-day-\\d+/\\w+/root", "");
  }

  @Override
  public void close() {
    appender.ifPresent(logger::detachAppender);
    logger.setAdditive(wasAdditive);
    logger.setLevel(previousLevel);
  }
}
