package bindery.query;

/** Holds the outcome of an attempt to answer a query from memory ({@link CachedAnswers}). */
public sealed interface CacheResult<T> {
  /** The query is answered. */
  record Hit<T>(T value) implements CacheResult<T> {}

  /** The query is not answered, and the caller must pass it to a scan thread. */
  record Miss<T>() implements CacheResult<T> {}
}
