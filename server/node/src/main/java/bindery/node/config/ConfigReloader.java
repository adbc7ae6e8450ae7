package bindery.node.config;

import bindery.base.BackgroundRunner;
import bindery.base.FileStamp;
import bindery.leasequery.admission.RequestorRule;
import bindery.tls.ValidityPolicy;
import bindery.util.Plural;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls the configuration file and applies changes to its lists of requestors and proxies. An
 * invalid file is logged and ignored, and is a {@link #problem} until it is corrected. Other
 * options take effect at the next start.
 *
 * <p>Each node has its own list of requestors, because the list describes the networks around that
 * node, and an operator must be able to change it without a quorum. The cost is that the operator
 * must keep the lists of all nodes equal, so the nodes compare them and warn.
 *
 * <p>A requestor is identified by its source address, because nothing else is known before TLS.
 * Relays behind one address therefore share its limits.
 */
public final class ConfigReloader implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ConfigReloader.class);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);
  private static final int MISSING_POLLS_BEFORE_ERROR = 2;

  private final ConfigSource source;
  private final Consumer<List<RequestorRule>> requestorListener;
  private final Consumer<List<String>> proxyListener;
  private final BackgroundRunner runner = new BackgroundRunner("config-watch");

  private volatile NodeConfig current;
  private volatile Optional<String> problem = Optional.empty();

  // Confined to the polling thread.
  private List<String> errors = List.of();
  private int missingPolls;
  private FileStamp stamp;

  private ConfigReloader(
      ConfigSource source,
      NodeConfig current,
      Consumer<List<RequestorRule>> requestorListener,
      Consumer<List<String>> proxyListener) {
    this.source = source;
    this.current = current;
    this.requestorListener = requestorListener;
    this.proxyListener = proxyListener;
    stamp = source.stamp();
  }

  public static ConfigReloader start(
      ConfigSource source,
      NodeConfig current,
      Consumer<List<RequestorRule>> requestorListener,
      Consumer<List<String>> proxyListener) {
    ConfigReloader reloader = new ConfigReloader(source, current, requestorListener, proxyListener);
    reloader.runner.repeat("config-reload", POLL_INTERVAL, POLL_INTERVAL, reloader::poll);
    return reloader;
  }

  /** Returns the file's last valid content. Thread-safe. */
  public NodeConfig current() {
    return current;
  }

  /** Returns why the node could not restart with its file; empty if it could. Thread-safe. */
  public Optional<String> problem() {
    return problem;
  }

  private void poll() {
    FileStamp latest = source.stamp();
    checkFileExists();
    if (latest.equals(FileStamp.MISSING)) {
      return;
    }
    boolean hasChanged = !latest.equals(stamp);
    stamp = latest;
    // An error can also be corrected in a file that the configuration names.
    if (hasChanged || !errors.isEmpty()) {
      errors = reload(hasChanged);
    }
    if (errors.isEmpty()) {
      problem = Optional.empty();
    } else if (!hasChanged) { // otherwise an editor may still be writing the file
      setProblem(
          errors.get(0)
              + (errors.size() == 1 ? "" : ", and " + Plural.of(errors.size() - 1, "more error")));
    }
  }

  private void setProblem(String reason) {
    problem =
        Optional.of(
            "the node could not restart with its configuration file: %s; correct it, and test it with bindery node --check --config %s"
                .formatted(reason, source.file()));
  }

  /** Applies the file if it is valid, and returns the errors that would prevent a start. */
  private List<String> reload(boolean logsErrors) {
    try {
      apply(source.load());
      return current.fileProblems(ValidityPolicy.WARN);
    } catch (ConfigException e) {
      if (logsErrors) {
        for (String error : e.problems()) {
          LOG.error(
              "event=config_refused the changed configuration file is invalid;"
                  + " keeping the current settings: {}; fix it before the next restart,"
                  + " and check it with bindery node --check --config FILE",
              error);
        }
      }
      return e.problems();
    } catch (RuntimeException e) {
      if (logsErrors) {
        LOG.error(
            "event=config_refused cannot reload the configuration file; keeping the current"
                + " settings; check the file with bindery node --check --config FILE",
            e);
      }
      return List.of(e.toString());
    }
  }

  // Wait for two polls in a row: the file may be missing briefly while it is replaced.
  private void checkFileExists() {
    missingPolls = source.isFileMissing() ? missingPolls + 1 : 0;
    if (missingPolls == MISSING_POLLS_BEFORE_ERROR) {
      setProblem("the file no longer exists");
      LOG.error(
          "event=config_gone the configuration file no longer exists; keeping the current settings;"
              + " restore the file before the next restart");
    }
  }

  private void apply(NodeConfig next) {
    if (current.needsRestartFor(next)) {
      LOG.warn(
          "event=config_changed the configuration file has changed; only leasequery.requestors and"
              + " leasequery.proxies are reloaded, so restart the node to apply the other changes");
    }
    next.warnings().stream()
        .filter(warning -> !current.warnings().contains(warning))
        .forEach(warning -> LOG.warn("event=config_warning {}", warning));
    if (!next.list(LeasequerySettings.REQUESTORS)
        .equals(current.list(LeasequerySettings.REQUESTORS))) {
      requestorListener.accept(next.list(LeasequerySettings.REQUESTORS));
    }
    if (!next.list(LeasequerySettings.PROXIES).equals(current.list(LeasequerySettings.PROXIES))) {
      proxyListener.accept(next.list(LeasequerySettings.PROXIES));
    }
    current = next;
  }

  @Override
  public void close() {
    runner.close();
  }
}
