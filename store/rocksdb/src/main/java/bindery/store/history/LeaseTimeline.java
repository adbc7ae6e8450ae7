package bindery.store.history;

import bindery.log.v1.LeasePeriod;
import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.model.RemoteId;
import bindery.store.row.BindingKey;
import java.util.List;

/**
 * Lists who held an address during a range of time, and for which parts of that range the list may
 * be incomplete. Times are seconds since 2000, and every range includes both of its ends. So in the
 * second in which a lease changes hands, both holders are listed.
 *
 * @param periods those that overlap the range, oldest first. Two can overlap if the end of the
 *     first was only inferred
 * @param unknown limited to the range, oldest first. They can overlap each other and the periods
 * @param isTruncated true if the lease has more periods than one lookup reads, so that later ones
 *     are missing
 */
public record LeaseTimeline(List<Period> periods, List<Unknown> unknown, boolean isTruncated) {

  public LeaseTimeline {
    periods = List.copyOf(periods);
    unknown = List.copyOf(unknown);
  }

  /**
   * Describes the time during which one client held a lease at one location.
   *
   * @param relayData the data of OPTION_LQ_RELAY_DATA from the last exchange; empty if it was
   *     direct
   * @param source empty if it was not recorded, or the source has been removed
   * @param since the first exchange that the cluster knows; the client may have had the lease
   *     earlier
   * @param until the expiry if the lease is still held; {@link Long#MAX_VALUE} for never
   * @param cltt the client's last exchange about the lease
   * @param end {@code REASON_UNSPECIFIED} if the lease is still held
   */
  public record Period(
      LeaseKey lease,
      BindingKey binding,
      List<Duid> relayIds,
      List<RemoteId> remoteIds,
      Bytes relayData,
      Bytes hardwareAddress,
      String hostname,
      String source,
      long since,
      long until,
      long cltt,
      LeasePeriod.Reason end) {

    public Period {
      relayIds = List.copyOf(relayIds);
      remoteIds = List.copyOf(remoteIds);
    }
  }

  /**
   * Describes a time in which a lease may have had a holder that the cluster does not know.
   *
   * @param source empty if the reason concerns the whole cluster
   */
  public record Unknown(Reason reason, String source, long since, long until) {

    /** Lists why the history can be incomplete. */
    public enum Reason {
      /** The cluster did not exist, or its level did not record enough. */
      BEFORE_RECORDS,
      /** The time is longer ago than {@code retain-history} allows. */
      PAST_RETENTION,
      /** The cluster was restored from older data. */
      RESTORED,
      /** The source had not completed its first resync. */
      SOURCE_NOT_FED,
      SOURCE_SILENT,
      /** A feeder of the source may have missed updates. */
      SOURCE_GAP,
      FUTURE
    }
  }
}
