package bindery.query.active;

import bindery.model.DhcpTime;
import bindery.model.LeaseKey;
import bindery.query.ClientDataWriter;
import bindery.store.StoreView;
import bindery.store.row.BindingKey;
import bindery.store.row.EncodedClientData;
import bindery.store.scan.StoredBinding;
import bindery.wire.ReplyEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Encodes one changed binding for a subscriber, in one message or several: all its live leases, and
 * the lost ones with zero lifetimes. One thread at a time.
 */
final class ChangedBinding {
  private static final long AGE_MAX = 0xffff_ffffL;

  private final BindingKey key;
  private final @Nullable EncodedClientData row; // null if there is no live lease to send
  private final List<LeaseKey> lost;
  private final long cltt;
  private final long now;
  private final long revision;
  private final long reachedMillis;
  private boolean isStarted;
  private int lostWritten;

  /**
   * Captures a binding as the snapshot has it.
   *
   * @param live null if the subscriber gets no live lease of it
   * @param reachedMillis all changes up to this cluster time were queued before this one was
   *     dequeued
   */
  ChangedBinding(
      BindingKey key,
      @Nullable StoredBinding live,
      Set<LeaseKey> lost,
      long cltt,
      StoreView view,
      long reachedMillis) {
    this.key = key;
    row = live == null ? null : live.row();
    this.lost = new ArrayList<>(lost);
    this.cltt = cltt;
    now = toDhcpSeconds(view.clusterTimeMillis());
    revision = view.revision();
    this.reachedMillis = Math.min(reachedMillis, view.clusterTimeMillis());
  }

  /** Converts a cluster time in milliseconds since 1970 to seconds since 2000, at least 0. */
  static long toDhcpSeconds(long millis) {
    return Math.max(0, DhcpTime.ofUnixMillis(millis));
  }

  /** Returns true if this reports the lease as live in that binding. */
  boolean hasLive(BindingKey binding, LeaseKey lease) {
    return key.equals(binding) && row != null && row.isLive(lease, now);
  }

  /** Returns true if this already reports that binding as the snapshot has it. */
  boolean isCurrent(BindingKey binding, StoreView view) {
    return key.equals(binding) && revision == view.revision();
  }

  /** Returns the time of the snapshot, in seconds since 2000. */
  long now() {
    return now;
  }

  /**
   * Returns the cluster time up to which the subscriber is current after this binding, if nothing
   * else is pending.
   */
  long reachedMillis() {
    return reachedMillis;
  }

  boolean isDone() {
    return isStarted && lostWritten == lost.size() && (row == null || !row.hasMoreLeases(now));
  }

  /** Returns an upper bound of the encoded size in bytes, without message headers. */
  long sizeMax(ClientDataWriter writer) {
    return (row == null ? ReplyEncoder.CLIENT_SIZE_MAX : writer.sizeMax(row))
        + (long) ReplyEncoder.ENDED_SIZE_MAX * lost.size();
  }

  /**
   * Writes the client-options of the next message and returns the offset after them.
   *
   * @param end the offset that the message must not exceed
   * @param from the base of lifetimes and ages, in seconds since 2000; at most {@link #now}
   */
  int writeMessage(ClientDataWriter writer, byte[] page, int start, int end, long from) {
    int at =
        row == null
            ? ReplyEncoder.writeClient(
                page, start, key.client(), Math.max(0, Math.min(from - cltt, AGE_MAX)))
            : writer.write(page, start, end, row, !isStarted, now, from);
    isStarted = true;
    while (lostWritten < lost.size() && end - at >= ReplyEncoder.ENDED_SIZE_MAX) {
      at = ReplyEncoder.writeEnded(page, at, lost.get(lostWritten++));
    }
    return at;
  }
}
