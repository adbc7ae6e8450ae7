package bindery.feeder;

import java.time.Instant;

/**
 * Holds the time in which a DHCPv6 server is known to have run without interruption. If a partner
 * takes over from that server, its lease file is complete only for this time.
 *
 * @param until before {@code since} if nothing is known yet about the current run
 */
public record ServerUptime(Instant since, Instant until) {}
