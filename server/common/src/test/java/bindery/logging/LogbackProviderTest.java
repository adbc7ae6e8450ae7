package bindery.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.ClassicConstants;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;

/** Tests the choice between the built-in logging configuration and a user's file. */
final class LogbackProviderTest {
  @AfterEach
  void clearProperty() {
    System.clearProperty(ClassicConstants.CONFIG_FILE_PROPERTY);
  }

  private static LoggerContext initialized() {
    LogbackProvider provider = new LogbackProvider();
    provider.initialize();
    return (LoggerContext) provider.getLoggerFactory();
  }

  @Test
  void initialize_withoutUserFile_usesTheBuiltInConfiguration() {
    LoggerContext context = initialized();

    assertThat(context.getLogger(Logger.ROOT_LOGGER_NAME).getAppender("stderr")).isNotNull();
    assertThat(context.getLogger("bindery.kea").getLevel()).isEqualTo(Level.INFO);
    assertThat(context.getTurboFilterList())
        .hasExactlyElementsOfTypes(RatisLogFilter.class, LogRateLimitFilter.class);
  }

  @Test
  void ratisLog_ordinaryStopOrChangeOfLeader_isOmitted() {
    var log = initialized().getLogger("org.apache.ratis.server.RaftServer$Division");
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    log.addAppender(lines);
    log.setAdditive(false);

    log.error("{}: Failed appendEntries* {}", "n2", "stopping", new ServerNotReadyException());
    log.warn(
        "{}: Failed to recognize {} as leader for {} since peerTerm = {}",
        "n1",
        "n3",
        "APPEND_ENTRIES",
        1);
    log.error("{}: Failed appendEntries* {}", "n2", "disk", new IOException());

    assertThat(lines.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .containsExactly("n2: Failed appendEntries* disk");
  }

  // This module does not depend on Ratis.
  private static final class ServerNotReadyException extends IOException {
    private static final long serialVersionUID = 1;
  }

  @Test
  void usesBuiltInTextFormat_encoderIsReplaced_isFalse() {
    var root = initialized().getLogger(Logger.ROOT_LOGGER_NAME);
    assertThat(LogbackProvider.usesBuiltInTextFormat()).isTrue();

    ((ConsoleAppender<ILoggingEvent>) root.getAppender("stderr")).setEncoder(new JsonEncoder());

    assertThat(LogbackProvider.usesBuiltInTextFormat()).isFalse();
  }

  @Test
  void initialize_withUserFile_usesThatFile(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("own.xml");
    Files.writeString(file, "<configuration><logger name='own' level='TRACE'/></configuration>");
    System.setProperty(ClassicConstants.CONFIG_FILE_PROPERTY, file.toString());

    LoggerContext context = initialized();

    assertThat(context.getLogger("own").getLevel()).isEqualTo(Level.TRACE);
    assertThat(context.getLogger(Logger.ROOT_LOGGER_NAME).getAppender("stderr")).isNull();
  }
}
