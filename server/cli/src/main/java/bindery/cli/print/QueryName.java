package bindery.cli.print;

import bindery.wire.LeaseQuery;

/** Formats a query's type and key as on the command line, such as {@code relay 0003...}. */
final class QueryName {
  private QueryName() {}

  static String of(LeaseQuery query) {
    return query.words();
  }
}
