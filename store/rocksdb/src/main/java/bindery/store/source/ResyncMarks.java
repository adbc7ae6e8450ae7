package bindery.store.source;

import bindery.log.v1.SourceOrBuilder;
import bindery.model.LeaseKey;
import bindery.store.model.ItemOrigin;
import bindery.store.model.SourceMode;
import bindery.store.rocks.RowBatch;
import bindery.store.rocks.RowIterator;
import bindery.store.rocks.RowReader;
import bindery.store.row.ColumnFamily;
import bindery.store.row.MarkPage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Reads and writes, for one log entry, the marks that keep a source's live leases from being swept.
 * They are stored apart from the bindings, so a resync rewrites no binding that has not changed.
 *
 * <p>A lease's generation is the later of its mark and the one in its binding. A source has marks
 * only while it has an open resync or a sweep. Any later resync has a higher generation than all of
 * them, so they are deleted together then.
 */
public final class ResyncMarks {
  private final RowReader reader;
  private final Map<MarkPage.Id, MarkPage> pages = new HashMap<>();
  private final Set<MarkPage.Id> changed = new HashSet<>();
  private final Set<Integer> marking = new HashSet<>();
  private final Set<Integer> obsolete = new HashSet<>();

  public ResyncMarks(RowReader reader) {
    this.reader = reader;
  }

  /** Returns true if a pending or future sweep may read the marks that the source has now. */
  public static boolean areNeeded(SourceOrBuilder source, PendingJobs jobs) {
    return SourceMode.isResyncing(source)
        || jobs.find(job -> job.hasSweep() && job.getSweep().getSourceId() == source.getId())
            .isPresent();
  }

  /** Enables {@link #mark} for a source whose marks {@link #areNeeded}. */
  public void start(int source) {
    marking.add(source);
  }

  /** Deletes the marks of a source that no longer needs them. */
  public void stop(int source) {
    marking.remove(source);
    obsolete.add(source);
    pages.keySet().removeIf(id -> id.source() == source);
    changed.removeIf(id -> id.source() == source);
  }

  /** Marks a lease, and returns true if it had no mark of this generation. */
  public boolean mark(ItemOrigin origin, LeaseKey lease) {
    return marking.contains(origin.source()) && mark(origin.source(), origin.generation(), lease);
  }

  /** Marks a lease as if the resync of a pending sweep had reported it. */
  public void markForSweep(int source, long generation, LeaseKey lease) {
    var unused = mark(source, generation, lease);
  }

  private boolean mark(int source, long generation, LeaseKey lease) {
    MarkPage.Id id = MarkPage.Id.of(source, lease);
    MarkPage page = page(id);
    boolean isFirst = page.generation(lease) < generation;
    page.mark(lease, generation);
    changed.add(id);
    return isFirst;
  }

  /** Returns the generation of a lease's mark; 0 if it has none. */
  public long generation(int source, LeaseKey lease) {
    return page(MarkPage.Id.of(source, lease)).generation(lease);
  }

  private MarkPage page(MarkPage.Id id) {
    MarkPage page = pages.get(id);
    if (page == null) {
      byte[] row =
          obsolete.contains(id.source()) ? null : reader.get(ColumnFamily.META, id.toKey());
      page = row == null ? new MarkPage() : MarkPage.decode(row);
      pages.put(id, page);
    }
    return page;
  }

  /** Adds the changes since the last call to the batch. */
  public void writeTo(RowBatch batch) {
    obsolete.forEach(source -> deleteAll(reader, batch, source));
    changed.forEach(id -> batch.put(ColumnFamily.META, id.toKey(), page(id).encode()));
    obsolete.clear();
    changed.clear();
    pages.clear();
  }

  /** Deletes all stored marks of a source. */
  public static void deleteAll(RowReader reader, RowBatch batch, int source) {
    byte[] from = MarkPage.keyPrefix(source);
    byte[] to = MarkPage.keyPrefix(source + 1);
    // Each range deletion slows reads until it is compacted away, so write none needlessly.
    try (RowIterator stored = reader.range(ColumnFamily.META, from, to)) {
      if (stored.next()) {
        batch.deleteRange(ColumnFamily.META, from, to);
      }
    }
  }
}
