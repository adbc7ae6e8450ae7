package bindery.store.model;

import bindery.log.v1.Feeder;
import bindery.log.v1.FeederClock;
import bindery.log.v1.FeederOrBuilder;
import bindery.log.v1.Guest;
import bindery.log.v1.GuestOrBuilder;
import bindery.log.v1.Source;
import bindery.log.v1.SourceOrBuilder;
import bindery.model.Duid;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * Reads and updates the guests in a source's row. A <i>guest</i> is a feeder that has found its
 * name in use by another, the <i>owner</i>.
 *
 * <p>Each guest lists the owner's clients that it has served since the owner's last grant, so that
 * its feeder can decide when to take over. Only {@code FeederRecord} calls the methods that change
 * a guest. Part of the replicated rules.
 */
public final class Guests {
  // Above the number that a takeover needs, and small, because each entry rewrites the row.
  public static final int CLIENTS_MAX = 32;

  // Leaves room for the longest suffix in a name of 64 characters.
  private static final int OWNER_CHARACTERS_MAX = 49;

  // A refused change was a test if none of the owner's clients appears within this time.
  private static final long TEST_SECONDS = 3_600;

  private Guests() {}

  /** Returns true if the feeder with this id is a guest of the source. */
  public static boolean contains(SourceOrBuilder source, int feederId) {
    for (int i = 0; i < source.getFeedersCount(); i++) {
      FeederOrBuilder feeder = source.getFeedersOrBuilder(i);
      if (feeder.getId() == feederId) {
        return feeder.hasGuest();
      }
    }
    return false;
  }

  public static boolean existIn(SourceOrBuilder source) {
    for (int i = 0; i < source.getFeedersCount(); i++) {
      if (source.getFeedersOrBuilder(i).hasGuest()) {
        return true;
      }
    }
    return false;
  }

  /** Returns the feeders that are not guests. Only they show that the source is being fed. */
  public static List<Feeder> excludeFrom(Source source) {
    return source.getFeedersList().stream().filter(feeder -> !feeder.hasGuest()).toList();
  }

  /** Returns how many of the owner's clients a guest has served since the owner's last grant. */
  public static int movedClients(Source source, Feeder feeder) {
    Guest guest = feeder.getGuest();
    return guest.getOwnerGrants() == grantsOf(source, guest.getOwner())
        ? guest.getMovedClientsCount()
        : 0;
  }

  /**
   * Returns true if the guest has served a client that had a lease from another feeder, and has not
   * been replaced.
   */
  public static boolean hasServedClients(FeederOrBuilder feeder) {
    GuestOrBuilder guest = feeder.getGuestOrBuilder();
    return guest.getKnownClientsCount() > 0 && !guest.getIsReplaced();
  }

  /** Returns true unless the guest's server is an idle spare or a test copy, as far as is known. */
  public static boolean mayServeClients(FeederOrBuilder feeder) {
    return hasServedClients(feeder) || feeder.getGuestOrBuilder().getUnservedLinksCount() > 0;
  }

  /** Returns true if the guest is no feeder, but stands for the host that has lost the name. */
  public static boolean isFormerOwner(FeederOrBuilder feeder) {
    return feeder.getGuestOrBuilder().getUnservedLinksCount() > 0 && feeder.getEpoch() == 0;
  }

  /** Returns the name of a guest of this owner. The suffix has at most 14 characters. */
  public static String name(String owner, String suffix) {
    return owner.substring(0, Math.min(owner.length(), OWNER_CHARACTERS_MAX)) + "." + suffix;
  }

  /**
   * Notes that the guest's host has lost the name.
   *
   * @param since the time of the takeover, in seconds since 1970
   * @param links the ids of the links on which it may still serve clients
   * @param address empty once the host has a feeder again
   */
  public static void onNameLost(
      Guest.Builder guest, long since, List<Integer> links, String address) {
    guest.clearUnservedLinks().addAllUnservedLinks(links).setFormerAddress(address);
    onInterrupted(guest, since);
  }

  public static void setSmallLinks(Guest.Builder guest, List<Integer> links) {
    guest.clearSmallLinks().addAllSmallLinks(links);
  }

  /** Notes that a following feeder's server serves the clients of a link. */
  public static void onLinkServed(Guest.Builder guest, int link) {
    List<Integer> others = guest.getUnservedLinksList().stream().filter(id -> id != link).toList();
    guest.clearUnservedLinks().addAllUnservedLinks(others);
  }

  /** Notes that the server's changes have not arrived since this time, in seconds since 1970. */
  public static void onInterrupted(Guest.Builder guest, long since) {
    long earlier = guest.getUnfedSince();
    guest.setUnfedSince(earlier == 0 ? since : Math.min(earlier, since));
  }

  /** Returns the guest's clock for {@link ServerClock} to change, and creates it if necessary. */
  public static FeederClock.Builder clockOf(Guest.Builder guest) {
    return guest.getClockBuilder();
  }

  public static void onCaughtUp(Guest.Builder guest) {
    guest.clearUnfedSince();
  }

  public static void onArrived(Guest.Builder guest, String owner, ClusterTime time) {
    guest.setOwner(owner).setSince(time.unixSeconds());
  }

  /** Notes whether the guest is replaying a journal, whose old rows show no moved client. */
  public static void onReplay(Guest.Builder guest, boolean isReplaying) {
    guest.setIsReplaying(isReplaying);
  }

  /**
   * Notes that a guest has served a client that has a stored lease.
   *
   * @param writer the id of the feeder that wrote the lease
   * @param isCopy true if the update was read from a listing, which may itself have been copied
   */
  public static void onServed(
      SourceOrBuilder source,
      Guest.Builder guest,
      Duid client,
      int writer,
      boolean isCopy,
      ClusterTime time) {
    int hash = hashOf(client);
    guest.clearIsReplaced();
    // The first renewal makes the lease the guest's. Later ones must still count, because the owner
    // may grant again after the last client has moved.
    if (!guest.getKnownClientsList().contains(hash)) {
      if (contains(source, writer)) {
        return;
      }
      guest.setFirstRefusal(firstRefusal(guest, time.unixSeconds()).orElse(0));
      List<Integer> known = withNewest(guest.getKnownClientsList(), hash);
      guest.clearKnownClients().addAllKnownClients(known);
    }
    if (!isCopy && !guest.getIsReplaying()) {
      long grants = grantsOf(source, guest.getOwner());
      List<Integer> moved =
          withNewest(
              grants == guest.getOwnerGrants() ? guest.getMovedClientsList() : List.of(), hash);
      guest.setOwnerGrants(grants).clearMovedClients().addAllMovedClients(moved);
    }
  }

  /** Returns true if the guest has recently served this client, and has not been replaced. */
  public static boolean hasServed(FeederOrBuilder feeder, Duid client) {
    return hasServedClients(feeder)
        && feeder.getGuestOrBuilder().getKnownClientsList().contains(hashOf(client));
  }

  /** Notes that another feeder speaks for the guest's server. */
  public static void onReplaced(Guest.Builder guest) {
    guest.setIsReplaced(true);
  }

  /** Gives a guest the clients of the one that it has replaced. */
  public static void inheritClients(Guest.Builder guest, GuestOrBuilder replaced) {
    List<Integer> known =
        Stream.concat(guest.getKnownClientsList().stream(), replaced.getKnownClientsList().stream())
            .distinct()
            .limit(CLIENTS_MAX)
            .toList();
    guest.clearKnownClients().addAllKnownClients(known).clearIsReplaced();
  }

  private static int hashOf(Duid client) {
    CRC32 checksum = new CRC32();
    checksum.update(client.octets().toArray());
    return (int) checksum.getValue();
  }

  /**
   * Returns from when history may lack the changes of a guest's server, in seconds since 1970. Only
   * a row that version 0.x wrote has this time.
   */
  public static OptionalLong firstRefusal(GuestOrBuilder guest, long now) {
    long first = guest.getFirstRefusal();
    boolean wasTest = guest.getKnownClientsCount() == 0 && now - first > TEST_SECONDS;
    return first == 0 || wasTest ? OptionalLong.empty() : OptionalLong.of(first);
  }

  private static List<Integer> withNewest(List<Integer> clients, int newest) {
    return Stream.concat(Stream.of(newest), clients.stream())
        .distinct()
        .limit(CLIENTS_MAX)
        .toList();
  }

  /** Returns the count of grants of the feeder with this name; 0 if the source has none. */
  public static long grantsOf(SourceOrBuilder source, String feeder) {
    return source.getFeedersOrBuilderList().stream()
        .filter(each -> each.getName().equals(feeder))
        .mapToLong(FeederOrBuilder::getGrants)
        .sum();
  }
}
