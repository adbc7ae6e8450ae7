package bindery.node.config;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Declares one node option. Its flag and environment variable are derived from its key.
 *
 * @param key the dotted name in the file, such as {@code leasequery.data-timeout}
 * @param defaultText the default value; null if there is none
 * @param example a value as written in the file
 * @param help full sentences on the purpose, and on the effect of too small or too large a value
 */
public record Setting<T>(
    String key, SettingType<T> type, @Nullable String defaultText, String example, String help) {
  /** Returns the flag, such as {@code --leasequery-data-timeout}. */
  public String flag() {
    return "--" + key.replace('.', '-');
  }

  /** Returns the environment variable, such as {@code BINDERY_LEASEQUERY_DATA_TIMEOUT}. */
  public String environmentVariable() {
    return "BINDERY_" + key.replace('.', '_').replace('-', '_').toUpperCase(Locale.ROOT);
  }
}
