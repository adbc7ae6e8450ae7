package bindery.kea.link;

import bindery.v1.Link;
import org.jspecify.annotations.Nullable;

/** Holds a link's current and desired contents while an import is planned. Not thread-safe. */
final class LinkDraft {
  final String name;

  /** The cluster numbers the links as they are created; 0 for a new link. */
  final long id;

  /** Version of the stored link; 0 for a new link. */
  final long version;

  final LinkContents before;
  final LinkContents after;

  /** True if a link of the Kea configuration maps to this link. */
  boolean isClaimed;

  /** True if the link must lose only what moves to another link. */
  boolean isKept;

  /** The link that took over this link's prefixes; null while any prefix remains here. */
  @Nullable LinkDraft successor;

  LinkDraft(Link stored, String source) {
    name = stored.getName();
    id = Integer.toUnsignedLong(stored.getId());
    version = stored.getVersion();
    before = LinkContents.of(stored, source);
    after = before.copy();
  }

  boolean shouldDelete() {
    return successor != null;
  }
}
