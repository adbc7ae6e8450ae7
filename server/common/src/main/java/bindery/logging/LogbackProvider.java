package bindery.logging;

import ch.qos.logback.classic.ClassicConstants;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LogbackServiceProvider;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.CoreConstants;
import ch.qos.logback.core.LayoutBase;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Configures Logback in code, as this program's SLF4J provider. Searching the jars for an XML file
 * and parsing it would take a fifth of a short command's run time. A file named by {@code
 * -Dlogback.configurationFile} takes precedence.
 */
public final class LogbackProvider extends LogbackServiceProvider {
  static final String TIME_PATTERN = "yyyy-MM-dd'T'HH:mm:ss.SSSX";

  // One line per event. Untrusted text is escaped so it cannot add lines or control the terminal.
  private static final String PATTERN =
      "%d{" + TIME_PATTERN + ",UTC} %-5level %logger{0} - %visible%n%fault{short}";

  private static final Map<String, Level> LEVELS =
      Map.ofEntries(
          Map.entry(Logger.ROOT_LOGGER_NAME, Level.WARN),
          // A node raises this to INFO (see {@code Logging}).
          Map.entry("bindery", Level.WARN),
          // Connectors and the route daemon are long-running, like nodes.
          Map.entry("bindery.dhcpd", Level.INFO),
          Map.entry("bindery.feeder", Level.INFO),
          Map.entry("bindery.kea", Level.INFO),
          Map.entry("bindery.routes", Level.INFO),
          // A restore and a recovery show the progress of a conversion too.
          Map.entry("bindery.raft.storage.StoreConversion", Level.INFO),
          // Ratis logs ordinary NotLeader answers as errors, and every retry of an append or
          // install.
          Map.entry("org.apache.ratis", Level.WARN),
          Map.entry("org.apache.ratis.client", Level.OFF),
          Map.entry("org.apache.ratis.grpc", Level.OFF),
          Map.entry("org.apache.ratis.server.impl", Level.ERROR),
          Map.entry("org.apache.ratis.server.raftlog", Level.ERROR),
          Map.entry("org.apache.ratis.util.JvmPauseMonitor", Level.WARN),
          Map.entry("org.apache.ratis.thirdparty", Level.ERROR),
          Map.entry("io.grpc", Level.ERROR),
          Map.entry("io.netty", Level.WARN),
          // Warns on a host that has only a loopback interface.
          Map.entry("io.netty.util.internal.MacAddressUtil", Level.ERROR));

  private static volatile @Nullable ConsoleAppender<ILoggingEvent> builtInAppender;

  /**
   * Makes SLF4J use this provider. Call it before starting a second thread: a logger obtained while
   * another thread initializes logging may stay silent permanently.
   */
  public static void install() {
    ProcessLog.install();
    if (System.getProperty("slf4j.provider") == null) {
      System.setProperty("slf4j.provider", LogbackProvider.class.getName());
      // or SLF4J announces the provider on stderr
      System.setProperty("slf4j.internal.verbosity", "WARN");
    }
    var unused = LoggerFactory.getILoggerFactory();
  }

  @Override
  public void initialize() {
    if (System.getProperty(ClassicConstants.CONFIG_FILE_PROPERTY) != null) {
      super.initialize();
    } else if (getLoggerFactory() instanceof LoggerContext context) {
      context.setName(CoreConstants.DEFAULT_CONTEXT_NAME);
      context.setMDCAdapter(getMDCAdapter());
      builtInAppender = configure(context);
      context.start();
    }
    if (getLoggerFactory() instanceof LoggerContext context) {
      context.addTurboFilter(new LogRateLimitFilter(System::nanoTime));
    }
  }

  /** Returns whether neither a user's file nor another format has replaced the text format. */
  static boolean usesBuiltInTextFormat() {
    ConsoleAppender<ILoggingEvent> appender = builtInAppender;
    return appender != null
        && appender.getEncoder() instanceof LayoutWrappingEncoder<ILoggingEvent> encoder
        && encoder.getLayout() instanceof LazyPatternLayout;
  }

  /** Sends events to standard error; standard output is reserved for command output. */
  @CanIgnoreReturnValue
  static ConsoleAppender<ILoggingEvent> configure(LoggerContext context) {
    LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
    encoder.setContext(context);
    encoder.setLayout(new LazyPatternLayout(context));
    encoder.start();
    ConsoleAppender<ILoggingEvent> appender = new ProcessLog.Appender();
    appender.setContext(context);
    appender.setName("stderr");
    appender.setTarget("System.err");
    appender.setEncoder(encoder);
    appender.start();
    context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(appender);
    LEVELS.forEach((name, level) -> context.getLogger(name).setLevel(level));
    context.addTurboFilter(new RatisLogFilter());
    return appender;
  }

  /** Formats events as text. Parses the pattern lazily, because most commands log nothing. */
  private static final class LazyPatternLayout extends LayoutBase<ILoggingEvent> {
    @GuardedBy("this") private @Nullable PatternLayout layout;

    LazyPatternLayout(LoggerContext context) {
      setContext(context);
    }

    private synchronized PatternLayout layout() {
      PatternLayout current = layout;
      if (current == null) {
        current = new PatternLayout();
        current.getInstanceConverterMap().put("visible", EscapedMessageConverter::new);
        current.getInstanceConverterMap().put("fault", StackTraceConverter::new);
        current.setContext(getContext());
        current.setPattern(PATTERN);
        current.start();
        layout = current;
      }
      return current;
    }

    @Override
    public String doLayout(ILoggingEvent event) {
      return layout().doLayout(event);
    }
  }
}
