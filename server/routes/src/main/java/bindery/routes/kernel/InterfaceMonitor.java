package bindery.routes.kernel;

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
public final class InterfaceMonitor implements Supplier<InterfaceSnapshot> {
  private static final Path ADDRESSES = Path.of("/proc/net/if_inet6");
  private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long LIST_NANOS = TimeUnit.SECONDS.toNanos(10);

  // The pause after a listing, as a multiple of its duration.
  private static final int CHANGED_PAUSE_FACTOR = 4;
  private static final int UNCHANGED_PAUSE_FACTOR = 100;

  interface Reader<T> {
    T read() throws IOException;
  }

  private final Reader<InterfaceListing> devices;
  private final Reader<Integer> fingerprint;
  private final LongSupplier nanos;

  private volatile InterfaceSnapshot current = new InterfaceSnapshot(List.of());
  private boolean isListed;
  private int listedFingerprint;
  private long listedNanos;
  private long checkedNanos;
  private long confirmedNanos;
  private long listDurationNanos;

  /**
   * Creates an empty snapshot.
   *
   * @param fingerprint returns another number after most changes, cheaply
   * @param nanos a monotonic clock
   */
  InterfaceMonitor(
      Reader<InterfaceListing> devices, Reader<Integer> fingerprint, LongSupplier nanos) {
    this.devices = devices;
    this.fingerprint = fingerprint;
    this.nanos = nanos;
  }

  public static InterfaceMonitor ofThisHost(IpCommand ip, LongSupplier nanos) {
    return new InterfaceMonitor(
        () -> IpInterfaceReader.read(ip),
        () -> Files.exists(ADDRESSES) ? Arrays.hashCode(Files.readAllBytes(ADDRESSES)) : 0,
        nanos);
  }

  @Override
  public InterfaceSnapshot get() {
    return current;
  }

  /** Lists the interfaces if due, and returns whether they changed. A failure changes nothing. */
  public boolean refresh() throws IOException {
    long now = nanos.getAsLong();
    if (isListed
        && (now - checkedNanos < CHECK_NANOS
            || now - listedNanos < CHANGED_PAUSE_FACTOR * listDurationNanos)) {
      return false;
    }
    checkedNanos = now;
    int currentFingerprint = fingerprint.read();
    if (isListed
        && currentFingerprint == listedFingerprint
        && now - listedNanos < Math.max(LIST_NANOS, UNCHANGED_PAUSE_FACTOR * listDurationNanos)) {
      confirmedNanos = now;
      return false;
    }
    InterfaceListing listed = devices.read();
    boolean isChanged = !current.isCurrent(listed);
    if (isChanged) {
      current =
          isListed
              ? new InterfaceSnapshot(
                  listed, current, TimeUnit.NANOSECONDS.toSeconds(confirmedNanos))
              : new InterfaceSnapshot(listed.devices());
    }
    isListed = true;
    listedFingerprint = currentFingerprint;
    listedNanos = now;
    confirmedNanos = now;
    listDurationNanos = nanos.getAsLong() - now;
    return isChanged;
  }
}
