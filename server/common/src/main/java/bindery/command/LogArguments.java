package bindery.command;

import bindery.logging.LogFormat;
import picocli.CommandLine.Option;

/** Adds {@code --log-format} to a command that can run as a service, as a picocli mixin. */
public final class LogArguments {
  @Option(
      names = "--log-format",
      paramLabel = "FORMAT",
      description =
          "Log format while running as a service: text, or json for one JSON object per line."
              + " Default: text.")
  private LogFormat format = LogFormat.TEXT;

  /**
   * Returns the format to use. A run that ends by itself always prints text: scripts read its
   * messages, and may have inherited {@code BINDERY_LOG_FORMAT} from a service.
   */
  public LogFormat format(boolean isService) {
    return isService ? format : LogFormat.TEXT;
  }
}
