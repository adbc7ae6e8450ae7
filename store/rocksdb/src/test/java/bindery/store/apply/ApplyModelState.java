package bindery.store.apply;

import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.RemoteId;
import bindery.store.apply.ApplyModelLinks.Hint;
import bindery.store.row.BindingKey;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Defines the records that make up the state of an {@link ApplyModel}. Times are seconds since
 * 2000.
 */
final class ApplyModelState {
  private ApplyModelState() {}

  record ModelLease(
      BindingKey binding,
      long clt,
      String feeder,
      long sequence,
      long granted,
      long preferredEnd,
      long validEnd,
      Hint hint,
      Map<String, Long> holders) {
    ModelLease movedTo(BindingKey moved) {
      return new ModelLease(
          moved, clt, feeder, sequence, granted, preferredEnd, validEnd, hint, holders);
    }

    boolean hasSameContent(ModelLease other) {
      return binding.equals(other.binding)
          && feeder.equals(other.feeder)
          && clt == other.clt
          && granted == other.granted
          && preferredEnd == other.preferredEnd
          && validEnd == other.validEnd
          && hint.equals(other.hint);
    }

    ModelLease markedBy(String source, long generation) {
      Map<String, Long> more = new TreeMap<>(holders);
      more.put(source, generation);
      return withHolders(more);
    }

    ModelLease withHolders(Map<String, Long> newHolders) {
      return new ModelLease(
          binding,
          clt,
          feeder,
          sequence,
          granted,
          preferredEnd,
          validEnd,
          hint,
          Map.copyOf(newHolders));
    }
  }

  /**
   * Models a tombstone.
   *
   * @param omittedBy the source whose resync omitted the lease; empty for an explicit end
   * @param generation that resync's generation
   */
  record ModelTombstone(
      @Nullable Duid client,
      long clt,
      String feeder,
      long sequence,
      long at,
      String omittedBy,
      long generation) {
    ModelTombstone(@Nullable Duid client, long clt, String feeder, long sequence, long at) {
      this(client, clt, feeder, sequence, at, "", 0);
    }

    boolean isInferredByOtherSync(Origin origin) {
      return !omittedBy.isEmpty()
          && (!omittedBy.equals(origin.source()) || origin.generation() > generation);
    }
  }

  /** Models a binding's attributes. */
  record Attributes(
      long clt,
      long lastChange,
      Bytes relayData,
      Bytes options,
      Set<Duid> relayIds,
      Set<RemoteId> remoteIds) {
    static final Attributes NONE =
        new Attributes(Long.MIN_VALUE, 0, Bytes.EMPTY, Bytes.EMPTY, Set.of(), Set.of());

    Attributes changedAt(long now) {
      return new Attributes(clt, now, relayData, options, relayIds, remoteIds);
    }
  }

  /**
   * Identifies where an item came from.
   *
   * @param source the model's id; a source that is removed and added again gets a new one
   */
  record Origin(String source, long generation, String feeder, long sequence, long now) {}
}
