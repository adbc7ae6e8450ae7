package bindery.kea.ha.state;

import bindery.base.InputFiles;
import bindery.base.Scheduler;
import bindery.feeder.GapTracker;
import bindery.feeder.GapTracker.Gap;
import bindery.feeder.StateFile;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the gaps of the HA feeder, and keeps the open one in a file, so that it survives a restart.
 *
 * <pre>{@code
 * since 2026-11-28T10:15:30Z
 * reason no acknowledgement within 2 s
 * }</pre>
 *
 * <p>Thread-safe.
 */
public final class GapFile implements GapTracker.Listener, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(GapFile.class);

  private final GapTracker gaps;
  private final StateFile file;
  private final AsyncFileWriter writer;
  private volatile boolean isInherited; // whether an earlier run opened the current gap

  private GapFile(Path directory, GapTracker gaps, Scheduler scheduler) {
    this.gaps = gaps;
    file = new StateFile(directory.resolve("gap"));
    writer = new AsyncFileWriter("kea-gaps", scheduler);
  }

  /** Restores the gap that an earlier run has left, if any, and follows the tracker from now on. */
  public static GapFile open(Path directory, GapTracker gaps, Scheduler scheduler)
      throws IOException {
    Files.createDirectories(directory);
    GapFile opened = new GapFile(directory, gaps, scheduler);
    read(opened.file).map(GapFile::parse).ifPresent(opened::inherit);
    gaps.setListener(opened);
    return opened;
  }

  private void inherit(Gap gap) {
    isInherited = true;
    gaps.restore(gap);
    LOG.warn(
        "event=kea_gap_open lease updates from Kea may be missing since {}: {}; the"
            + " previous run of this feeder left this gap open, and the next complete"
            + " reconciliation with Kea repairs it",
        gap.since(),
        gap.reason());
  }

  private static Optional<String> read(StateFile file) throws IOException {
    try {
      return file.read();
    } catch (InputFiles.TooLargeException | CharacterCodingException e) {
      return Optional.of(""); // a damaged file still shows that a gap is open
    }
  }

  private static Gap parse(String text) {
    Instant since = Instant.EPOCH;
    String reason = "reason unknown, because the gap file is damaged";
    for (String line : text.lines().toList()) {
      if (line.startsWith("since ")) {
        try {
          since = Instant.parse(line.substring("since ".length()));
        } catch (DateTimeParseException e) {
          LOG.warn(
              "event=kea_gap_damaged invalid time in the gap file, assuming 1970: {}; this"
                  + " file records since when lease updates from Kea may be missing; the next"
                  + " complete reconciliation with Kea recovers them, so no action is needed",
              line);
        }
      } else if (line.startsWith("reason ")) {
        reason = line.substring("reason ".length());
      }
    }
    return new Gap(since, reason);
  }

  @Override
  public void onOpened(Gap gap, boolean isExpected) {
    if (isExpected) {
      LOG.info("event=kea_gap_opened {}; reconciling with Kea", gap.reason());
    } else {
      LOG.warn(
          "event=kea_gap_opened {}; leases may be missing or out of date until the next"
              + " reconciliation with Kea, which runs once the cluster acknowledges updates",
          gap.reason());
    }
    writer.submit(() -> writeFile(gap));
  }

  @Override
  public void onClosed(Gap gap) {
    isInherited = false;
    writer.submit(this::deleteFile);
    LOG.info(
        "event=kea_gap_closed reconciliation with Kea repaired the gap that was open since {}: {}",
        gap.since(),
        gap.reason());
  }

  /**
   * Moves the start of the open gap to the given time. Until then, the other feeder's server served
   * the clients. The gap of an earlier run stays, because that run's grants are unknown.
   */
  public void onTakeover(Instant missingSince) {
    Gap moved =
        new Gap(missingSince, "this feeder has taken over from another program with its name");
    synchronized (gaps) {
      if (gaps.currentGap().isPresent() && !isInherited) {
        gaps.restore(moved);
        writer.submit(() -> writeFile(moved));
      }
    }
  }

  /** Keeps the next run from inheriting the gap of a feeder that does not have its name. */
  public void forgetIdleWait() {
    if (!isInherited) {
      writer.submit(this::deleteFile);
    }
  }

  private void writeFile(Gap opened) {
    file.save(
        "since " + opened.since() + "\nreason " + opened.reason() + "\n",
        (path, reason) ->
            LOG.error(
                "event=kea_gap_unwritten cannot write {}: {}; this file records since when"
                    + " lease updates from Kea may be missing; feeding continues, but a restart"
                    + " would forget this gap; check its directory's space and permissions",
                path,
                reason));
  }

  private void deleteFile() {
    file.delete(
        (path, reason) ->
            LOG.error(
                "event=kea_gap_undeleted cannot delete {}: {}; this file records a gap in"
                    + " Kea's lease updates that is now repaired, so the next start will wrongly"
                    + " report the gap as open; check its directory's permissions",
                path,
                reason));
  }

  @Override
  public void close() {
    writer.close();
  }
}
