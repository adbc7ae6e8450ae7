/** Compiles only if {@code bindery:server} supplies these types. */
record UsesServer(
    bindery.v1.FeedGrpc feed,
    bindery.v1.Exchange exchange,
    bindery.model.Duid duid,
    bindery.wire.LeaseQuery query,
    bindery.client.Requestor requestor,
    bindery.client.merge.MergedBindings merged) {}
