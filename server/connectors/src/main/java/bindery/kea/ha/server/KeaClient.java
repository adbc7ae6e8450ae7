package bindery.kea.ha.server;

import bindery.kea.config.KeaEndpoint;

/** Reads the status, the leases and the configuration of one Kea server. */
public interface KeaClient extends KeaEndpoint, KeaServer {}
