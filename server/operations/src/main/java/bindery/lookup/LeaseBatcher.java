package bindery.lookup;

import bindery.model.DhcpTime;
import bindery.model.LeaseKey;
import bindery.store.SameAddressLeases;
import bindery.store.row.BindingKey;
import bindery.store.row.StoredLease;
import bindery.store.scan.BindingDetails;
import bindery.store.scan.BindingDetails.LeaseDetails;
import bindery.v1.ExportLeasesRequest;
import bindery.v1.FoundLease;
import bindery.v1.HoldingPeriod;
import bindery.v1.LeaseHolder;
import bindery.v1.LeaseKind;
import bindery.v1.LeasesResponse;
import bindery.v1.LookupSummary;
import bindery.v1.ScanProgress;
import bindery.v1.ServerData;
import com.google.protobuf.ByteString;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** Formats the leases of one search or export, and sends them in responses of bounded size. */
final class LeaseBatcher {
  private static final int BATCH_BYTES = 64 << 10;
  private static final int LEASE_OVERHEAD_BYTES = 1_200;

  private final Consumer<LeasesResponse> out;
  private final long limit;
  private final boolean includesExpired;
  private final boolean includesServerData;
  private final boolean includesNextHop;
  private LeasesResponse.Builder batch = LeasesResponse.newBuilder();
  private int batchBytes;
  private long heapBytes;
  private long count;
  private long expiredOmitted;
  private boolean isTruncated;

  // The leases of a binding arrive together and share most of their text.
  private @Nullable BindingKey lastBinding;
  private LeaseHolder lastHolder = LeaseHolder.getDefaultInstance();

  LeaseBatcher(Consumer<LeasesResponse> out, long limit, boolean includesExpired) {
    this(out, limit, includesExpired, /* includesServerData= */ false, /* includesNextHop= */ true);
  }

  LeaseBatcher(Consumer<LeasesResponse> out, ExportLeasesRequest request) {
    this(
        out,
        Long.MAX_VALUE,
        request.getIncludeExpired(),
        request.getIncludeServerData(),
        /* includesNextHop= */ false);
  }

  private LeaseBatcher(
      Consumer<LeasesResponse> out,
      long limit,
      boolean includesExpired,
      boolean includesServerData,
      boolean includesNextHop) {
    this.includesNextHop = includesNextHop;
    this.includesServerData = includesServerData;
    this.out = out;
    this.limit = limit;
    this.includesExpired = includesExpired;
  }

  /**
   * Adds a lease; returns false if it exceeds the limit.
   *
   * @param memory receives the estimated heap bytes of all leases so far, because the consumer may
   *     keep them. It returns false if they are too many
   */
  boolean add(
      LookupSnapshot snapshot, BindingDetails binding, LeaseDetails details, LongPredicate memory) {
    StoredLease lease = details.stored();
    boolean isExpired = lease.validEnd() <= snapshot.now();
    if (isExpired && !includesExpired) {
      expiredOmitted++;
      return true;
    }
    if (count == limit) {
      isTruncated = true;
      return false;
    }
    if (!binding.key().equals(lastBinding)) {
      lastBinding = binding.key();
      lastHolder =
          HolderFormatter.format(binding.identifiers(), binding.relayIds())
              .setLink(snapshot.linkName(binding.key().link()))
              .build();
    }
    String hostname = lease.description().hostname();
    if (!lastHolder.getHostname().equals(hostname)) {
      lastHolder = lastHolder.toBuilder().setHostname(hostname).build();
    }
    FoundLease.Builder found =
        FoundLease.newBuilder()
            .setKind(kind(lease.key()))
            .setLease(format(lease.key()))
            .setHolder(lastHolder)
            .setIaid(details.iaid())
            .setCltt(DhcpTime.toUnixSeconds(lease.cltt()))
            .setExpired(isExpired)
            .setRegistered(binding.key().isRegistered())
            .addAllSources(snapshot.sourceNames(details.sources()));
    if (lease.preferredEnd() != Long.MAX_VALUE) {
      found.setPreferredEnd(DhcpTime.toUnixSeconds(lease.preferredEnd()));
    }
    if (lease.validEnd() != Long.MAX_VALUE) {
      found.setValidEnd(DhcpTime.toUnixSeconds(lease.validEnd()));
    }
    if (includesServerData) {
      found.setServerData(
          serverData(binding, details).addAllSupersededIn(supersededIn(snapshot, lease)));
    }
    if (includesNextHop) {
      found.setNextHop(NextHopReport.of(snapshot, binding, lease));
    }
    FoundLease built = found.build();
    heapBytes += LEASE_OVERHEAD_BYTES + built.getSerializedSize();
    if (!memory.test(heapBytes)) {
      isTruncated = true;
      return false;
    }
    batch.addLeases(built);
    count++;
    batchBytes += built.getSerializedSize();
    if (batchBytes >= BATCH_BYTES) {
      flush();
    }
    return true;
  }

  private static ServerData.Builder serverData(BindingDetails binding, LeaseDetails details) {
    return ServerData.newBuilder()
        .setRelayData(ByteString.copyFrom(binding.relayData().toArray()))
        .setSubnetId(details.subnetId())
        .setPoolId(details.stored().description().poolId())
        .setHardwareAddress(
            HexFormat.ofDelimiter(":").formatHex(binding.hardwareAddress().toArray()));
  }

  private static List<String> supersededIn(LookupSnapshot snapshot, StoredLease lease) {
    Comparator<StoredLease> rank =
        Comparator.comparing((StoredLease each) -> each.validEnd() > snapshot.now())
            .thenComparingLong(StoredLease::cltt)
            .thenComparing(StoredLease::key);
    return snapshot.sourceNames(
        SameAddressLeases.find(snapshot.view(), lease.key()).stream()
            .filter(other -> rank.compare(other.stored(), lease) > 0)
            .flatMap(other -> other.sources().stream())
            .distinct()
            .toList());
  }

  static LeaseKind kind(LeaseKey lease) {
    return lease.kind() == LeaseKey.Kind.ADDRESS ? LeaseKind.ADDRESS : LeaseKind.PREFIX;
  }

  static String format(LeaseKey lease) {
    return lease.kind() == LeaseKey.Kind.ADDRESS
        ? lease.prefix().address().toString()
        : lease.prefix().toString();
  }

  long count() {
    return count;
  }

  /** Sends the progress together with the leases found so far. */
  void sendProgress(ScanProgress progress) {
    batch.setProgress(progress);
    flush();
  }

  /** Adds what a search reports only in its last response. */
  void addOutcome(List<String> matched, List<HoldingPeriod> lastPeriods) {
    batch.addAllMatched(matched).addAllLastPeriods(lastPeriods);
  }

  /** Adds what an export reports only in its last response. */
  void addOmittedSources(List<String> sources) {
    batch.addAllOmittedSources(sources);
  }

  /** Describes the leases that were added from the snapshot. */
  LookupSummary.Builder summary(LookupSnapshot snapshot) {
    return snapshot
        .summary()
        .setResults(count)
        .setTruncated(isTruncated)
        .setExpiredOmitted(expiredOmitted)
        .addAllWarnings(snapshot.warnings());
  }

  /** Sends the last response. */
  void finish(LookupSummary.Builder summary) {
    batch.setSummary(summary);
    flush();
  }

  private void flush() {
    LeasesResponse response = batch.build();
    batch = LeasesResponse.newBuilder();
    batchBytes = 0;
    out.accept(response);
  }
}
