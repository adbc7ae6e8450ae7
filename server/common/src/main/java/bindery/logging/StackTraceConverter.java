package bindery.logging;

import bindery.base.VisibleText;
import ch.qos.logback.classic.pattern.RootCauseFirstThrowableProxyConverter;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.StackTraceElementProxy;
import org.jspecify.annotations.Nullable;

/**
 * Formats an exception's stack trace, root cause first, for {@code %fault} in the log pattern.
 * Messages are escaped with {@link VisibleText}, so they cannot add lines to the trace.
 */
public final class StackTraceConverter extends RootCauseFirstThrowableProxyConverter {
  @Override
  protected String throwableProxyToString(IThrowableProxy throwable) {
    return super.throwableProxyToString(new EscapedThrowable(throwable));
  }

  private record EscapedThrowable(IThrowableProxy throwable) implements IThrowableProxy {
    private static @Nullable IThrowableProxy of(@Nullable IThrowableProxy throwable) {
      return throwable == null ? null : new EscapedThrowable(throwable);
    }

    @Override
    public @Nullable String getMessage() {
      String message = throwable.getMessage();
      return message == null ? null : VisibleText.of(message);
    }

    @Override
    public String getClassName() {
      return throwable.getClassName();
    }

    @Override
    public StackTraceElementProxy[] getStackTraceElementProxyArray() {
      return throwable.getStackTraceElementProxyArray();
    }

    @Override
    public int getCommonFrames() {
      return throwable.getCommonFrames();
    }

    @Override
    public @Nullable IThrowableProxy getCause() {
      return of(throwable.getCause());
    }

    @Override
    public IThrowableProxy @Nullable [] getSuppressed() {
      IThrowableProxy[] suppressed = throwable.getSuppressed();
      if (suppressed == null) {
        return null;
      }
      IThrowableProxy[] escaped = new IThrowableProxy[suppressed.length];
      for (int i = 0; i < suppressed.length; i++) {
        escaped[i] = new EscapedThrowable(suppressed[i]);
      }
      return escaped;
    }

    @Override
    public boolean isCyclic() {
      return throwable.isCyclic();
    }
  }
}
