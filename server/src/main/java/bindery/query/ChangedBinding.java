package bindery.query;

import bindery.model.DhcpTime;
import bindery.model.LeaseKey;
import bindery.store.BindingKey;
import bindery.store.HeldBinding;
import bindery.store.StoreView;
import bindery.store.StreamPart;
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
  private final @Nullable StreamPart row; // null if it has no live lease to tell
  private final List<LeaseKey> lost;
  private final long cltt;
  private final long now;
  private final long revision;
  private final long reachedMillis;
  private boolean isBegun;
  private int lostTold;

  /**
   * Captures a binding as the snapshot has it.
   *
   * @param live null if the subscriber gets no live lease of it
   * @param reachedMillis cluster time until which all changes were pending before this one
   */
  ChangedBinding(
      BindingKey key,
      @Nullable HeldBinding live,
      Set<LeaseKey> lost,
      long cltt,
      StoreView view,
      long reachedMillis) {
    this.key = key;
    row = live == null ? null : live.row();
    this.lost = new ArrayList<>(lost);
    this.cltt = cltt;
    now = second(view.clusterTimeMillis());
    revision = view.revision();
    this.reachedMillis = Math.min(reachedMillis, view.clusterTimeMillis());
  }

  /** Converts a cluster time in milliseconds since 1970 to seconds since 2000, at least 0. */
  static long second(long millis) {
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

  /** The instant at which it is told, seconds since 2000. */
  long now() {
    return now;
  }

  /** Up to when all that concerns the requestor is told with it, if nothing else is pending. */
  long reachedMillis() {
    return reachedMillis;
  }

  /** Whether all of it is written. */
  boolean isDone() {
    return isBegun && lostTold == lost.size() && (row == null || !row.hasMoreLeases(now));
  }

  /** The most octets that it takes, in one message or several, without their heads. */
  long sizeMax(ClientDataWriter clients) {
    return (row == null ? ReplyEncoder.CLIENT_SIZE_MAX : clients.sizeMax(row))
        + (long) ReplyEncoder.ENDED_SIZE_MAX * lost.size();
  }

  /**
   * Writes the client-options of its next message.
   *
   * @param end behind the largest message that may be made
   * @param from what lifetimes and ages count from, seconds since 2000, at most {@link #now}
   * @return the offset behind the last option
   */
  int write(ClientDataWriter clients, byte[] page, int start, int end, long from) {
    int at =
        row == null
            ? ReplyEncoder.writeClient(
                page, start, key.client(), Math.max(0, Math.min(from - cltt, AGE_MAX)))
            : clients.write(page, start, end, row, !isBegun, now, from);
    isBegun = true;
    while (lostTold < lost.size() && end - at >= ReplyEncoder.ENDED_SIZE_MAX) {
      at = ReplyEncoder.writeEnded(page, at, lost.get(lostTold++));
    }
    return at;
  }
}
