package bindery.store.tool;

import bindery.model.DhcpTime;
import bindery.store.model.ClusterTime;
import bindery.store.rocks.MetaRowCodec;
import bindery.store.rocks.RocksDbHandle;
import bindery.store.rocks.StoreChecksums;
import bindery.store.rocks.StoreOptions;
import bindery.store.row.MetaKey;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * Verifies the store from which a new cluster starts, and repairs its indexes and history, so that
 * a fault in them does not cost the leases.
 *
 * <p>After any fault it rebuilds every index and verifies again. What then remains is a fault in
 * the bindings, links or sources. The repair is neither atomic nor replicated: use it only on a
 * copy, and never on the store of a member.
 */
public final class StoreSalvage {
  private static final int FAULTS_SHOWN = 3;

  private StoreSalvage() {}

  /**
   * Holds the result of a salvage.
   *
   * @param report the verification after the repair; the store is usable only if it has no errors
   * @param warnings what was changed, one sentence each for the operator; empty for an intact store
   */
  public record Result(StoreVerifier.Report report, List<String> warnings) {
    public Result {
      warnings = List.copyOf(warnings);
    }
  }

  /**
   * Verifies a closed store, and repairs it if necessary. Needs constant memory.
   *
   * @throws bindery.store.model.StoreException if a file is damaged, or the store cannot be opened
   */
  public static Result run(Path store, StoreOptions options) {
    StoreVerifier.Report before = StoreVerifier.verifyClosed(store, options);
    List<String> faults = before.errors();
    if (faults.isEmpty()) {
      return new Result(before, List.of());
    }
    StoreChecksums.verifyClosed(store);
    OptionalLong lostUntil = ClosedStore.edit(store, options, StoreSalvage::rebuild);
    List<String> warnings = new ArrayList<>();
    warnings.add(
        "rebuilt the indexes, because the store was inconsistent (%s%s); every binding was kept. Keep the original, and report a bug"
            .formatted(
                String.join("; ", faults.stream().limit(FAULTS_SHOWN).toList()),
                faults.size() > FAULTS_SHOWN ? "; and more" : ""));
    lostUntil.ifPresent(
        time ->
            warnings.add(
                "history records are unreadable or missing, so the lease history is marked as unknown until "
                    + Instant.ofEpochSecond(DhcpTime.toUnixSeconds(time))));
    return new Result(StoreVerifier.verifyClosed(store, options), warnings);
  }

  private static OptionalLong rebuild(RocksDbHandle database) {
    long now =
        new ClusterTime(MetaRowCodec.readNumber(database.reader(), MetaKey.CLUSTER_TIME)).second();
    new IndexRebuilder(database, now).rebuild();
    return new HistoryRebuilder(database, now).rebuild();
  }
}
