package bindery.feed;

import bindery.log.v1.Alive;
import bindery.log.v1.BeginSync;
import bindery.log.v1.EndSync;
import bindery.log.v1.Item;
import bindery.log.v1.Lease;
import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.model.UpdateLimits;
import bindery.raft.Replica;
import bindery.v1.EndReason;
import bindery.v1.Exchange;
import bindery.v1.ItemWarning;
import bindery.v1.LeaseUpdate;
import bindery.v1.LeaseUpdate.Operation;
import bindery.v1.RejectReason;
import com.google.protobuf.ByteString;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * The mapping of fed items to the log's form. Whatever can be judged without state is judged here,
 * so that nothing invalid enters the log.
 *
 * <p>A bad item becomes one that only takes its place in the sequence. A bad part that a relay or a
 * client chose is ignored instead, with a warning. Stateless; any thread.
 */
public final class ItemMapper {
  /** The most octets of an exchange's options. */
  static final int OPTIONS_BYTES_MAX = 16_384;

  /** The most octets of one mapped item: what an entry holds beside it fits into the rest. */
  static final int ITEM_BYTES_MAX = Replica.COMMAND_BYTES_MAX - (1 << 10);

  private static final Item VOID =
      Item.newBuilder().setVoid(bindery.log.v1.Void.getDefaultInstance()).build();

  private ItemMapper() {}

  /**
   * An item in the log's form.
   *
   * @param item takes its place in the sequence and nothing more if it was rejected
   * @param reason {@code REJECT_REASON_UNSPECIFIED} if the item is good
   * @param message what was found and what was expected; empty if the item is good
   * @param warning describes the ignored parts of a good item; has no sequence
   */
  public record Mapped(
      Item item, RejectReason reason, String message, Optional<ItemWarning> warning) {
    /** Whether it was. */
    public boolean isRejected() {
      return reason != RejectReason.REJECT_REASON_UNSPECIFIED;
    }
  }

  /** Checks and maps one item. */
  public static Mapped map(bindery.v1.Item fed) {
    try {
      IgnoredParts ignored = new IgnoredParts();
      Item item = mapKind(fed, ignored);
      int size = item.getSerializedSize();
      if (size > ITEM_BYTES_MAX) {
        throw new RejectException(
            RejectReason.TOO_LARGE,
            "an item of " + size + " octets in the log (expected at most " + ITEM_BYTES_MAX + ")");
      }
      return new Mapped(item, RejectReason.REJECT_REASON_UNSPECIFIED, "", ignored.warning());
    } catch (RejectException e) {
      return new Mapped(VOID, e.reason(), e.text(), Optional.empty());
    }
  }

  private static Item mapKind(bindery.v1.Item fed, IgnoredParts ignored) throws RejectException {
    Item.Builder item = Item.newBuilder();
    switch (fed.getKindCase()) {
      case EXCHANGE -> item.setExchange(exchange(fed.getExchange(), ignored));
      case BEGIN_SYNC -> item.setBeginSync(BeginSync.getDefaultInstance());
      case END_SYNC ->
          item.setEndSync(EndSync.newBuilder().setIncomplete(fed.getEndSync().getIncomplete()));
      case ALIVE -> item.setAlive(alive(fed.getAlive()));
      case KIND_NOT_SET ->
          throw new RejectException(
              RejectReason.MALFORMED_ITEM,
              "an item of no kind (expected an exchange, begin_sync, end_sync or alive)");
    }
    return item.build();
  }

  private static Alive alive(bindery.v1.Alive fed) throws RejectException {
    long since = fed.getMissingSince();
    return Alive.newBuilder()
        .setMissingSince(since == 0 ? 0 : Instants.check(since, "missing_since"))
        .setUnreported(fed.getUnreported())
        .build();
  }

  private static bindery.log.v1.Exchange exchange(Exchange fed, IgnoredParts ignored)
      throws RejectException {
    checkShape(fed);
    long cltt = Instants.check(fed.getCltt(), "cltt");
    bindery.log.v1.Exchange.Builder exchange =
        bindery.log.v1.Exchange.newBuilder()
            .setClient(fed.getClient())
            .setCltt(cltt)
            .setLink(fed.getLink())
            .setOptions(options(fed.getOptions(), ignored))
            .setCopy(fed.getCopy())
            .setSpace(fed.getSpace())
            .setHardwareAddress(hardwareAddress(fed.getHardwareAddress(), ignored));
    if (fed.hasSubnetId()) {
      exchange.setSubnetId(fed.getSubnetId());
    }
    if (fed.getRelaysCount() > 0) {
      RelayChain relays = RelayChain.of(fed.getRelaysList(), fed.getRelaySource(), ignored);
      exchange
          .setRelayed(true)
          .setLinkAddress(relays.linkAddress())
          .setRelayData(relays.relayData())
          .addAllRelayIds(relays.relayIds())
          .addAllRemoteIds(relays.remoteIds());
    }
    Set<LeaseKey> seen = new HashSet<>();
    for (LeaseUpdate update : fed.getLeasesList()) {
      Lease lease = LeaseMapper.map(update, cltt, seen, ignored);
      if (fed.getCopy() && lease.getOperation() != Lease.Operation.PUT) {
        throw malformed("a copy with " + update.getOperation() + " (expected PUT alone)");
      }
      exchange.addLeases(lease);
    }
    return exchange.build();
  }

  private static void checkShape(Exchange fed) throws RejectException {
    if (fed.getSpace() != 0) {
      throw new RejectException(
          RejectReason.UNKNOWN_SPACE,
          "space " + Integer.toUnsignedString(fed.getSpace()) + " (expected 0)");
    }
    if (fed.getLeasesCount() > UpdateLimits.LEASES_MAX) {
      throw new RejectException(
          RejectReason.TOO_MANY_LEASES,
          fed.getLeasesCount() + " leases (expected at most " + UpdateLimits.LEASES_MAX + ")");
    }
    checkClient(fed);
    checkLink(fed);
    if (fed.getRelaysCount() == 0 && !fed.getRelaySource().isEmpty()) {
      throw new RejectException(
          RejectReason.BAD_RELAY, "a relay_source without relays (expected relays with it)");
    }
  }

  private static ByteString options(ByteString options, IgnoredParts ignored)
      throws RejectException {
    OptionBlock block = OptionBlock.parse(options, RejectReason.BAD_OPTIONS, "options");
    if (options.size() <= OPTIONS_BYTES_MAX) {
      return options;
    }
    ignored.add(
        RejectReason.BAD_OPTIONS,
        "options of "
            + options.size()
            + " octets (expected at most "
            + OPTIONS_BYTES_MAX
            + "); the largest are dropped");
    return OptionBlock.join(OptionBlock.fit(block.options(), OPTIONS_BYTES_MAX));
  }

  private static ByteString hardwareAddress(ByteString address, IgnoredParts ignored) {
    if (address.size() <= UpdateLimits.HARDWARE_ADDRESS_BYTES_MAX) {
      return address;
    }
    ignored.add(
        RejectReason.MALFORMED_ITEM,
        "a hardware_address of "
            + address.size()
            + " octets (expected at most "
            + UpdateLimits.HARDWARE_ADDRESS_BYTES_MAX
            + "); dropped");
    return ByteString.EMPTY;
  }

  private static void checkLink(Exchange fed) throws RejectException {
    if (fed.getLink().length() > UpdateLimits.LINK_NAME_MAX) {
      throw new RejectException(
          RejectReason.UNKNOWN_LINK,
          "a link name of "
              + fed.getLink().length()
              + " characters (expected at most "
              + UpdateLimits.LINK_NAME_MAX
              + ")");
    }
    if (fed.getLeasesCount() == 0
        && fed.getRelaysCount() == 0
        && fed.getLink().isEmpty()
        && !fed.hasSubnetId()) {
      throw new RejectException(
          RejectReason.NOTHING_NAMED,
          "an exchange without leases (expected a link, a subnet_id or relays then)");
    }
    if (Long.compareUnsigned(fed.getSubnetId(), UpdateLimits.SUBNET_ID_MAX) > 0) {
      throw new RejectException(
          RejectReason.MALFORMED_ITEM,
          "subnet_id "
              + Long.toUnsignedString(fed.getSubnetId())
              + " (expected 0.."
              + UpdateLimits.SUBNET_ID_MAX
              + ")");
    }
  }

  private static void checkClient(Exchange fed) throws RejectException {
    int size = fed.getClient().size();
    if (size == 0) {
      boolean declinesAlone =
          fed.getLeasesCount() > 0
              && fed.getLeasesList().stream()
                  .allMatch(
                      lease ->
                          lease.getOperation() == Operation.END
                              && lease.getEndReason() == EndReason.DECLINED);
      if (!declinesAlone) {
        throw new RejectException(
            RejectReason.BAD_CLIENT,
            "no client (expected a DUID, save where every lease is ended by DECLINED)");
      }
    } else if (!Duid.isValidSize(size)) {
      throw new RejectException(
          RejectReason.BAD_CLIENT,
          "a client of "
              + size
              + " octets (expected a DUID of "
              + Duid.SIZE_MIN
              + ".."
              + Duid.SIZE_MAX
              + ")");
    }
  }

  private static RejectException malformed(String message) {
    return new RejectException(RejectReason.MALFORMED_ITEM, message);
  }
}
