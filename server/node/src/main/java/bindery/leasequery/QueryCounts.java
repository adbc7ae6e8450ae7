package bindery.leasequery;

import bindery.wire.QueryType;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

/** Counts finished queries by query type and outcome. Thread-safe. */
public final class QueryCounts {
  /** The number of type indexes. Known query types use their code; all others use 0. */
  public static final int TYPES = QueryType.Assigned.CODE_MAX + 1;

  private final Map<QueryOutcome, LongAdder[]> counts = new EnumMap<>(QueryOutcome.class);

  QueryCounts() {
    for (QueryOutcome outcome : QueryOutcome.values()) {
      LongAdder[] byType = new LongAdder[TYPES];
      for (int type = 0; type < TYPES; type++) {
        byType[type] = new LongAdder();
      }
      counts.put(outcome, byType);
    }
  }

  void add(int type, QueryOutcome outcome) {
    byType(outcome)[type > 0 && type < TYPES ? type : 0].increment();
  }

  public long count(int type, QueryOutcome outcome) {
    return byType(outcome)[type].sum();
  }

  private LongAdder[] byType(QueryOutcome outcome) {
    LongAdder[] byType = counts.get(outcome);
    if (byType == null) {
      throw new IllegalStateException("no counter for " + outcome);
    }
    return byType;
  }
}
