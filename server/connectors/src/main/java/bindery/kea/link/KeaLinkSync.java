package bindery.kea.link;

import bindery.apiclient.ApiException;
import bindery.feeder.FeederNameGuard;
import bindery.feeder.LinkSource;
import bindery.kea.config.BackupAck;
import bindery.kea.config.KeaConfig;
import bindery.kea.config.KeaConfigLinks;
import bindery.kea.config.KeaConfigMonitor;
import bindery.kea.config.KeaConfigReader;
import bindery.kea.config.KeaConfigState;
import bindery.kea.config.KeaLink;
import bindery.kea.config.KeaRefusedException;
import bindery.kea.config.KeaRequirement;
import bindery.util.Backoff;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls a Kea configuration and imports its links into the cluster whenever the content changes. It
 * also restores the links that are deleted from the cluster. An unreadable configuration is logged.
 * A refused link is retried with exponential backoff. A removal that waits for leases to end is
 * retried every minute. Invalid subnets are logged once and the rest is imported. Not thread-safe.
 */
public final class KeaLinkSync implements LinkSource {
  private static final Logger LOG = LoggerFactory.getLogger(KeaLinkSync.class);
  private static final Duration RETRY_DELAY_MIN = Duration.ofMinutes(1);
  private static final Duration RETRY_DELAY_MAX = Duration.ofHours(1);
  private static final int LOGGED_PROBLEMS_MAX = 10;

  private final KeaConfigMonitor monitor;
  private final String source;
  private final LinkImporter importer;
  private final Consumer<String> reporter;
  private final LongSupplier nanoClock;
  private final DeletedLinkFinder deletedLinks = new DeletedLinkFinder();
  private Optional<FeederNameGuard> guard = Optional.empty();
  private Consumer<BackupAck> backupAckListener = unused -> {};
  private Optional<KeaConfig> imported = Optional.empty();
  private String lastReadError = "";
  private String lastError = "";
  private Set<String> refusedLinks = Set.of();
  private List<String> loggedProblems = List.of();
  private long lastFailureNanos;
  private Duration retryDelay = RETRY_DELAY_MIN;
  private volatile List<String> keptLinks = List.of();
  private volatile String refusal = "";
  private volatile boolean isReimportRequested;

  /**
   * Creates the sync without polling.
   *
   * @param reporter receives a summary line for each import
   */
  public KeaLinkSync(
      KeaConfigMonitor monitor,
      String source,
      LinkImporter importer,
      Consumer<String> reporter,
      LongSupplier nanoClock) {
    this.monitor = monitor;
    this.source = source;
    this.importer = importer;
    this.reporter = reporter;
    this.nanoClock = nanoClock;
  }

  /**
   * Reports the configuration's {@code wait-backup-ack} at each poll, and {@code UNKNOWN} if the
   * configuration cannot be read. Call it before the first poll.
   */
  public void onBackupAck(Consumer<BackupAck> listener) {
    backupAckListener = listener;
  }

  /**
   * Imports nothing while another program uses the feeder's name. Call it before the first poll.
   */
  public void guardWith(FeederNameGuard nameGuard) {
    guard = Optional.of(nameGuard);
  }

  /** Makes the next poll restore the links that have none of these subnet ids. Thread-safe. */
  @Override
  public void onLinksChanged(List<Long> subnetIds) {
    deletedLinks.onLinksChanged(subnetIds);
  }

  /** Forces an import on the next poll, even if the configuration is unchanged. Thread-safe. */
  @Override
  public void requestReimport() {
    isReimportRequested = true;
  }

  /** Returns the links that keep what the configuration lacks, for their leases. Thread-safe. */
  public List<String> keptLinks() {
    return keptLinks;
  }

  /** Returns the requirements that the last import found violated. Thread-safe. */
  public Map<KeaRequirement, String> problems() {
    Map<KeaRequirement, String> problems = new EnumMap<>(KeaRequirement.class);
    List<String> kept = keptLinks();
    if (!kept.isEmpty()) {
      problems.put(
          KeaRequirement.REMOVED_SUBNETS,
          "Kea's configuration lacks subnets or relays that leases may still use on these links: "
              + abbreviate(kept, ", "));
    }
    String reason = refusal;
    if (!reason.isEmpty()) {
      problems.put(KeaRequirement.LINK_IMPORT, reason);
    }
    return problems;
  }

  /**
   * Imports the configuration if it has changed.
   *
   * @return false if the cluster is unreachable, Kea is not running or the feeder waits for its
   *     name, so the caller should retry soon
   */
  @Override
  public boolean poll() throws InterruptedException {
    if (isReimportRequested) {
      isReimportRequested = false;
      imported = Optional.empty();
    }
    KeaConfigState state = monitor.poll();
    if (state.config().isEmpty()
        && state.serverFailure().filter(ConnectException.class::isInstance).isPresent()) {
      return false; // Kea's HA listener is down, so there are no leases to feed either
    }
    logReadError(state);
    backupAckListener.accept(state.backupAck());
    boolean isRetryDue =
        !(lastError.isEmpty() && refusedLinks.isEmpty() && keptLinks.isEmpty())
            && nanoClock.getAsLong() - lastFailureNanos >= retryDelay.toNanos();
    if (state.config().isEmpty()) {
      return true;
    }
    try {
      if (guard.isPresent() && !guard.get().mayWrite()) {
        return guard.get().isGuest(); // a guest feeds without links
      }
      if (state.config().equals(imported) && !isRetryDue) {
        restoreDeletedLinks(state.config().get());
      } else {
        imported = state.config();
        importLinks(state.config().get());
      }
      return true;
    } catch (ApiException e) {
      LOG.debug("cannot import links yet: {}", e.getMessage());
      if (e.isUnauthenticated()) {
        // Once the certificate is renewed, links must still be imported before leases.
        recordFailure(String.valueOf(e.getMessage()));
      } else if (e.kind() == ApiException.Kind.REFUSED) {
        recordFailure(String.valueOf(e.getMessage()));
        refusal = "the cluster refuses the links: " + e.getMessage();
        return true;
      }
      imported = Optional.empty();
      return false;
    }
  }

  // Only adds, so that the feeders of two servers with different subnets cannot undo each other.
  private void restoreDeletedLinks(KeaConfig config) throws ApiException, InterruptedException {
    List<KeaLink> deleted =
        deletedLinks.takeDeleted(() -> withoutRefused(KeaConfigReader.read(config, source)));
    if (deleted.isEmpty()) {
      return;
    }
    LinkImporter.Result result = importer.apply(deleted, false, source);
    if (result.hasChanges()) {
      LOG.warn(
          "event=links_restored restored deleted links that Kea's configuration still has: {}; to delete a link permanently, first remove its subnets from Kea",
          abbreviate(deleted.stream().map(KeaLink::name).toList(), ", "));
    }
    if (!result.refused().isEmpty()) {
      imported = Optional.empty(); // a full import reports the refusals, and retries them
    }
  }

  private List<KeaLink> withoutRefused(KeaConfigLinks parsed) {
    return parsed.links().stream().filter(link -> !refusedLinks.contains(link.name())).toList();
  }

  private void importLinks(KeaConfig config) throws ApiException, InterruptedException {
    KeaConfigLinks parsed = KeaConfigReader.read(config, source);
    LinkImporter.Result result = importer.apply(parsed, source);
    logProblems(parsed, config.origin());
    boolean isSameRefusals = logRefusedLinks(result.refused());
    deletedLinks.onImported(withoutRefused(parsed));
    refusal =
        result.refused().stream()
            .filter(link -> !link.isDeletion())
            .findFirst()
            .map(link -> "the cluster refuses " + link)
            .orElse("");
    boolean isSameKept = result.kept().equals(keptLinks);
    keptLinks = result.kept();
    if (!keptLinks.isEmpty()) {
      retryDelay = RETRY_DELAY_MIN;
    }
    if (!result.hasChanges() && lastError.isEmpty() && isSameRefusals && isSameKept) {
      LOG.debug("links from {} are up to date", config.origin());
    } else {
      reporter.accept("links from " + config.origin() + ": " + result.summary());
    }
    lastError = "";
  }

  private void logReadError(KeaConfigState state) {
    String error = state.error().orElse("");
    if (!error.isEmpty() && !error.equals(lastReadError)) {
      if (state.serverFailure().filter(KeaRefusedException.class::isInstance).isPresent()) {
        LOG.warn(
            "event=links_not_told {} (set --kea-config to Kea's configuration file); links are not imported from Kea, but leases are still sent to the cluster",
            error);
      } else {
        logNotImported(error);
      }
    }
    lastReadError = error;
  }

  /**
   * Logs each refused link once, so that an operator can put it without waiting for a retry.
   *
   * @return whether the same links were refused last time
   */
  private boolean logRefusedLinks(List<LinkImporter.Refusal> refusals) {
    refusals.stream()
        .filter(link -> !refusedLinks.contains(link.link()))
        .limit(LOGGED_PROBLEMS_MAX)
        .forEach(
            link ->
                LOG.warn(
                    "event=link_refused {}; the other links are still imported (an operator can add"
                        + " or change this link with bindery link put)",
                    link));
    Set<String> before = refusedLinks;
    refusedLinks =
        refusals.stream().map(LinkImporter.Refusal::link).collect(Collectors.toUnmodifiableSet());
    boolean isSameRefusals = refusedLinks.equals(before);
    retryDelay = isSameRefusals ? Backoff.longer(retryDelay, RETRY_DELAY_MAX) : RETRY_DELAY_MIN;
    lastFailureNanos = nanoClock.getAsLong();
    return isSameRefusals;
  }

  private void logProblems(KeaConfigLinks parsed, String origin) {
    List<String> problems = new ArrayList<>(parsed.problems());
    if (parsed.hasConfigBackend()) {
      problems.add(origin + " " + KeaConfigLinks.CONFIG_BACKEND_WARNING);
    }
    if (!problems.isEmpty() && !problems.equals(loggedProblems)) {

      LOG.warn(
          "event=subnets_left_out {}; the remaining subnets are still imported",
          abbreviate(problems, "; "));
    }
    loggedProblems = problems;
  }

  private static String abbreviate(List<String> items, String separator) {
    int more = items.size() - LOGGED_PROBLEMS_MAX;
    return items.stream().limit(LOGGED_PROBLEMS_MAX).collect(Collectors.joining(separator))
        + (more > 0 ? separator + "and " + more + " more" : "");
  }

  private void recordFailure(String text) {
    lastFailureNanos = nanoClock.getAsLong();
    retryDelay = RETRY_DELAY_MIN;
    if (!lastError.equals(text)) {
      lastError = text;
      logNotImported(text);
    }
  }

  private static void logNotImported(String reason) {
    LOG.warn(
        "event=links_not_imported {}; links are not imported from Kea, but leases are still sent"
            + " to the cluster",
        reason);
  }
}
