package bindery.store.model;

/**
 * Identifies where a feed item came from: its source, sync generation, feeder and sequence number.
 */
public record ItemOrigin(
    int source, long generation, int feeder, long sequence, FeederState state) {}
