package bindery.query;

import bindery.store.StoreView;
import bindery.store.model.StoreException;
import bindery.store.row.EncodedClientData;
import bindery.store.scan.BindingCursor;
import bindery.store.scan.BindingSelector;
import bindery.wire.Frame;
import bindery.wire.ReplyEncoder;
import bindery.wire.Status;
import bindery.wire.StatusCode;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Encodes the answer to one leasequery, page by page, from a store snapshot.
 *
 * <p>For every query type the answer is a LEASEQUERY-REPLY with the first binding, a
 * LEASEQUERY-DATA for each further one, and LEASEQUERY-DONE. An empty result or a refusal is a
 * REPLY alone (RFC 5460 5.2, S-30..S-49). A binding too large for one message is split into several
 * with the same client and CLT ({@link ClientDataWriter}). Page boundaries do not affect the
 * messages.
 *
 * <p>Not thread-safe. Pins its snapshot until {@link #close}, which is idempotent and may be called
 * at any time.
 */
public final class Answer implements AutoCloseable {
  /** The smallest page that holds the largest frame. */
  public static final int PAGE_BYTES_MIN = Frame.PREFIX_SIZE + Frame.MESSAGE_SIZE_MAX;

  private static final Logger LOG = LoggerFactory.getLogger(Answer.class);

  // Bounds one fill, because a time window may filter out every row.
  private static final int FILL_ROWS_MAX = 16_384;

  public enum Result {
    IN_PROGRESS,
    /** Bindings, then DONE. */
    ANSWERED,
    /** A REPLY that reports no bindings. */
    EMPTY,
    /** A REPLY with a status other than QueryTerminated. */
    REFUSED,
    /** QueryTerminated, in REPLY or DONE. */
    TERMINATED
  }

  private enum State {
    /** Nothing is written yet. */
    START,
    /** The REPLY with the first binding is written. */
    DATA,
    /** The last message is written. */
    ENDED
  }

  private final ReplyEncoder encoder;
  private final ClientDataWriter clientDataWriter;
  private final TimeWindow window;
  private final AnswerPlan plan;
  private final LifetimeClock clock;
  private final @Nullable StoreView view;
  private final @Nullable BindingCursor cursor;
  private final Consumer<StoreException> onStoreFailure;
  private final WithheldAnswerCounter withheld;
  private final OptionalLong silentSince;

  private State state = State.START;
  private Result result = Result.IN_PROGRESS;
  private boolean isClosed;
  // Bytes of complete messages on the current page.
  private int filledBytes;
  // Whether the current row has unwritten data, whether it is partly written, and the time used for
  // it.
  private boolean hasRow;
  private boolean isRowStarted;
  private long rowNow;
  private boolean hasSeenLive;
  // Whether a row's leases were live when a source went silent and have expired since.
  private boolean hasSeenExpiredWhileSilent;
  private long bindings;
  private @Nullable Status failure;
  private Status status = Status.SUCCESS;

  /**
   * Creates an answer.
   *
   * @param view closed by the answer; null if the plan refuses
   * @param cursor closed by the answer; null if the plan refuses
   * @param onStoreFailure called when the store has failed
   */
  Answer(
      ReplyEncoder encoder,
      RequestedOptions requestedOptions,
      TimeWindow window,
      AnswerPlan plan,
      LifetimeClock clock,
      @Nullable StoreView view,
      @Nullable BindingCursor cursor,
      Consumer<StoreException> onStoreFailure,
      WithheldAnswerCounter withheld) {
    this.encoder = encoder;
    clientDataWriter = new ClientDataWriter(requestedOptions);
    this.window = window;
    this.plan = plan;
    this.clock = clock;
    this.view = view;
    this.cursor = cursor;
    this.onStoreFailure = onStoreFailure;
    this.withheld = withheld;
    silentSince = plan instanceof AnswerPlan.Scan scan ? scan.silentSince() : OptionalLong.empty();
  }

  /**
   * Fills a page with the next complete messages. A store failure ends the answer with
   * QueryTerminated after the messages already written (S-45).
   *
   * @param page at least {@link #PAGE_BYTES_MIN} bytes
   * @return the bytes written; 0 does not mean the end, see {@link #hasEnded}
   */
  public int fill(byte[] page) {
    checkSize(page);
    try {
      return fillOrThrow(page);
    } catch (StoreException e) {
      LOG.error(
          "event=store_fault cannot read the store; terminating a leasequery answer; check the disk",
          e);
      end(page, new Status(StatusCode.QUERY_TERMINATED, "the server cannot read its store"));
      onStoreFailure.accept(e);
    } catch (RuntimeException e) {
      LOG.error(
          "event=answer_fault internal error; terminating a leasequery answer; report a bug", e);
      end(page, new Status(StatusCode.QUERY_TERMINATED, "internal server error"));
    }
    return filledBytes;
  }

  /**
   * Fills a page like {@link #fill}, but passes each failure to the caller, without a log line or
   * an error status. The caller must then close the answer.
   */
  int fillOrThrow(byte[] page) {
    checkSize(page);
    filledBytes = 0;
    if (failure != null) {
      end(page, failure);
    } else if (plan instanceof AnswerPlan.Refuse refuse) {
      refuse(page, refuse);
    } else if (cursor != null) {
      writeRows(page, cursor);
    }
    return filledBytes;
  }

  private static void checkSize(byte[] page) {
    if (page.length < PAGE_BYTES_MIN) {
      throw new IllegalArgumentException(
          "the page has " + page.length + " bytes (expected at least " + PAGE_BYTES_MIN + ")");
    }
  }

  private void writeRows(byte[] page, BindingCursor rows) {
    long now = clock.now();
    for (int rowCount = 0; rowCount < FILL_ROWS_MAX && state != State.ENDED; rowCount++) {
      if (!hasRow && !rows.next()) {
        finish(page);
        return;
      }
      hasRow = true;
      EncodedClientData row = rows.row();
      if (!isRowStarted) {
        if (!shouldSend(rows, now)) {
          hasRow = false;
          continue;
        }
        rowNow = now;
      }
      if (page.length - filledBytes < sizeMax(row)) {
        return;
      }
      writeMessage(page, row);
    }
  }

  private boolean shouldSend(BindingCursor rows, long now) {
    EncodedClientData row = rows.row();
    if (!row.isLive(now)) {
      if (!hasSeenLive && !hasSeenExpiredWhileSilent && silentSince.isPresent() && view != null) {
        hasSeenExpiredWhileSilent =
            row.isLive(silentSince.getAsLong()) && !view.isExpiryConfirmed(rows.key());
      }
      return false;
    }
    hasSeenLive = true;
    return window.contains(row.lastChange());
  }

  private int sizeMax(EncodedClientData row) {
    long size = encoder.replyHeadSize() + clientDataWriter.sizeMax(row);
    return (int) Math.min(size, PAGE_BYTES_MIN);
  }

  private void writeMessage(byte[] page, EncodedClientData row) {
    int start =
        state == State.START
            ? encoder.beginReply(page, filledBytes)
            : encoder.beginData(page, filledBytes);
    int at =
        clientDataWriter.write(
            page,
            start,
            filledBytes + PAGE_BYTES_MIN,
            row,
            !isRowStarted,
            rowNow,
            clock.origin(rowNow));
    encoder.end(page, filledBytes, at);
    filledBytes = at;
    state = State.DATA;
    bindings++;
    isRowStarted = row.hasMoreLeases(rowNow);
    hasRow = isRowStarted;
  }

  /** Writes the final message, if it fits on the page. */
  private void finish(byte[] page) {
    if (state == State.DATA) {
      if (page.length - filledBytes >= ReplyEncoder.STATUS_FRAME_SIZE_MAX) {
        filledBytes = encoder.writeDone(page, filledBytes);
        result = Result.ANSWERED;
        state = State.ENDED;
      }
      return;
    }
    AnswerPlan.@Nullable Refuse refusal =
        plan instanceof AnswerPlan.Scan scan ? scan.ifEmpty().orElse(null) : null;
    if (refusal == null && hasSeenExpiredWhileSilent && !hasSeenLive) {
      refusal = AnswerPlan.Refuse.withheld(WithheldReason.SILENT);
    }
    // A live lease outside the time window still makes its address known. And whatever a running
    // sync adds has a later change time, so a requestor that polls with a start time gets it next
    // time.
    if (refusal != null && !(hasSeenLive && isOverriddenByLiveLeases(refusal))) {
      refuse(page, refusal);
    } else {
      filledBytes = encoder.writeNothingFound(page, filledBytes);
      result = Result.EMPTY;
      state = State.ENDED;
    }
  }

  private boolean isOverriddenByLiveLeases(AnswerPlan.Refuse refusal) {
    WithheldReason reason = refusal.withheld().orElse(null);
    return !refusal.isTermination()
        || reason == WithheldReason.SILENT
        || (window.hasStart()
            && (reason == WithheldReason.LATER_FIRST_SYNC || reason == WithheldReason.PARTLY_FED));
  }

  /**
   * Ends the answer with QueryTerminated: in the REPLY if nothing was written, otherwise in DONE
   * (S-12).
   *
   * @param page overwritten from the start
   * @param reason human-readable (S-48)
   * @return the bytes written
   */
  public int terminate(byte[] page, String reason) {
    filledBytes = 0;
    if (state != State.ENDED) {
      end(page, new Status(StatusCode.QUERY_TERMINATED, reason));
    }
    return filledBytes;
  }

  private void refuse(byte[] page, AnswerPlan.Refuse refusal) {
    refusal.withheld().ifPresent(withheld::increment);
    end(page, refusal.status());
  }

  private void end(byte[] page, Status status) {
    boolean isTermination = status.code().equals(StatusCode.QUERY_TERMINATED);
    if (state == State.START) {
      filledBytes = encoder.writeRefusal(page, filledBytes, status);
    } else if (page.length - filledBytes >= ReplyEncoder.STATUS_FRAME_SIZE_MAX) {
      filledBytes = encoder.writeFailedDone(page, filledBytes, status);
    } else {
      // The page is full. The next fill writes only this status.
      failure = status;
      return;
    }
    this.status = status;
    result = isTermination ? Result.TERMINATED : Result.REFUSED;
    state = State.ENDED;
  }

  public boolean hasEnded() {
    return state == State.ENDED;
  }

  public Result result() {
    return result;
  }

  /** Finds the links of the matching bindings with a separate scan. Blocks on the store. */
  ClientLinks links() {
    return view == null || !(plan instanceof AnswerPlan.Scan scan)
        ? ClientLinks.NONE
        : ClientLinks.find(view, scan, clock.now());
  }

  /** Returns the error status that ended the answer; otherwise Success. */
  public Status status() {
    return status;
  }

  /** Returns true if the connection must be drained and closed after this answer (S-46, T-06). */
  public boolean closesConnection() {
    return switch (result) {
      case IN_PROGRESS, TERMINATED -> true;
      case REFUSED -> plan instanceof AnswerPlan.Refuse refuse && refuse.closesConnection();
      case ANSWERED, EMPTY -> false;
    };
  }

  /** Returns the number of messages with client data written so far. */
  public long bindings() {
    return bindings;
  }

  /**
   * Returns the selector if the answer covers all its live bindings; empty for a refusal or a time
   * window.
   */
  public Optional<BindingSelector> fullScanSelector() {
    return plan instanceof AnswerPlan.Scan scan && window.isUnbounded()
        ? Optional.of(scan.selector())
        : Optional.empty();
  }

  /** Returns the revision of the snapshot; -1 if there is none. */
  public long revision() {
    return view == null ? -1 : view.revision();
  }

  public boolean isPinned() {
    return view != null && !isClosed;
  }

  /** Releases the iterators until the next page is filled, but keeps the snapshot. */
  public void releaseIterators() {
    if (cursor != null) {
      cursor.suspend();
    }
  }

  @Override
  public void close() {
    if (isClosed) {
      return;
    }
    isClosed = true;
    release(cursor, view);
  }

  static void release(@Nullable BindingCursor cursor, @Nullable StoreView view) {
    try {
      if (cursor != null) {
        cursor.close();
      }
    } finally {
      if (view != null) {
        view.close();
      }
    }
  }
}
