package bindery.simulator;

import bindery.simulator.judge.Story;
import bindery.simulator.time.Program;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.AppenderBase;
import java.time.Duration;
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
  private static final Duration REPEAT_INTERVAL = Duration.ofMinutes(10);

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
          private final Map<String, Long> lastNanos = new HashMap<>();

          // A retry loop would fill the story. The product's own filter uses the real clock.
          private boolean isNew(String program, ILoggingEvent event) {
            String key = program + " " + event.getFormattedMessage();
            long now = Program.currentNanoTime();
            Long last = lastNanos.get(key);
            if (last != null && Math.abs(now - last) < REPEAT_INTERVAL.toNanos()) {
              return false;
            }
            lastNanos.put(key, now);
            return true;
          }

          @Override
          protected void append(ILoggingEvent event) {
            String line = event.getFormattedMessage();
            boolean isWarning = event.getLevel().isGreaterOrEqual(Level.WARN);
            if (isWarning ? !OMITTED.matcher(line).matches() : ADDED.matcher(line).matches()) {
              Program.currentName()
                  .filter(program -> isNew(program, event))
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
