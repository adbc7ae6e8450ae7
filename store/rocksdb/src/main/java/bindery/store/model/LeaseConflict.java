package bindery.store.model;

import bindery.model.LeaseKey;

/**
 * Describes a lease that sources keep taking over from each other, each assigning it to a different
 * client while it is still live.
 *
 * @param previousSource id of the source that lost it last
 * @param currentSource id of the source that holds it now
 * @param takeovers how often it was taken over
 */
public record LeaseConflict(
    LeaseKey lease, int previousSource, int currentSource, long takeovers) {}
