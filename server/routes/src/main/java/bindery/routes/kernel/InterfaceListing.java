package bindery.routes.kernel;

import java.util.List;
import java.util.Set;

/**
 * Holds the result of one listing of this host's interfaces.
 *
 * @param withoutCarrier the names of those that are up, but have no carrier. This is no part of a
 *     {@link HostInterface}, because a changed interface restarts the probes of its clients.
 */
public record InterfaceListing(List<HostInterface> devices, Set<String> withoutCarrier) {}
