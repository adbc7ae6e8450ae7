/** Compiles only if {@code bindery:store} supplies these types. */
record UsesStore(
    bindery.v1.FeedGrpc feed,
    bindery.v1.Exchange exchange,
    bindery.model.Duid duid) {}
