package bindery.kea.ha.listener;

import java.net.InetSocketAddress;

/** Receives Kea's HA commands until it is closed. */
public interface HaListener extends AutoCloseable {
  /** Returns the bound address, with the actual port if 0 was configured. */
  InetSocketAddress address();

  /** Returns whether a request would get a response. May block for a few seconds. */
  boolean isResponding();

  /** Refuses new connections. Running requests still get their responses. */
  void stopListening();

  @Override
  void close();
}
