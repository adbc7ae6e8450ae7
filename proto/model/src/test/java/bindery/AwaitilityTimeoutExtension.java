package bindery;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Raises Awaitility's default timeout in all tests to 60 s, enough for a slow machine. Also polls
 * more often, because the tests wait thousands of times, and each wait lasts at least one interval.
 */
public final class AwaitilityTimeoutExtension implements BeforeAllCallback {
  @Override
  public void beforeAll(ExtensionContext context) {
    Awaitility.reset(); // an earlier class in this JVM may have changed the poll interval
    Awaitility.setDefaultTimeout(Duration.ofSeconds(60));
    Awaitility.setDefaultPollInterval(Duration.ofMillis(20));
  }
}
