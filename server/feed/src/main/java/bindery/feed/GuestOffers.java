package bindery.feed;

import bindery.log.v1.Feeder;
import bindery.log.v1.Source;
import bindery.store.model.EntryLimits;
import bindery.store.model.Guests;
import bindery.v1.CheckFeederRequest;
import bindery.v1.CheckFeederResponse.SessionState;
import bindery.v1.GuestOffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.zip.CRC32;

/**
 * Chooses the name under which a feeder may be a guest. The name is the same after each restart, so
 * a feeder that crashes again and again does not fill its source's list. Thread-safe.
 */
record GuestOffers(SessionLocator sessions, EntryLimits limits) {
  // Leaves room for the suffix in a name of 64 characters.
  private static final int OWNER_CHARACTERS_MAX = 49;

  /** Returns the offer for a caller at this IP address; empty if the caller can only wait. */
  Optional<GuestOffer> find(Source source, CheckFeederRequest request, String address) {
    GuestOffer.Builder offer = GuestOffer.newBuilder().setName(name(request, address));
    for (Feeder feeder : source.getFeedersList()) {
      if (feeder.getName().equals(offer.getName())) {
        SessionLocator.Located session = sessions.locate(source.getName(), feeder);
        boolean isInUse =
            session.state() == SessionState.ACTIVE
                && session.connection().getInstance() != request.getInstance();
        offer.setEpoch(feeder.getEpoch()).setMovedClients(Guests.movedClients(source, feeder));
        return isInUse || !feeder.getGuest().getOwner().equals(request.getFeeder())
            ? Optional.empty()
            : Optional.of(offer.build());
      }
    }
    // Guests must never keep another feeder out.
    return source.getId() != 0 && source.getFeedersCount() < limits.feeders() / 2
        ? Optional.of(offer.build())
        : Optional.empty();
  }

  private static String name(CheckFeederRequest request, String address) {
    if (!request.getGuestIdentity().getName().isEmpty()) {
      return request.getGuestIdentity().getName();
    }
    String owner = request.getFeeder();
    CRC32 checksum = new CRC32();
    checksum.update(
        (owner + " " + address + " " + request.getGuestIdentity().getInstallation())
            .getBytes(StandardCharsets.UTF_8));
    return "%s.guest-%08x"
        .formatted(
            owner.substring(0, Math.min(owner.length(), OWNER_CHARACTERS_MAX)),
            checksum.getValue());
  }
}
