package bindery.kea.link;

import bindery.kea.config.KeaLink;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the links of Kea's configuration that were deleted from the cluster. A link counts as
 * deleted if none of its subnet ids belongs to any link, so an operator may rename, merge or edit
 * it.
 *
 * <p>Only {@link #onLinksChanged} is thread-safe.
 */
final class DeletedLinkFinder {
  // Sorted; null if the links have not changed since the last search.
  private final AtomicReference<long @Nullable []> storedIds = new AtomicReference<>();
  // One id for each link. The parsed links of a large configuration would take too much memory.
  private long[] importedIds = {};

  void onImported(List<KeaLink> links) {
    importedIds =
        links.stream()
            .flatMap(link -> link.subnetIds().stream().limit(1))
            .mapToLong(Long::longValue)
            .toArray();
  }

  /** Takes the source's subnet ids that belong to a link. */
  void onLinksChanged(List<Long> subnetIds) {
    storedIds.set(subnetIds.stream().mapToLong(Long::longValue).sorted().toArray());
  }

  /** Returns the deleted links once. Reads the configured links only if one may be missing. */
  List<KeaLink> takeDeleted(Supplier<List<KeaLink>> configured) {
    long[] stored = storedIds.getAndSet(null);
    if (stored == null || Arrays.stream(importedIds).allMatch(id -> contains(stored, id))) {
      return List.of();
    }
    return configured.get().stream()
        .filter(
            link ->
                !link.subnetIds().isEmpty()
                    && link.subnetIds().stream().noneMatch(id -> contains(stored, id)))
        .toList();
  }

  private static boolean contains(long[] sorted, long id) {
    return Arrays.binarySearch(sorted, id) >= 0;
  }
}
