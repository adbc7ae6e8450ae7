package bindery.kea;

import bindery.apiclient.ApiException;
import bindery.base.Sha256;
import bindery.model.Backoff;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls a Kea configuration and imports its links into the cluster whenever the content changes. An
 * unreadable configuration is logged and retried when it changes or after a delay. A refused link
 * is retried with exponential backoff. A removal that waits for leases to end is retried every
 * minute. Invalid subnets are logged once and the rest is imported. Not thread-safe.
 */
public final class KeaLinkSync {
  private static final Logger LOG = LoggerFactory.getLogger(KeaLinkSync.class);
  private static final Duration RETRY_DELAY_MIN = Duration.ofMinutes(1);
  private static final Duration RETRY_DELAY_MAX = Duration.ofHours(1);
  private static final int LOGGED_PROBLEMS_MAX = 10;

  private final KeaConfigProvider provider;
  private final String source;
  private final LinkImporter importer;
  private final Consumer<String> reporter;
  private final LongSupplier nanoClock;
  private Consumer<BackupAck> backupAckListener = unused -> {};
  private String changeToken = "";
  private String appliedHash = ""; // hash of the last content processed
  private byte @Nullable [] pendingConfig; // read while the cluster was unreachable
  private String lastError = "";
  private boolean isRefusalLogged;
  private Set<String> refusedLinks = Set.of();
  private List<String> loggedProblems = List.of();
  private long lastFailureNanos;
  private Duration retryDelay = RETRY_DELAY_MIN;
  private volatile List<String> keptLinks = List.of();
  private volatile boolean isReimportRequested;

  /**
   * Creates the sync without polling.
   *
   * @param reporter receives a summary line for each import
   */
  public KeaLinkSync(
      KeaConfigProvider provider,
      String source,
      LinkImporter importer,
      Consumer<String> reporter,
      LongSupplier nanoClock) {
    this.provider = provider;
    this.source = source;
    this.importer = importer;
    this.reporter = reporter;
    this.nanoClock = nanoClock;
  }

  /**
   * Reports the configuration's {@code wait-backup-ack} before each import, and {@code UNKNOWN} if
   * the configuration cannot be read. Call it before the first poll.
   */
  public void onBackupAck(Consumer<BackupAck> listener) {
    backupAckListener = listener;
  }

  /** Forces an import on the next poll, even if the configuration is unchanged. Thread-safe. */
  public void requestReimport() {
    isReimportRequested = true;
  }

  public boolean isReimportRequested() {
    return isReimportRequested;
  }

  /** Returns the links that keep what the configuration lacks, for their leases. Thread-safe. */
  public List<String> keptLinks() {
    return keptLinks;
  }

  /**
   * Imports the configuration if it has changed.
   *
   * @return false if the cluster is unreachable or Kea is not running, so the caller should retry
   *     soon
   */
  public boolean poll() throws InterruptedException {
    boolean isRetryDue =
        !(lastError.isEmpty() && refusedLinks.isEmpty() && keptLinks.isEmpty())
            && nanoClock.getAsLong() - lastFailureNanos >= retryDelay.toNanos();
    if (isReimportRequested) {
      isReimportRequested = false;
      changeToken = "";
      appliedHash = "";
    }
    byte[] bytes;
    try {
      String currentToken = provider.changeToken();
      byte[] pending = pendingConfig;
      pendingConfig = null;
      if (pending != null && currentToken.equals(changeToken)) {
        bytes = pending;
      } else if (currentToken.equals(changeToken) && !isRetryDue) {
        return true;
      } else {
        changeToken = currentToken; // set before reading, so that a concurrent change is noticed
        bytes = provider.read();
      }
    } catch (ConnectException e) {
      LOG.debug("cannot fetch links from Kea yet: {}", e.getMessage());
      changeToken = "";
      return false;
    } catch (KeaFormatException | IOException e) {
      onUnreadable(e);
      return true;
    }
    String contentHash = hash(bytes);
    if (contentHash.equals(appliedHash) && !isRetryDue) {
      return true;
    }
    try {
      KeaConfigLinks parsed = KeaConfigReader.read(bytes, provider.name(), source);
      backupAckListener.accept(parsed.backupAck());
      LinkImporter.Result result = importer.apply(parsed, source);
      logProblems(parsed);
      boolean isSameRefusals = logRefusedLinks(result.refused());
      boolean isSameKept = result.kept().equals(keptLinks);
      keptLinks = result.kept();
      if (!keptLinks.isEmpty()) {
        retryDelay = RETRY_DELAY_MIN;
      }
      if (!result.hasChanges() && lastError.isEmpty() && isSameRefusals && isSameKept) {
        LOG.debug("links from {} are up to date", provider.name());
      } else {
        reporter.accept("links from " + provider.name() + ": " + result.summary());
      }
      appliedHash = contentHash;
      lastError = "";
      isRefusalLogged = false;
      return true;
    } catch (KeaFormatException e) {
      backupAckListener.accept(BackupAck.UNKNOWN);
      recordFailure(String.valueOf(e.getMessage()), contentHash);
      return true;
    } catch (ApiException e) {
      LOG.debug("cannot import links from {} yet: {}", provider.name(), e.getMessage());
      if (e.isUnauthenticated()) {
        // Treat as unreachable: once the certificate is renewed, links must be imported before
        // leases.
        recordFailure(String.valueOf(e.getMessage()), "");
      } else if (e.kind() == ApiException.Kind.REFUSED) {
        // A concurrent import may have won; the next attempt plans again.
        recordFailure(String.valueOf(e.getMessage()), "");
        return true;
      }
      pendingConfig = bytes; // avoids querying Kea again
      return false;
    }
  }

  private void onUnreadable(Exception e) {
    if (e instanceof KeaRefusedException) {
      appliedHash = "";
      logConfigRefused(String.valueOf(e.getMessage()));
    } else if (e instanceof NoSuchFileException) {
      recordFailure(provider.name() + ": no such file (expected Kea's configuration file)", "");
    } else {
      recordFailure(
          e instanceof FileSystemException ? e.toString() : String.valueOf(e.getMessage()), "");
    }
    backupAckListener.accept(BackupAck.UNKNOWN);
  }

  // Not an error: the links may be managed elsewhere, so log the remedy only once.
  private void logConfigRefused(String text) {
    if (!isRefusalLogged) {
      LOG.warn(
          "event=links_not_told {}; links are not imported from Kea, but leases are still sent to"
              + " the cluster",
          text);
    }
    isRefusalLogged = true;
    lastFailureNanos = nanoClock.getAsLong();
  }

  /**
   * Logs each refused link once, so that an operator can put it without waiting for a retry.
   *
   * @return whether the same links were refused last time
   */
  private boolean logRefusedLinks(List<LinkImporter.Refusal> refusals) {
    refusals.stream()
        .filter(link -> !refusedLinks.contains(link.link()))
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

  private void logProblems(KeaConfigLinks parsed) {
    List<String> problems = new ArrayList<>(parsed.problems());
    if (parsed.hasConfigBackend()) {
      problems.add(provider.name() + " " + KeaConfigLinks.CONFIG_BACKEND_WARNING);
    }
    if (!problems.isEmpty() && !problems.equals(loggedProblems)) {
      int more = problems.size() - LOGGED_PROBLEMS_MAX;
      LOG.warn(
          "event=subnets_left_out {}{}; the remaining subnets are still imported",
          problems.stream().limit(LOGGED_PROBLEMS_MAX).collect(Collectors.joining("; ")),
          more > 0 ? "; and " + more + " more" : "");
    }
    loggedProblems = problems;
  }

  private void recordFailure(String text, String contentHash) {
    appliedHash = contentHash;
    lastFailureNanos = nanoClock.getAsLong();
    retryDelay = RETRY_DELAY_MIN;
    if (!lastError.equals(text)) {
      lastError = text;
      LOG.warn(
          "event=links_not_imported {}; links are not imported from Kea, but leases are still sent"
              + " to the cluster",
          text);
    }
  }

  private static String hash(byte[] bytes) {
    MessageDigest digest = Sha256.newDigest();
    return HexFormat.of().formatHex(digest.digest(bytes));
  }
}
