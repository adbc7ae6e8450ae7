package bindery.feeder;

import bindery.apiclient.ApiException;
import bindery.apiclient.ServerList;
import bindery.apiclient.SourceClient;
import bindery.base.NodeApi;
import bindery.base.ProblemType;
import bindery.base.ProblemType.Impact;
import bindery.base.VisibleText;
import bindery.v1.Finding;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import org.slf4j.helpers.MessageFormatter;

/**
 * Keeps the cluster's copy of a feeder's findings current. The nodes show each as the source
 * warning {@code server-check}. A feeder has one sender, because each report replaces the previous
 * one. Thread-safe.
 */
public final class FindingSender {
  /** How often a feeder should call {@link #update}. */
  public static final Duration INTERVAL = Duration.ofSeconds(3);

  // A node refuses a report with more.
  private static final int FINDINGS_MAX = 16;
  // A restore of the cluster brings back older findings.
  private static final Duration REPEAT_INTERVAL = Duration.ofSeconds(30);
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);

  private final SourceClient cluster;
  private final String source;
  private final String feeder;
  private final LongSupplier nanoClock;
  private List<Finding> sent = List.of();
  private long dueNanos;

  /** Creates a sender. The caller closes the servers. */
  public FindingSender(ServerList servers, String source, String feeder, LongSupplier nanoClock) {
    cluster = new SourceClient(servers, CALL_TIMEOUT);
    this.source = source;
    this.feeder = feeder;
    this.nanoClock = nanoClock;
    dueNanos = nanoClock.getAsLong();
  }

  /** Creates the finding for a failed check. The values replace the placeholders in its text. */
  public static Finding toFinding(ProblemType check, Object... values) {
    String text = MessageFormatter.basicArrayFormat(check.text(), values);
    return Finding.newBuilder()
        .setName((check.impact() == Impact.NOTE ? NodeApi.NOTE_PREFIX : "") + check.name())
        .setMessage(check.remedy().isEmpty() ? text : text + ". " + check.remedy())
        .setHidesLeases(check.impact().hidesLeases())
        .setMissesUpdates(check.impact() == Impact.UPDATES)
        .build();
  }

  /** Escapes and shortens text from a server's files, so that a node accepts it in a finding. */
  public static String toMessageText(String text, int charsMax) {
    String visible = VisibleText.of(text);
    return visible.length() > charsMax ? visible.substring(0, charsMax) + "..." : visible;
  }

  /**
   * Sends the first {@value #FINDINGS_MAX} findings, if they have changed or are due again.
   *
   * @throws ApiException if the cluster refuses a report that has findings
   */
  public synchronized void update(List<Finding> findings)
      throws ApiException, InterruptedException {
    if (findings.equals(sent) && nanoClock.getAsLong() - dueNanos < 0) {
      return;
    }
    sent = findings;
    try {
      cluster.reportFindings(source, feeder, findings.stream().limit(FINDINGS_MAX).toList());
      dueNanos = nanoClock.getAsLong() + REPEAT_INTERVAL.toNanos();
    } catch (ApiException e) {
      // In these cases the feed has no session either, and logs why.
      boolean hasNoSession =
          e.kind() == ApiException.Kind.NOT_FOUND || e.kind() == ApiException.Kind.UNREACHABLE;
      dueNanos = nanoClock.getAsLong() + (hasNoSession ? 0 : REPEAT_INTERVAL.toNanos());
      if (!hasNoSession && !findings.isEmpty()) {
        throw e;
      }
    }
  }
}
