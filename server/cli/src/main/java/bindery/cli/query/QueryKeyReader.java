package bindery.cli.query;

import bindery.wire.LeaseQuery;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Optional;

/**
 * Reads query keys lazily, one per line, and turns each into a leasequery. Skips empty lines and
 * lines that start with {@code #}. Not thread-safe.
 */
final class QueryKeyReader implements Iterator<LeaseQuery> {
  private static final int LINE_SIZE_MAX = 4_096; // twice the longest key, a remote-ID

  private final BufferedReader lines;
  private final QueryFactory queryFactory;
  private Optional<LeaseQuery> nextQuery = Optional.empty();
  private int lineNumber;
  private int count;

  @FunctionalInterface
  interface QueryFactory {
    /**
     * Builds the query for a key.
     *
     * @throws IllegalArgumentException if the key is invalid
     */
    LeaseQuery create(int transactionId, String key);
  }

  static final class BadKeyException extends RuntimeException {
    BadKeyException(String message) {
      super(message);
    }
  }

  QueryKeyReader(InputStream in, QueryFactory queryFactory) {
    this.lines = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8));
    this.queryFactory = queryFactory;
  }

  /** Reads a single key, and throws {@link IllegalArgumentException} if it is invalid. */
  QueryKeyReader(QueryFactory queryFactory, String key) {
    this(InputStream.nullInputStream(), queryFactory);
    this.nextQuery = Optional.of(queryFactory.create(0, key));
  }

  /** Reads ahead, so it may throw {@link BadKeyException} or {@link UncheckedIOException}. */
  @Override
  public boolean hasNext() {
    while (nextQuery.isEmpty()) {
      Optional<String> read = readLine();
      if (read.isEmpty()) {
        return false;
      }
      String key = read.get().strip();
      if (!key.isEmpty() && !key.startsWith("#")) {
        nextQuery = Optional.of(toQuery(key));
      }
    }
    return true;
  }

  private LeaseQuery toQuery(String key) {
    try {
      return queryFactory.create(count & LeaseQuery.TRANSACTION_ID_MAX, key);
    } catch (IllegalArgumentException e) {
      throw new BadKeyException("line " + lineNumber + " of standard input: " + e.getMessage());
    }
  }

  private Optional<String> readLine() {
    StringBuilder text = new StringBuilder();
    try {
      int read = lines.read();
      if (read < 0) {
        return Optional.empty();
      }
      lineNumber++;
      for (; read >= 0 && read != '\n'; read = lines.read()) {
        if (text.length() == LINE_SIZE_MAX) {
          throw new BadKeyException(
              "line %s of standard input: longer than %s characters (expected a key)"
                  .formatted(lineNumber, LINE_SIZE_MAX));
        }
        text.append((char) read);
      }
      return Optional.of(text.toString());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read standard input: " + e.getMessage(), e);
    }
  }

  @Override
  public LeaseQuery next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    LeaseQuery query = nextQuery.orElseThrow();
    nextQuery = Optional.empty();
    count++;
    return query;
  }
}
