package bindery.kea.ha;

import bindery.feeder.FeederPages;
import bindery.kea.ha.listener.HaCommandHandler;
import bindery.kea.ha.listener.HaListener;
import bindery.kea.ha.server.KeaClient;
import bindery.kea.ha.state.HaContext;
import java.io.IOException;
import java.net.URI;

/** Connects the HA feeder to Kea, in both directions. The simulator does so without sockets. */
public interface HaTransport {
  /** Returns the client for a server's HA listener, without connecting. */
  KeaClient clientFor(URI server);

  /**
   * Starts passing Kea's commands to the handler. The caller closes the listener.
   *
   * @throws IOException if the address cannot be bound
   */
  HaListener listen(HaCommandHandler commands, FeederPages pages, HaContext context)
      throws IOException;
}
