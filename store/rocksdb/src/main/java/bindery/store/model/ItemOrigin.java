package bindery.store.model;

/** Identifies where a feed item came from. The generation is the source's sync generation. */
public record ItemOrigin(
    int source, long generation, int feeder, long sequence, FeederState state) {}
