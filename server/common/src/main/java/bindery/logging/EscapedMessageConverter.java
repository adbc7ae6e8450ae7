package bindery.logging;

import bindery.model.VisibleText;
import ch.qos.logback.classic.pattern.MessageConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;

/**
 * Escapes control characters in a log message with {@link VisibleText}, for {@code %visible} in the
 * log pattern.
 */
public final class EscapedMessageConverter extends MessageConverter {
  @Override
  public String convert(ILoggingEvent event) {
    return VisibleText.of(super.convert(event));
  }
}
