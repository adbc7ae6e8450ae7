package bindery.leasequery;

import bindery.query.ActiveAnswerService;

/** Holds the active leasequery options and the answer service that all connections share. */
record ActiveQueryContext(ActiveQueryOptions options, ActiveAnswerService answers) {}
