/** Compiles only if {@code bindery:proto} supplies these types. */
record UsesProto(
    bindery.v1.FeedGrpc feed,
    bindery.v1.Exchange exchange) {}
