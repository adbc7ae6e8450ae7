package bindery.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;

/**
 * Omits the errors and warnings with which Ratis refuses a message during an ordinary restart: the
 * receiver is starting or stopping, or the sender is no longer the leader. Neither needs an action.
 * The same logger also reports real failures, so its level cannot be raised.
 */
final class RatisLogFilter extends TurboFilter {
  private static final String LOGGER = "org.apache.ratis.server.RaftServer$Division";
  private static final String FORMER_LEADER =
      "{}: Failed to recognize {} as leader for {} since peerTerm";

  @Override
  public FilterReply decide(
      @Nullable Marker marker,
      Logger logger,
      Level level,
      @Nullable String pattern,
      Object @Nullable [] arguments,
      @Nullable Throwable failure) {
    if (pattern == null || arguments == null || !logger.getName().equals(LOGGER)) {
      return FilterReply.NEUTRAL;
    }
    boolean isNotRunning =
        arguments.length > 0
            && arguments[arguments.length - 1] instanceof Exception cause
            && cause.getClass().getSimpleName().equals("ServerNotReadyException");
    return isNotRunning || pattern.startsWith(FORMER_LEADER)
        ? FilterReply.DENY
        : FilterReply.NEUTRAL;
  }
}
