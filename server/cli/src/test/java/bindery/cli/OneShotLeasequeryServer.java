package bindery.cli;

import bindery.TestThreads;
import bindery.wire.Incoming;
import bindery.wire.LeaseQuery;
import bindery.wire.MessageBuilder;
import bindery.wire.QueryDecoder;
import bindery.wire.WireVectors;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Fakes a leasequery server on loopback that answers a single query and then closes the connection.
 */
public final class OneShotLeasequeryServer implements AutoCloseable {
  private static final int REPLY = 15;
  private static final int WAIT_MILLIS = 20_000;

  private final ServerSocket listener;
  private final CompletableFuture<LeaseQuery> receivedQuery;

  private OneShotLeasequeryServer(
      ServerSocket listener, Function<LeaseQuery, List<MessageBuilder>> responder) {
    this.listener = listener;
    receivedQuery = CompletableFuture.supplyAsync(() -> serve(responder), TestThreads.NEW_THREAD);
  }

  public static OneShotLeasequeryServer start(Function<LeaseQuery, List<MessageBuilder>> responder)
      throws IOException {
    return new OneShotLeasequeryServer(
        new ServerSocket(0, 5, InetAddress.getLoopbackAddress()), responder);
  }

  private LeaseQuery serve(Function<LeaseQuery, List<MessageBuilder>> responder) {
    try (Socket socket = listener.accept()) {
      socket.setSoTimeout(WAIT_MILLIS);
      DataInputStream in = new DataInputStream(socket.getInputStream());
      byte[] message = new byte[in.readUnsignedShort()];
      in.readFully(message);
      LeaseQuery query =
          ((Incoming.Query) QueryDecoder.decode(message, WireVectors.SERVER)).query();
      for (MessageBuilder part : responder.apply(query)) {
        socket.getOutputStream().write(part.frame());
      }
      socket.shutdownOutput();
      while (in.read() >= 0) {
        // wait for the requestor to close
      }
      return query;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Builds a REPLY without data or status. */
  public static MessageBuilder reply(LeaseQuery query) {
    return MessageBuilder.message(REPLY, query.transactionId())
        .serverId(WireVectors.SERVER)
        .clientId(query.requestor());
  }

  public String address() {
    return "127.0.0.1:" + listener.getLocalPort();
  }

  /** Waits for the query and returns it. */
  public LeaseQuery receivedQuery() {
    return receivedQuery.orTimeout(WAIT_MILLIS, java.util.concurrent.TimeUnit.MILLISECONDS).join();
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
