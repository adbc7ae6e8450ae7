package bindery.leasequery.active;

import bindery.query.active.ActiveAnswerService;

/** Holds the active leasequery options and the answer service that all connections share. */
public record ActiveQueryContext(ActiveQueryOptions options, ActiveAnswerService answers) {}
