package bindery.store.row;

import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import bindery.model.RemoteId;
import bindery.store.model.StoreDamagedException;
import bindery.store.model.StoreException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * Builds and parses the RocksDB keys that {@link Schema} defines. Builders return a new array;
 * parsers throw {@link StoreException} for a corrupt key.
 */
public final class Keys {
  /** The address space outside any VPN. */
  public static final int GLOBAL_SPACE = 0;

  static final int LEASE_SIZE = 20;

  private static final int EXPIRY_TYPE_BINDING = 1;

  private static final int EXPIRY_TYPE_TOMBSTONE = 2;

  private static final int SPACE_SIZE = 2;
  private static final int EXPIRY_HEADER_SIZE = 9;

  private Keys() {}

  public static byte[] relay(int space, Duid relay, BindingKey binding) {
    byte[] prefix = relayPrefix(space, relay);
    byte[] key = Arrays.copyOf(prefix, prefix.length + binding.encodedSize());
    binding.copyTo(key, prefix.length);
    return key;
  }

  public static byte[] relayPrefix(int space, Duid relay) {
    byte[] key = new byte[SPACE_SIZE + 1 + relay.octets().size()];
    BigEndian.putShort(key, 0, space);
    key[SPACE_SIZE] = (byte) relay.octets().size();
    relay.octets().copyTo(key, SPACE_SIZE + 1);
    return key;
  }

  public static byte[] remote(int space, RemoteId remote, BindingKey binding) {
    byte[] prefix = remotePrefix(space, remote);
    byte[] key = Arrays.copyOf(prefix, prefix.length + binding.encodedSize());
    binding.copyTo(key, prefix.length);
    return key;
  }

  public static byte[] remotePrefix(int space, RemoteId remote) {
    byte[] key = new byte[SPACE_SIZE + 2 + remote.octets().size()];
    BigEndian.putShort(key, 0, space);
    BigEndian.putShort(key, SPACE_SIZE, remote.octets().size());
    remote.octets().copyTo(key, SPACE_SIZE + 2);
    return key;
  }

  public static byte[] client(int space, BindingKey binding) {
    byte[] prefix = clientPrefix(space, binding.client());
    int linkEnd = prefix.length + BindingKey.LINK_SIZE;
    byte[] key = Arrays.copyOf(prefix, binding.isPrimary() ? linkEnd : linkEnd + Long.BYTES);
    BigEndian.putInt(key, prefix.length, binding.link());
    if (!binding.isPrimary()) {
      BigEndian.putLong(key, linkEnd, binding.part());
    }
    return key;
  }

  public static byte[] clientPrefix(int space, Duid client) {
    return relayPrefix(space, client);
  }

  static byte[] withLink(byte[] prefix, int link) {
    byte[] key = Arrays.copyOf(prefix, prefix.length + BindingKey.LINK_SIZE);
    BigEndian.putInt(key, prefix.length, link);
    return key;
  }

  public static byte[] lease(int space, LeaseKey lease) {
    return lease(space, lease.kind(), lease.prefix().length(), lease.prefix().address());
  }

  /** Builds a lease key. The address must have no bit set beyond the length. */
  static byte[] lease(int space, LeaseKey.Kind kind, int length, Ipv6Address address) {
    byte[] key = new byte[LEASE_SIZE];
    BigEndian.putShort(key, 0, space);
    key[SPACE_SIZE] = (byte) kind.code();
    key[SPACE_SIZE + 1] = (byte) length;
    address.copyTo(key, SPACE_SIZE + 2);
    return key;
  }

  public static byte[] delegatedPrefixRange(int space, int length) {
    byte[] first = lease(space, LeaseKey.Kind.PREFIX, length, Ipv6Address.UNSPECIFIED);
    return Arrays.copyOf(first, SPACE_SIZE + 2);
  }

  /** Returns the length of the delegated prefix in a lease key, or 0 for an address. */
  public static int prefixLength(byte[] lease) {
    return lease[SPACE_SIZE] == LeaseKey.Kind.PREFIX.code() ? lease[SPACE_SIZE + 1] & 0xff : 0;
  }

  /**
   * Builds the expiry key of a binding.
   *
   * @param time seconds since 2000, not negative; an earlier expiry is scheduled at 0
   */
  public static byte[] expiry(long time, BindingKey binding) {
    byte[] key = new byte[EXPIRY_HEADER_SIZE + binding.encodedSize()];
    binding.copyTo(key, writeExpiryHeader(key, time, EXPIRY_TYPE_BINDING));
    return key;
  }

  /** Builds a tombstone's expiry key. The time is in seconds since 2000, and not negative. */
  public static byte[] expiry(long time, int space, LeaseKey lease) {
    byte[] key = new byte[EXPIRY_HEADER_SIZE + LEASE_SIZE];
    int offset = writeExpiryHeader(key, time, EXPIRY_TYPE_TOMBSTONE);
    System.arraycopy(lease(space, lease), 0, key, offset, LEASE_SIZE);
    return key;
  }

  private static int writeExpiryHeader(byte[] key, long time, int type) {
    if (time < 0) {
      throw new IllegalArgumentException(
          "invalid expiry time: " + time + " s since 2000 (expected 0 or more)");
    }
    BigEndian.putLong(key, 0, time);
    key[8] = (byte) type;
    return EXPIRY_HEADER_SIZE;
  }

  public static byte[] expiryFrom(long time) {
    byte[] key = new byte[8];
    BigEndian.putLong(key, 0, time);
    return key;
  }

  public static byte[] link(int id) {
    return withLink(new byte[0], id);
  }

  public static byte[] source(String name) {
    return name.getBytes(StandardCharsets.UTF_8);
  }

  /** Returns the first key after all keys with this prefix, or null if every byte is 0xff. */
  public static byte @Nullable [] upperBound(byte[] prefix) {
    for (int i = prefix.length - 1; i >= 0; i--) {
      if (prefix[i] != (byte) 0xff) {
        byte[] next = Arrays.copyOf(prefix, i + 1);
        next[i]++;
        return next;
      }
    }
    return null;
  }

  public record RelayKey(int space, Duid relay, BindingKey binding) {}

  public static RelayKey parseRelay(byte[] key) {
    int size = key.length > SPACE_SIZE ? key[SPACE_SIZE] & 0xff : 0;
    int end = SPACE_SIZE + 1 + size;
    if (!Duid.isValidSize(size) || end > key.length) {
      throw corrupt("relay key", key, "space (2), length (1), relay DUID, link id (4), client");
    }
    return new RelayKey(
        BigEndian.getUnsignedShort(key, 0),
        new Duid(Bytes.of(key, SPACE_SIZE + 1, size)),
        BindingKey.parse(key, end));
  }

  public record RemoteKey(int space, RemoteId remote, BindingKey binding) {}

  public static RemoteKey parseRemote(byte[] key) {
    int size = key.length >= SPACE_SIZE + 2 ? BigEndian.getUnsignedShort(key, SPACE_SIZE) : 0;
    int end = SPACE_SIZE + 2 + size;
    if (size < RemoteId.SIZE_MIN || size > RemoteId.SIZE_MAX || end > key.length) {
      throw corrupt("remote key", key, "space (2), length (2), remote-ID, link id (4), client");
    }
    return new RemoteKey(
        BigEndian.getUnsignedShort(key, 0),
        new RemoteId(Bytes.of(key, SPACE_SIZE + 2, size)),
        BindingKey.parse(key, end));
  }

  public record ClientKey(int space, BindingKey binding) {}

  public static ClientKey parseClient(byte[] key) {
    int size = key.length > SPACE_SIZE ? key[SPACE_SIZE] & 0xff : 0;
    int end = SPACE_SIZE + 1 + size;
    int linkEnd = end + BindingKey.LINK_SIZE;
    long part = key.length == linkEnd + Long.BYTES ? BigEndian.getLong(key, linkEnd) : 0;
    if (!Duid.isValidSize(size) || (key.length != linkEnd && part == 0)) {
      throw corrupt("client key", key, "space (2), length (1), client DUID, link id (4)");
    }
    Duid client = new Duid(Bytes.of(key, SPACE_SIZE + 1, size));
    return new ClientKey(
        BigEndian.getUnsignedShort(key, 0),
        new BindingKey(BigEndian.getInt(key, end), client, part));
  }

  public static int space(byte[] key) {
    return BigEndian.getUnsignedShort(key, 0);
  }

  public static LeaseKey parseLease(byte[] key) {
    return parseLease(key, 0);
  }

  private static LeaseKey parseLease(byte[] key, int offset) {
    if (key.length - offset == LEASE_SIZE) {
      try {
        return new LeaseKey(
            LeaseKey.Kind.of(key[offset + SPACE_SIZE]),
            new Ipv6Prefix(
                Ipv6Address.of(key, offset + SPACE_SIZE + 2), key[offset + SPACE_SIZE + 1] & 0xff));
      } catch (IllegalArgumentException e) {
        throw new StoreDamagedException("corrupt lease key " + HexFormat.of().formatHex(key), e);
      }
    }
    throw corrupt("lease key", key, "space (2), kind (1), prefix length (1), prefix (16)");
  }

  /**
   * Holds a parsed expiry key, which refers to either a binding or a lease's tombstone.
   *
   * @param time seconds since 2000
   * @param binding null for a tombstone
   * @param space the lease's space; 0 for a binding
   * @param lease null for a binding
   */
  public record ExpiryKey(
      long time, @Nullable BindingKey binding, int space, @Nullable LeaseKey lease) {}

  public static ExpiryKey parseExpiry(byte[] key) {
    int type = key.length > EXPIRY_HEADER_SIZE ? key[8] : 0;
    long time = type == 0 ? 0 : BigEndian.getLong(key, 0);
    if (type == EXPIRY_TYPE_BINDING) {
      return new ExpiryKey(time, BindingKey.parse(key, EXPIRY_HEADER_SIZE), 0, null);
    }
    if (type == EXPIRY_TYPE_TOMBSTONE) {
      LeaseKey lease = parseLease(key, EXPIRY_HEADER_SIZE);
      return new ExpiryKey(time, null, BigEndian.getUnsignedShort(key, EXPIRY_HEADER_SIZE), lease);
    }
    throw corrupt("expiry key", key, "time (8), type 1 or 2, binding key or lease key");
  }

  public static StoreException corrupt(String what, byte[] key, String expected) {
    return new StoreDamagedException(
        "corrupt " + what + " " + HexFormat.of().formatHex(key) + " (expected " + expected + ")");
  }
}
