package bindery.node.config;

import java.time.Duration;
import java.util.Optional;

/** Controls a feeder that a {@link FeederPlugin} has started in a node's process. Thread-safe. */
public interface EmbeddedFeeder extends AutoCloseable {
  /** The time that a node allows for {@link #close} after a fatal error. */
  Duration CLOSE_TIMEOUT = Duration.ofSeconds(11);

  /** Starts a reconciliation as soon as possible; returns false if the feeder has stopped. */
  boolean requestReconciliation();

  /** Returns why the feeder stopped; empty while it runs. */
  Optional<String> failure();

  @Override
  void close();
}
