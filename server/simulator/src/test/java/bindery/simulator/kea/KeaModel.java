package bindery.simulator.kea;

import bindery.simulator.kea.Lease.State;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Models one Kea 3 server with a lease file, the iterative allocator, one prefix for each client,
 * and no lease cache. It writes real files, for a real feeder to read.
 *
 * <p>It differs from Kea in these known ways:
 *
 * <ul>
 *   <li>A client can have two leases on a link after a pair has synchronized. Kea then extends and
 *       returns both. The model extends only one, and prefers the hint.
 *   <li>The row that deletes a reclaimed lease has a preferred lifetime of 0. Kea keeps the old
 *       one.
 *   <li>Leases that expire in the same second are reclaimed and deleted in the order of their
 *       prefixes. Kea uses the order of their last changes.
 * </ul>
 */
public final class KeaModel {
  /** A client's hint if it has no prefix. */
  public static final int NO_HINT = -1;

  private static final String LEASE_FILE = "kea-leases6.csv";
  // In the order in which Kea loads them. The first is the result of the last cleanup.
  private static final List<String> LEASE_FILES = List.of(LEASE_FILE + ".2", LEASE_FILE);
  private static final Duration CLEANUP_INTERVAL = Duration.ofMinutes(30);
  // Kea does not sync its lease file, and Linux writes a changed page within this time.
  private static final int WRITEBACK_SECONDS = 30;

  private final Disk disk;
  private final InstantSource clock;
  private final LongSupplier uptimeMillis;
  private final Path configFile;
  private final TreeMap<Integer, Lease> leases = new TreeMap<>();
  private final Map<Integer, Integer> nextIndexByLink = new HashMap<>();
  private final List<Consumer<Lease>> rowListeners = new ArrayList<>();
  private final List<Consumer<HaUpdate>> updateListeners = new ArrayList<>();
  private Consumer<HaUpdate> partner = update -> {};
  private Consumer<HaUpdate> sender = this::send;
  // When each row was appended to the current lease file, by the monotonic clock.
  private final List<Long> appendedMillis = new ArrayList<>();
  private KeaSettings settings;
  private Path leaseDirectory;
  private int moves;
  private int configLoads;
  private boolean isRunning;
  private long startedMillis;
  private long reloadedMillis;
  private long nextCleanupMillis;

  /**
   * Writes the configuration of a stopped server without leases.
   *
   * @param clock the host's wall clock, which may be wrong
   * @param uptimeMillis the host's monotonic clock
   */
  public KeaModel(KeaSettings settings, Disk disk, InstantSource clock, LongSupplier uptimeMillis) {
    this.settings = settings;
    this.disk = disk;
    this.clock = clock;
    this.uptimeMillis = uptimeMillis;
    configFile = disk.directory("etc").resolve("kea-dhcp6.conf");
    leaseDirectory = disk.directory("kea");
    writeConfig();
  }

  /** Calls a listener for each row that the server appends to its lease file. */
  public void onRow(Consumer<Lease> listener) {
    rowListeners.add(listener);
  }

  /** Calls a listener for each update that the server would send to an HA peer. */
  public void onUpdate(Consumer<HaUpdate> listener) {
    updateListeners.add(listener);
  }

  void connectPartner(Consumer<HaUpdate> receiver) {
    partner = receiver;
  }

  public Path configFile() {
    return configFile;
  }

  public Path leaseFile() {
    return leaseDirectory.resolve(LEASE_FILE);
  }

  /** Returns the environment variables that locate Kea's other files. */
  public Map<String, String> variables() {
    String directory = disk.directory("run").toString();
    return Map.of("KEA_DHCP_DATA_DIR", directory, "KEA_PIDFILE_DIR", directory);
  }

  public KeaSettings settings() {
    return settings;
  }

  /** Returns the time by the host's clock, in seconds since 1970. */
  public long now() {
    return clock.instant().getEpochSecond();
  }

  public boolean isRunning() {
    return isRunning;
  }

  /** Counts the starts and reloads. Each one restarts the HA state machine. */
  int configLoads() {
    return configLoads;
  }

  long secondsSinceStart() {
    return (uptimeMillis.getAsLong() - startedMillis) / 1_000;
  }

  long secondsSinceReload() {
    return (uptimeMillis.getAsLong() - reloadedMillis) / 1_000;
  }

  /** Returns the leases in all states, by prefix. A stopped server has those of its files. */
  public NavigableMap<Integer, Lease> leases() {
    return Collections.unmodifiableNavigableMap(leases);
  }

  /** Returns whether this is the server's version of the lease, and has not expired there. */
  public boolean holds(Lease lease) {
    return lease.equals(leases.get(lease.prefix())) && lease.isLive(now());
  }

  // Starting and stopping

  /** Starts the server, unless it is running. */
  public void start() {
    if (!isRunning) {
      isRunning = true;
      startedMillis = uptimeMillis.getAsLong();
      nextCleanupMillis = startedMillis + CLEANUP_INTERVAL.toMillis();
      loadConfig();
    }
  }

  public void stop() {
    isRunning = false;
  }

  private void writeConfig() {
    disk.replace(configFile, settings.toJson(leaseFile()).toString());
  }

  private void loadConfig() {
    configLoads++;
    reloadedMillis = uptimeMillis.getAsLong();
    disk.replace(disk.directory("run").resolve("kea-dhcp6-serverid"), "00:02:00:00:7e:d9:01");
    if (!Files.exists(leaseFile())) {
      disk.append(leaseFile(), Lease.CSV_HEADER);
    }
    nextIndexByLink.clear();
    loadLeases();
  }

  private void loadLeases() {
    leases.clear();
    for (String name : LEASE_FILES) {
      Path file = leaseDirectory.resolve(name);
      if (Files.exists(file)) {
        Disk.read(file)
            .lines()
            .skip(1)
            .map(Lease::parseCsvRow)
            .forEach(
                row -> leases.compute(row.prefix(), (key, old) -> row.valid() > 0 ? row : null));
      }
    }
  }

  // Serving clients

  /**
   * Answers a client with its own lease in any state, its hint, or the next free prefix. A call
   * with a hint is a Renew or Rebind. A call without one is a Request, for which Kea keeps the
   * relay data of the client's own lease, even if it is outdated or missing.
   *
   * @return empty if the link has no subnet, or its pool is full
   */
  public Optional<Lease> grant(int client, int link, int hint, int port) {
    if (link > settings.links()) {
      return Optional.empty();
    }
    Optional<Lease> own = findOwnLease(client, link, hint);
    boolean isRequest = hint == NO_HINT;
    int storedPort = isRequest ? own.map(Lease::port).orElse(port) : port;
    Optional<Lease> granted =
        own.map(Lease::prefix)
            .or(() -> Optional.of(hint).filter(prefix -> isInPool(prefix, link) && isFree(prefix)))
            .or(() -> findFreePrefix(link))
            .map(
                prefix ->
                    new Lease(
                        prefix, client, now(), settings.lifetime(), State.ASSIGNED, storedPort));
    granted.ifPresent(
        lease -> {
          if (!isRequest && own.isEmpty() && leases.containsKey(lease.prefix())) {
            store(lease); // Kea first reuses the other client's ended lease, and then extends it
          }
          commit(new HaUpdate(lease, false));
        });
    return granted;
  }

  private Optional<Lease> findOwnLease(int client, int link, int hint) {
    int first = link * Lease.PREFIXES_PER_LINK;
    return leases.subMap(first, first + Lease.PREFIXES_PER_LINK).values().stream()
        .filter(lease -> lease.client() == client)
        .min(Comparator.comparing(lease -> lease.prefix() != hint));
  }

  private boolean isInPool(int prefix, int link) {
    return Lease.linkOf(prefix) == link && prefix % Lease.PREFIXES_PER_LINK < settings.poolSize();
  }

  private Optional<Integer> findFreePrefix(int link) {
    for (int tried = 0; tried < settings.poolSize(); tried++) {
      int index = nextIndexByLink.merge(link, 1, Integer::sum) - 1;
      int prefix = link * Lease.PREFIXES_PER_LINK + index % settings.poolSize();
      if (isFree(prefix)) {
        return Optional.of(prefix);
      }
    }
    return Optional.empty();
  }

  // A released lease counts as expired only after the second of its last grant.
  private boolean isFree(int prefix) {
    Lease lease = leases.get(prefix);
    return lease == null || lease.expire() < now();
  }

  /**
   * Answers a Release, and returns the row that ends the lease; empty if the client has none. Kea
   * also releases a lease that has already ended.
   */
  public Optional<Lease> release(int client, int prefix) {
    Lease lease = leases.get(prefix);
    if (lease == null || lease.client() != client) {
      return Optional.empty();
    }
    HaUpdate update =
        settings.hasAffinity()
            ? new HaUpdate(
                new Lease(prefix, client, lease.cltt(), 0, State.RELEASED, lease.port()), false)
            : new HaUpdate(lease, true);
    commit(update);
    return Optional.of(update.row());
  }

  private void commit(HaUpdate update) {
    apply(update);
    sender.accept(update);
  }

  private void send(HaUpdate update) {
    sendToListeners(update);
    partner.accept(update);
  }

  private void sendToListeners(HaUpdate update) {
    updateListeners.forEach(listener -> listener.accept(update));
  }

  /**
   * Runs an exchange, and returns the action that sends its updates.
   *
   * @param delaysPartner false if the partner gets them at once
   */
  public Runnable holdUpdates(Runnable exchange, boolean delaysPartner) {
    List<HaUpdate> held = new ArrayList<>();
    sender = held::add;
    exchange.run();
    sender = this::send;
    if (delaysPartner) {
      return () -> held.forEach(this::send);
    }
    held.forEach(partner);
    return () -> held.forEach(this::sendToListeners);
  }

  private void store(Lease lease) {
    leases.put(lease.prefix(), lease);
    appendRow(lease);
  }

  private void delete(int prefix) {
    Lease lease = leases.remove(prefix);
    if (lease != null) {
      appendRow(lease.asDeletion());
    }
  }

  private void appendRow(Lease row) {
    disk.append(leaseFile(), row.toCsvRow());
    appendedMillis.add(uptimeMillis.getAsLong());
    rowListeners.forEach(listener -> listener.accept(row));
  }

  // Working with a partner

  /** Applies an update, whatever the version that this server has. */
  public void apply(HaUpdate update) {
    if (update.isDeletion()) {
      delete(update.lease().prefix());
    } else {
      store(update.lease());
    }
  }

  /** Takes the partner's leases that this server lacks or has in an older version. Deletes none. */
  public void synchronizeFrom(KeaModel partner) {
    for (Lease theirs : partner.leases.values()) {
      Lease own = leases.get(theirs.prefix());
      if (own == null || own.cltt() < theirs.cltt()) {
        store(theirs);
      }
    }
  }

  // Timers

  /** Reclaims the expired leases, and deletes those that were reclaimed long enough ago. */
  public void reclaim() {
    long now = now();
    long holdSeconds = settings.hasAffinity() ? KeaSettings.AFFINITY_SECONDS : 0;
    List<Lease> byExpiry = new ArrayList<>(leases.values());
    byExpiry.sort(Comparator.comparingLong(Lease::expire));
    for (Lease lease : byExpiry) {
      if (lease.state() != State.RECLAIMED && lease.expire() <= now) {
        store(
            new Lease(
                lease.prefix(),
                lease.client(),
                lease.cltt(),
                lease.valid(),
                State.RECLAIMED,
                Lease.NO_PORT));
      } else if (lease.state() == State.RECLAIMED && lease.expire() + holdSeconds <= now) {
        delete(lease.prefix());
      }
    }
  }

  /** Does the work of {@code kea-lfc} twice an hour, in one step. Returns whether it has. */
  public boolean cleanUpIfDue() {
    if (uptimeMillis.getAsLong() < nextCleanupMillis) {
      return false;
    }
    nextCleanupMillis += CLEANUP_INTERVAL.toMillis();
    String rows =
        leases.values().stream()
            .filter(lease -> lease.valid() > 0)
            .map(Lease::toCsvRow)
            .collect(Collectors.joining());
    disk.replace(leaseDirectory.resolve(LEASE_FILES.get(0)), Lease.CSV_HEADER + rows);
    disk.replace(leaseFile(), Lease.CSV_HEADER);
    appendedMillis.clear();
    return true;
  }

  /**
   * Stops the server, and removes the end of its lease file, as a power cut does. The rows of the
   * last 30 s count as evenly spread over that time.
   *
   * @param seconds the time whose rows are lost, at most 30
   * @return the number of lost rows
   */
  public int loseLastRows(int seconds) {
    stop();
    long sinceMillis = uptimeMillis.getAsLong() - WRITEBACK_SECONDS * 1_000L;
    long recent = appendedMillis.stream().filter(millis -> millis >= sinceMillis).count();
    int lost = (int) Math.ceil((double) (recent * seconds) / WRITEBACK_SECONDS);
    appendedMillis.clear();
    if (lost > 0) {
      disk.removeLastLines(leaseFile(), lost);
      loadLeases();
    }
    return lost;
  }

  // What an operator does

  /** Deletes the leases of the configured subnets, as {@code lease6-wipe} does. */
  public void wipe() {
    int end = (settings.links() + 1) * Lease.PREFIXES_PER_LINK;
    List.copyOf(leases.headMap(end).keySet()).forEach(this::delete);
  }

  /** Sets the number of subnets in the file, and reloads a running server. */
  public void configureLinks(int count) {
    settings = settings.withLinks(count);
    writeConfig();
    if (isRunning) {
      loadConfig();
    }
  }

  /** Stops the server, copies its lease files to a new directory, and configures that one. */
  public void moveLeaseFiles() {
    Path oldDirectory = leaseDirectory;
    leaseDirectory = disk.directory("kea-" + ++moves);
    writeConfig();
    copyLeaseFiles(oldDirectory);
  }

  /** Stops the server, and replaces its lease files with copies of another server's. */
  public void copyLeaseFilesFrom(KeaModel other) {
    copyLeaseFiles(other.leaseDirectory);
  }

  /** Stops the server, and replaces its lease files with copies of themselves. */
  public void restoreLeaseFiles() {
    stop();
    appendedMillis.clear();
    LEASE_FILES.stream()
        .map(leaseDirectory::resolve)
        .filter(Files::exists)
        .forEach(file -> disk.replace(file, Disk.read(file)));
  }

  /** Stops the server, and deletes its lease files. */
  public void deleteLeaseFiles() {
    stop();
    LEASE_FILES.forEach(name -> disk.remove(leaseDirectory.resolve(name)));
    appendedMillis.clear();
    leases.clear();
  }

  private void copyLeaseFiles(Path from) {
    deleteLeaseFiles();
    for (String name : LEASE_FILES) {
      if (Files.exists(from.resolve(name))) {
        disk.replace(leaseDirectory.resolve(name), Disk.read(from.resolve(name)));
      }
    }
    loadLeases();
  }

  /**
   * Takes a snapshot of the host's disk. The returned action stops the server and reverts to it.
   */
  public Runnable snapshot() {
    Runnable revertDisk = disk.snapshot();
    KeaSettings savedSettings = settings;
    Path savedDirectory = leaseDirectory;
    return () -> {
      stop();
      revertDisk.run();
      appendedMillis.clear();
      settings = savedSettings;
      leaseDirectory = savedDirectory;
      loadLeases();
    };
  }
}
