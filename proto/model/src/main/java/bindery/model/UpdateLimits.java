package bindery.model;

/**
 * Defines the size limits of feed updates, which feeders observe and the feed enforces. {@code
 * feed.proto} documents the same limits.
 *
 * <p>The state machine uses some of them too. All replicas must apply an entry identically, so
 * changing such a limit requires a new cluster level.
 */
public final class UpdateLimits {
  /** The maximum number of items in a batch. */
  public static final int BATCH_ITEMS_MAX = 1_000;

  /** The maximum encoded size of a batch of several items. */
  public static final int BATCH_BYTES_MAX = 128 << 10;

  /** The maximum encoded size of a batch of one item. */
  public static final int BATCH_OF_ONE_BYTES_MAX = 256 << 10;

  /** The maximum number of leases in an exchange or a binding. */
  public static final int LEASES_MAX = 4_096;

  /** The maximum number of relays of an exchange (HOP_COUNT_LIMIT of RFC 3315 5.5). */
  public static final int RELAYS_MAX = 32;

  /** The maximum length of a link name, which must not be empty. */
  public static final int LINK_NAME_MAX = 128;

  /** The maximum size of a client's hardware address. */
  public static final int HARDWARE_ADDRESS_BYTES_MAX = 32;

  /** The maximum size of a lease's host name, in UTF-8. */
  public static final int HOSTNAME_BYTES_MAX = 255;

  /** The highest subnet id; the lowest is 0. */
  public static final long SUBNET_ID_MAX = 0xffff_ffffL;

  /** The maximum size of an interface-id by which a source chooses a link, in octets. */
  public static final int LINK_INTERFACE_ID_BYTES_MAX = 255;

  private UpdateLimits() {}
}
