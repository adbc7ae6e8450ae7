package bindery.logging;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.base.VisibleText;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks that untrusted text cannot forge lines or terminal controls in the text log. */
final class TextLogTest {
  private static final String HOSTILE =
      "x\r\n2026-12-18T00:00:00.000Z ERROR Node - event=fatal forged\u2028\u001b[2J\u009b2J\u202e";
  private static final String ESCAPED =
      "x\\r\\n2026-12-18T00:00:00.000Z ERROR Node - event=fatal forged\\u2028\\u001b[2J\\u009b2J\\u202e";

  private final LoggerContext context = new LoggerContext();

  @BeforeEach
  void setUp() {
    LogbackProvider.configure(context);
  }

  private List<String> encode(String text, @Nullable Throwable throwable) {
    Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    ConsoleAppender<ILoggingEvent> appender =
        (ConsoleAppender<ILoggingEvent>) root.getAppender("stderr");
    LoggingEvent event =
        new LoggingEvent(
            "somewhere", root, Level.WARN, "event=refused {}", throwable, new Object[] {text});
    String output = new String(appender.getEncoder().encode(event), StandardCharsets.UTF_8);
    assertThat(output).endsWith("\n");
    return List.of(output.split("\n", -1));
  }

  @Test
  void event_withHostileText_isOneEscapedLine() {
    assertThat(encode(HOSTILE, null))
        .hasSize(2)
        .first()
        .asString()
        .matches("[-0-9T:.]+Z WARN  ROOT - .*")
        .endsWith(" - event=refused " + ESCAPED);
  }

  @Test
  void queryLog_ownFormatting_equalsLogbacks() {
    Logger audit = context.getLogger("bindery.audit");
    var appender =
        (ConsoleAppender<ILoggingEvent>)
            context.getLogger(Logger.ROOT_LOGGER_NAME).getAppender("stderr");
    for (long millis : List.of(1_767_225_600_000L, 1_767_225_600_000L, 1_767_225_600_007L)) {
      String message = "event=query {} büro " + HOSTILE;
      LoggingEvent event = new LoggingEvent("somewhere", audit, Level.INFO, message, null, null);
      event.setTimeStamp(millis);

      assertThat(QueryLog.format(millis, message)).isEqualTo(appender.getEncoder().encode(event));
    }
  }

  @Test
  void exception_withHostileText_addsNoLinesToTheTrace() {
    IOException throwable =
        new IOException(HOSTILE, new IllegalStateException(HOSTILE, new IOException()));
    throwable.addSuppressed(new IOException(HOSTILE));
    List<String> lines = encode("x", throwable);

    assertThat(lines)
        .contains(
            "java.io.IOException: null",
            "Wrapped by: java.lang.IllegalStateException: " + ESCAPED,
            "Wrapped by: java.io.IOException: " + ESCAPED,
            "\tSuppressed: java.io.IOException: " + ESCAPED);
    assertThat(lines).anyMatch(line -> line.startsWith("\tat " + TextLogTest.class.getName()));
    assertThat(lines.subList(1, lines.size()))
        .noneMatch(line -> line.startsWith("2026"))
        .allMatch(line -> VisibleText.of(line.replace("\t", "")).equals(line.replace("\t", "")));
  }
}
