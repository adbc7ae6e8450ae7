package bindery.store.row;

/**
 * Identifies a source that holds a lease.
 *
 * @param source the source's id
 * @param generation its sync generation when it last reported the lease
 */
public record HoldingSource(int source, long generation) {}
