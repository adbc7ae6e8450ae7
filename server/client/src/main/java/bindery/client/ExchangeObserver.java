package bindery.client;

import java.net.InetSocketAddress;

/**
 * Observes the bytes that leasequery connections send and receive, for example to write a capture.
 *
 * <p>The thread that uses the connection calls it synchronously; {@link #closed} runs on the
 * closing thread. An exception from the observer aborts the queries.
 */
public interface ExchangeObserver {
  /** An observer that ignores everything. */
  ExchangeObserver NONE =
      new ExchangeObserver() {
        @Override
        public void opened(InetSocketAddress local, InetSocketAddress remote) {}

        @Override
        public void sent(byte[] octets) {}

        @Override
        public void received(byte[] octets, int offset, int length) {}

        @Override
        public void closed() {}
      };

  /** Reports a new connection. All calls up to {@link #closed} belong to it. */
  void opened(InetSocketAddress local, InetSocketAddress remote);

  /**
   * Reports a query that was sent.
   *
   * @param octets the whole frame, starting with its message-size; not retained
   */
  void sent(byte[] octets);

  /**
   * Reports a received message. The last one before the connection closes may be partial.
   *
   * @param octets valid only during the call
   * @param offset the position of the message-size field
   * @param length the number of bytes, including the message-size; at most 65,537
   */
  void received(byte[] octets, int offset, int length);

  /** Reports that the connection was closed. */
  void closed();
}
