package bindery.released;

import bindery.v1.AdminGrpc;
import bindery.v1.Alive;
import bindery.v1.Batch;
import bindery.v1.ExportLeasesRequest;
import bindery.v1.FeedGrpc;
import bindery.v1.FeedRequest;
import bindery.v1.FeedResponse;
import bindery.v1.FinalizeUpgradeRequest;
import bindery.v1.FoundLease;
import bindery.v1.Item;
import bindery.v1.JobStatus;
import bindery.v1.LeaseHistoryRequest;
import bindery.v1.LeaseHistoryResponse;
import bindery.v1.ListLinksRequest;
import bindery.v1.LookupGrpc;
import bindery.v1.Open;
import bindery.v1.SourceStatus;
import bindery.v1.StatusRequest;
import bindery.v1.StatusResponse;
import bindery.v1.VerifyRequest;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.StatusException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.BlockingClientCall;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Reads the content of a node without TLS, and omits what depends on the time of the call. It uses
 * only the gRPC API, because the script {@code record-reference} compiles it against the jars of a
 * release.
 */
public final class NodeContentReader implements AutoCloseable {
  private static final int CLOCK_SAMPLES = 3;
  private static final long POLL_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  // Before every recorded lease. The default start would omit the periods of levels 4 and 5.
  private static final String HISTORY_START = "2025-01-01T00:00:00Z";

  private final Deadline deadline = Deadline.after(10, TimeUnit.MINUTES);
  private final ManagedChannel channel;

  /** Prepares a connection to HOST:PORT of a node's API. */
  public NodeContentReader(String api) {
    channel = NettyChannelBuilder.forTarget(api).usePlaintext().build();
  }

  /** Waits for the node's jobs, and returns true if the cluster has the node's highest level. */
  boolean isFinalized() {
    StatusResponse status = awaitJobs();
    return status.getLevel() == status.getLevelSupported();
  }

  /** Raises the cluster to the node's highest level. */
  void finalizeUpgrade() {
    while (!isFinalized()) {
      var unused = admin().finalizeUpgrade(FinalizeUpgradeRequest.getDefaultInstance());
    }
  }

  /**
   * Waits for the node's jobs, and returns its content. This adds a feeder to each source, so call
   * it only once for a data directory.
   *
   * @param historyEnd the last second of the histories, since 1970
   * @param addresses addresses and prefixes whose history to read even if the node has no record of
   *     them
   */
  public NodeContent read(long historyEnd, Collection<String> addresses)
      throws InterruptedException, StatusException {
    StatusResponse status = awaitJobs();
    for (SourceStatus source : status.getSourcesList()) {
      reportClock(source.getName());
    }
    List<FoundLease> leases = exportLeases();
    SortedSet<String> known = new TreeSet<>(addresses);
    leases.forEach(lease -> known.add(lease.getLease()));
    history("::/0", historyEnd).getPeriodsList().forEach(period -> known.add(period.getLease()));
    return new NodeContent(
        status.getSettingsMap(),
        FeedGrpc.newBlockingStub(channel)
            .withDeadline(deadline)
            .listLinks(ListLinksRequest.getDefaultInstance())
            .getLinksList(),
        status.getSourcesList().stream().map(NodeContentReader::storedFields).toList(),
        holdsOf(status),
        leases,
        known.stream().map(address -> history(address, historyEnd)).toList());
  }

  /** Waits for the node's other jobs, and returns the sweeps that are on hold. */
  public List<JobStatus> holds() {
    return holdsOf(awaitJobs());
  }

  /** Verifies the node's rows and indexes, and returns the faults. */
  public List<String> findFaults() {
    return admin().verify(VerifyRequest.getDefaultInstance()).getFaultsList();
  }

  private AdminGrpc.AdminBlockingStub admin() {
    return AdminGrpc.newBlockingStub(channel).withDeadline(deadline);
  }

  private LookupGrpc.LookupBlockingStub lookup() {
    return LookupGrpc.newBlockingStub(channel).withDeadline(deadline);
  }

  /** Waits until every job has finished or is on hold, and returns the status. */
  public StatusResponse awaitJobs() {
    while (true) {
      StatusResponse status = admin().status(StatusRequest.getDefaultInstance());
      if (status.getJobsList().stream()
          .allMatch(job -> job.getKind() == JobStatus.Kind.SWEEP_HELD)) {
        return status;
      }
      LockSupport.parkNanos(POLL_INTERVAL_NANOS); // a release's libraries do not include Awaitility
    }
  }

  private static SourceStatus storedFields(SourceStatus source) {
    SourceStatus.Builder stored =
        SourceStatus.newBuilder()
            .setName(source.getName())
            .setLastItemMillis(source.getLastItemMillis())
            .setFed(source.getFed())
            .setPartlyFed(source.getPartlyFed())
            .setAhead(source.getAhead());
    source
        .getFeedersList()
        .forEach(
            feeder ->
                stored
                    .addFeedersBuilder()
                    .setName(feeder.getName())
                    .setEpoch(feeder.getEpoch())
                    .setSession(feeder.getSession())
                    .setLastSequence(feeder.getLastSequence())
                    .setSyncOpen(feeder.getSyncOpen())
                    .setGuestOf(feeder.getGuestOf()));
    return stored.build();
  }

  private static List<JobStatus> holdsOf(StatusResponse status) {
    return status.getJobsList().stream()
        .map(job -> job.toBuilder().clearId().clearVisited().clearChanged().build())
        .toList();
  }

  /** Confirms the time since the recording, by which the lifetimes would otherwise be longer. */
  private void reportClock(String source) throws InterruptedException, StatusException {
    BlockingClientCall<FeedRequest, FeedResponse> stream =
        FeedGrpc.newBlockingV2Stub(channel).withDeadline(deadline).stream();
    stream.write(
        FeedRequest.newBuilder()
            .setOpen(Open.newBuilder().setSource(source).setFeeder("clock").setEpoch(1))
            .build());
    long sequence = stream.read().getOpened().getLastSequence();
    // The least delayed sample counts, so one slow commit changes no lifetime.
    for (int sample = 0; sample < CLOCK_SAMPLES; sample++) {
      sequence++;
      stream.write(
          FeedRequest.newBuilder()
              .setBatch(
                  Batch.newBuilder()
                      .setFirstSequence(sequence)
                      .addItems(Item.newBuilder().setAlive(Alive.getDefaultInstance()))
                      .setSourceClockMillis(System.currentTimeMillis()))
              .build());
      FeedResponse response = stream.read();
      if (response.getAck().getThroughSequence() != sequence) {
        throw new IllegalStateException("expected the Ack of item " + sequence + ": " + response);
      }
    }
    stream.halfClose();
  }

  /** Returns all stored leases, sorted by their text. */
  public List<FoundLease> exportLeases() {
    List<FoundLease> leases = new ArrayList<>();
    lookup()
        .exportLeases(
            ExportLeasesRequest.newBuilder()
                .setIncludeExpired(true)
                .setIncludeServerData(true)
                .build())
        .forEachRemaining(response -> leases.addAll(response.getLeasesList()));
    leases.sort(Comparator.comparing(FoundLease::getLease));
    return leases;
  }

  private LeaseHistoryResponse history(String address, long end) {
    LeaseHistoryResponse.Builder history =
        lookup()
            .getLeaseHistory(
                LeaseHistoryRequest.newBuilder()
                    .setAddress(address)
                    .setFrom(HISTORY_START)
                    .setTo("@" + end)
                    .build())
            .toBuilder();
    if (history.getSummary().getTruncated()) {
      throw new IllegalStateException("the history of " + address + " is truncated");
    }
    // The wording of a reason may change in any release.
    history.getUnknownBuilderList().forEach(unknown -> unknown.clearDescription());
    return history.setAddress(address).clearSummary().clearProgress().build();
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
