package bindery.feed.item;

import bindery.log.v1.Alive;
import bindery.log.v1.BeginSync;
import bindery.log.v1.Coverage;
import bindery.log.v1.EndSync;
import bindery.log.v1.Item;
import bindery.log.v1.Lease;
import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.model.UpdateLimits;
import bindery.raft.Replica;
import bindery.util.Plural;
import bindery.v1.Conflict;
import bindery.v1.EndReason;
import bindery.v1.Exchange;
import bindery.v1.ItemResult;
import bindery.v1.ItemResult.Outcome;
import bindery.v1.ItemWarning;
import bindery.v1.LeaseUpdate;
import bindery.v1.LeaseUpdate.Operation;
import bindery.v1.RejectReason;
import com.google.protobuf.ByteString;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Validates feed items and converts them to their Raft log form. All stateless checks happen here,
 * so that nothing invalid enters the log.
 *
 * <p>An invalid item becomes a placeholder that only uses up its sequence number. An invalid part
 * that a relay or client chose is ignored with a warning. Thread-safe.
 */
public final class ItemMapper {
  static final int OPTIONS_BYTES_MAX = 16_384;

  /** Leaves space for the rest of the log entry. */
  static final int ITEM_BYTES_MAX = Replica.COMMAND_BYTES_MAX - (1 << 10);

  private static final Item VOID =
      Item.newBuilder().setVoid(bindery.log.v1.Void.getDefaultInstance()).build();

  private ItemMapper() {}

  /**
   * The result of mapping one item.
   *
   * @param item a placeholder if the item was rejected
   * @param reason {@code REJECT_REASON_UNSPECIFIED} if the item is valid
   * @param message the reason as text; empty if the item is valid
   * @param warning describes the ignored parts of a valid item; has no sequence
   */
  public record MappedItem(
      Item item, RejectReason reason, String message, Optional<ItemWarning> warning) {
    public boolean isRejected() {
      return reason != RejectReason.REJECT_REASON_UNSPECIFIED;
    }
  }

  public static MappedItem map(bindery.v1.Item input) {
    try {
      IgnoredParts ignored = new IgnoredParts();
      Item item = mapKind(input, ignored);
      int size = item.getSerializedSize();
      if (size > ITEM_BYTES_MAX) {
        throw new InvalidItemException(
            RejectReason.TOO_LARGE,
            "the item is too large for the Raft log: "
                + size
                + " bytes (expected at most "
                + ITEM_BYTES_MAX
                + ")");
      }
      return new MappedItem(item, RejectReason.REJECT_REASON_UNSPECIFIED, "", ignored.warning());
    } catch (InvalidItemException e) {
      return new MappedItem(VOID, e.reason(), e.text(), Optional.empty());
    }
  }

  /** Converts the result of an applied item to the form that the feeder gets. */
  public static ItemResult mapResult(long sequence, bindery.log.v1.ItemResult logResult) {
    RejectReason reason = RejectReason.forNumber(logResult.getReason());
    return ItemResult.newBuilder()
        .setSequence(sequence)
        .setOutcome(
            switch (logResult.getOutcome()) {
              case REJECTED -> Outcome.REJECTED;
              case ACCEPTED -> Outcome.ACCEPTED;
              case STALE -> Outcome.STALE;
              case SEEN_BEFORE -> Outcome.SEEN_BEFORE;
              case OUTCOME_UNSPECIFIED, UNRECOGNIZED -> Outcome.OUTCOME_UNSPECIFIED;
            })
        .setReason(reason == null ? RejectReason.REJECT_REASON_UNSPECIFIED : reason)
        .setMessage(logResult.getMessage())
        .addAllStaleLeases(logResult.getStaleLeasesList())
        .setNewerCltt(logResult.getNewerCltt())
        .addAllConflicts(logResult.getConflictsList().stream().map(ItemMapper::conflict).toList())
        .build();
  }

  private static Conflict conflict(bindery.log.v1.Conflict conflict) {
    return Conflict.newBuilder()
        .setKindValue(conflict.getKind())
        .setAddress(conflict.getAddress())
        .setPrefixLength(conflict.getPrefixLength())
        .setVersion(conflict.getVersion())
        .setClient(conflict.getClient())
        .setCltt(conflict.getCltt())
        .addAllSuccessors(conflict.getSuccessorsList())
        .build();
  }

  private static Item mapKind(bindery.v1.Item input, IgnoredParts ignored)
      throws InvalidItemException {
    Item.Builder item = Item.newBuilder();
    switch (input.getKindCase()) {
      case EXCHANGE -> item.setExchange(exchange(input.getExchange(), ignored));
      case BEGIN_SYNC ->
          item.setBeginSync(
              BeginSync.newBuilder().setReplaysJournal(input.getBeginSync().getReplaysJournal()));
      case END_SYNC ->
          item.setEndSync(EndSync.newBuilder().setIncomplete(input.getEndSync().getIncomplete()));
      case ALIVE -> item.setAlive(alive(input.getAlive()));
      case COVERAGE -> item.setCoverage(coverage(input.getCoverage()));
      case KIND_NOT_SET ->
          throw new InvalidItemException(
              RejectReason.MALFORMED_ITEM,
              "the item has no kind set (expected exchange, begin_sync, end_sync or alive)");
    }
    return item.build();
  }

  private static Coverage coverage(bindery.v1.Coverage input) throws InvalidItemException {
    long until = TimestampRange.check(input.getUntil(), "until");
    long since = input.getSince() == 0 ? 0 : TimestampRange.check(input.getSince(), "since");
    if (since > until) {
      throw malformed(
          "the coverage starts at " + since + " (expected at most its end, " + until + ")");
    }
    return Coverage.newBuilder().setSince(since).setUntil(until).build();
  }

  private static Alive alive(bindery.v1.Alive input) throws InvalidItemException {
    long since = input.getMissingSince();
    return Alive.newBuilder()
        .setMissingSince(since == 0 ? 0 : TimestampRange.check(since, "missing_since"))
        .setUnreported(input.getUnreported())
        .build();
  }

  private static bindery.log.v1.Exchange exchange(Exchange input, IgnoredParts ignored)
      throws InvalidItemException {
    checkShape(input);
    long cltt = TimestampRange.check(input.getCltt(), "cltt");
    bindery.log.v1.Exchange.Builder exchange =
        bindery.log.v1.Exchange.newBuilder()
            .setClient(input.getClient())
            .setCltt(cltt)
            .setLink(input.getLink())
            .setOptions(options(input.getOptions(), ignored))
            .setCopy(input.getCopy())
            .setRelaysUnknown(input.getRelaysUnknown())
            .setOneLeasePerAddress(input.getOneLeasePerAddress())
            .setCurrent(input.getCurrent())
            .setReportConflicts(input.getReportConflicts())
            .setSpace(input.getSpace())
            .setHardwareAddress(hardwareAddress(input.getHardwareAddress(), ignored));
    if (input.hasSubnetId()) {
      exchange.setSubnetId(input.getSubnetId());
    }
    if (input.getRelaysCount() > 0) {
      RelayChain relays = RelayChain.of(input.getRelaysList(), input.getRelaySource(), ignored);
      exchange
          .setRelayed(true)
          .setLinkAddress(relays.linkAddress())
          .setRelayData(relays.relayData())
          .addAllRelayIds(relays.relayIds())
          .addAllRemoteIds(relays.remoteIds());
    }
    Set<LeaseKey> seen = new HashSet<>();
    for (LeaseUpdate update : input.getLeasesList()) {
      Lease lease = LeaseMapper.map(update, cltt, seen, ignored);
      if (input.getCopy() && lease.getOperation() != Lease.Operation.PUT) {
        throw malformed(
            "the exchange is marked as a copy but has operation "
                + update.getOperation()
                + " (expected only PUT)");
      }
      exchange.addLeases(lease);
    }
    return exchange.build();
  }

  private static void checkShape(Exchange input) throws InvalidItemException {
    if (input.getSpace() != 0) {
      throw new InvalidItemException(
          RejectReason.UNKNOWN_SPACE,
          "unknown address space " + Integer.toUnsignedString(input.getSpace()) + " (expected 0)");
    }
    if (input.getLeasesCount() > UpdateLimits.LEASES_MAX) {
      throw new InvalidItemException(
          RejectReason.TOO_MANY_LEASES,
          "the exchange has "
              + input.getLeasesCount()
              + " leases (expected at most "
              + UpdateLimits.LEASES_MAX
              + ")");
    }
    checkClient(input);
    checkLink(input);
    if (input.getRelaysCount() == 0 && !input.getRelaySource().isEmpty()) {
      throw new InvalidItemException(
          RejectReason.BAD_RELAY,
          "relay_source is set, but relays is empty (expected at least one relay)");
    }
  }

  private static ByteString options(ByteString options, IgnoredParts ignored)
      throws InvalidItemException {
    if (options.isEmpty()) {
      return options;
    }
    OptionBlock block = OptionBlock.parse(options, RejectReason.BAD_OPTIONS, "options");
    if (options.size() <= OPTIONS_BYTES_MAX) {
      return options;
    }
    ignored.add(
        RejectReason.BAD_OPTIONS,
        "the options are "
            + options.size()
            + " octets long (expected at most "
            + OPTIONS_BYTES_MAX
            + "); the largest options are dropped");
    return OptionBlock.join(OptionBlock.trimToSize(block.options(), OPTIONS_BYTES_MAX));
  }

  private static ByteString hardwareAddress(ByteString address, IgnoredParts ignored) {
    if (address.size() <= UpdateLimits.HARDWARE_ADDRESS_BYTES_MAX) {
      return address;
    }
    ignored.add(
        RejectReason.MALFORMED_ITEM,
        "hardware_address is "
            + address.size()
            + " octets long (expected at most "
            + UpdateLimits.HARDWARE_ADDRESS_BYTES_MAX
            + "); the hardware address is dropped");
    return ByteString.EMPTY;
  }

  private static void checkLink(Exchange input) throws InvalidItemException {
    if (input.getLink().length() > UpdateLimits.LINK_NAME_MAX) {
      throw new InvalidItemException(
          RejectReason.UNKNOWN_LINK,
          "the link name is "
              + input.getLink().length()
              + " characters long (expected at most "
              + UpdateLimits.LINK_NAME_MAX
              + ")");
    }
    if (input.getLeasesCount() == 0
        && input.getRelaysCount() == 0
        && input.getLink().isEmpty()
        && !input.hasSubnetId()) {
      throw new InvalidItemException(
          RejectReason.NOTHING_NAMED,
          "the exchange has no leases and does not identify a link (expected link, subnet_id or"
              + " relays)");
    }
    if (Long.compareUnsigned(input.getSubnetId(), UpdateLimits.SUBNET_ID_MAX) > 0) {
      throw new InvalidItemException(
          RejectReason.MALFORMED_ITEM,
          "subnet_id "
              + Long.toUnsignedString(input.getSubnetId())
              + " is out of range (expected 0.."
              + UpdateLimits.SUBNET_ID_MAX
              + ")");
    }
  }

  private static void checkClient(Exchange input) throws InvalidItemException {
    int size = input.getClient().size();
    if (size == 0) {
      boolean onlyDeclines =
          input.getLeasesCount() > 0
              && input.getLeasesList().stream()
                  .allMatch(
                      lease ->
                          lease.getOperation() == Operation.END
                              && lease.getEndReason() == EndReason.DECLINED);
      if (!onlyDeclines) {
        throw new InvalidItemException(
            RejectReason.BAD_CLIENT,
            "the exchange has no client (expected a DUID, unless every lease is an END with reason"
                + " DECLINED)");
      }
    } else if (!Duid.isValidSize(size)) {
      throw new InvalidItemException(
          RejectReason.BAD_CLIENT,
          "the client DUID is "
              + Plural.of(size, "octet")
              + " long (expected "
              + Duid.SIZE_MIN
              + ".."
              + Duid.SIZE_MAX
              + ")");
    }
  }

  private static InvalidItemException malformed(String message) {
    return new InvalidItemException(RejectReason.MALFORMED_ITEM, message);
  }
}
