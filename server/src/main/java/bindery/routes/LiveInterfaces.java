package bindery.routes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Keeps a current snapshot of this host's interfaces. One thread refreshes it; any thread may get
 * it.
 *
 * <p>Listing thousands of interfaces is slow. So they are listed when the kernel's table of IPv6
 * addresses changes, and otherwise only every 10 s or less often.
 */
final class LiveInterfaces implements Supplier<HostInterfaces> {
  private static final Path ADDRESSES = Path.of("/proc/net/if_inet6");
  private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long LIST_NANOS = TimeUnit.SECONDS.toNanos(10);

  // The pause after a listing, as a multiple of its duration.
  private static final int CHANGED_PAUSE = 4;
  private static final int UNCHANGED_PAUSE = 100;

  /** Reads something from the kernel. */
  interface Reader<T> {
    T read() throws IOException;
  }

  private final Reader<List<Device>> devices;
  private final Reader<Integer> fingerprint;
  private final LongSupplier nanos;

  private volatile HostInterfaces current = new HostInterfaces(List.of());
  private boolean isListed;
  private int listedFingerprint;
  private long listedNanos;
  private long checkedNanos;
  private long confirmedNanos;
  private long tookNanos;

  /**
   * Creates an empty snapshot.
   *
   * @param fingerprint returns another number after most changes, cheaply
   * @param nanos a monotonic clock
   */
  LiveInterfaces(Reader<List<Device>> devices, Reader<Integer> fingerprint, LongSupplier nanos) {
    this.devices = devices;
    this.fingerprint = fingerprint;
    this.nanos = nanos;
  }

  /** Returns one that reads this host's kernel. */
  static LiveInterfaces ofThisHost(IpCommand ip, LongSupplier nanos) {
    return new LiveInterfaces(
        () -> InterfaceListing.read(ip),
        () -> Files.exists(ADDRESSES) ? Arrays.hashCode(Files.readAllBytes(ADDRESSES)) : 0,
        nanos);
  }

  @Override
  public HostInterfaces get() {
    return current;
  }

  /**
   * Lists the interfaces again if that is due, and returns whether they changed.
   *
   * @throws IOException if they cannot be listed; the snapshot stays as it is
   */
  boolean refresh() throws IOException {
    long now = nanos.getAsLong();
    if (isListed
        && (now - checkedNanos < CHECK_NANOS || now - listedNanos < CHANGED_PAUSE * tookNanos)) {
      return false;
    }
    checkedNanos = now;
    int seen = fingerprint.read();
    if (isListed
        && seen == listedFingerprint
        && now - listedNanos < Math.max(LIST_NANOS, UNCHANGED_PAUSE * tookNanos)) {
      confirmedNanos = now;
      return false;
    }
    List<Device> listed = devices.read();
    boolean isChanged = !listed.equals(current.devices());
    if (isChanged) {
      current =
          isListed
              ? new HostInterfaces(listed, current, TimeUnit.NANOSECONDS.toSeconds(confirmedNanos))
              : new HostInterfaces(listed);
    }
    isListed = true;
    listedFingerprint = seen;
    listedNanos = now;
    confirmedNanos = now;
    tookNanos = nanos.getAsLong() - now;
    return isChanged;
  }
}
