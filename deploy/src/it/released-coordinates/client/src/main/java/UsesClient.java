/** Compiles only if {@code bindery:bindery-client} supplies these types. */
record UsesClient(
    bindery.model.Duid duid, bindery.wire.LeaseQuery query, bindery.client.Requestor requestor) {}
