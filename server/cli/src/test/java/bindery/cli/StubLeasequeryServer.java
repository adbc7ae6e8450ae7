package bindery.cli;

import bindery.model.Bytes;
import bindery.wire.Incoming;
import bindery.wire.LeaseQuery;
import bindery.wire.MessageBuilder;
import bindery.wire.QueryDecoder;
import bindery.wire.WireVectors;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/**
 * Fakes a leasequery server on loopback that answers any number of connections and queries, and
 * records them.
 */
public final class StubLeasequeryServer implements AutoCloseable {
  private static final int WAIT_MILLIS = 20_000;

  private final ServerSocket listener;
  private final Function<LeaseQuery, List<MessageBuilder>> responder;
  private final int answersPerConnection;
  private final List<LeaseQuery> receivedQueries = new CopyOnWriteArrayList<>();
  private final List<Bytes> messages = new CopyOnWriteArrayList<>();
  private final AtomicInteger connections = new AtomicInteger();

  private StubLeasequeryServer(
      ServerSocket listener,
      int answersPerConnection,
      Function<LeaseQuery, List<MessageBuilder>> responder) {
    this.listener = listener;
    this.answersPerConnection = answersPerConnection;
    this.responder = responder;
  }

  public static StubLeasequeryServer start(Function<LeaseQuery, List<MessageBuilder>> responder)
      throws IOException {
    return start(Integer.MAX_VALUE, responder);
  }

  /** Starts a server that closes each connection after the given number of answers. */
  public static StubLeasequeryServer start(
      int answersPerConnection, Function<LeaseQuery, List<MessageBuilder>> responder)
      throws IOException {
    StubLeasequeryServer server =
        new StubLeasequeryServer(
            new ServerSocket(0, 50, InetAddress.getLoopbackAddress()),
            answersPerConnection,
            responder);
    Thread acceptor = new Thread(server::accept, "lasting-server");
    acceptor.setDaemon(true);
    acceptor.start();
    return server;
  }

  private void accept() {
    while (!listener.isClosed()) {
      try {
        Socket socket = listener.accept();
        connections.incrementAndGet();
        Thread thread = new Thread(() -> serve(socket), "lasting-server-connection");
        thread.setDaemon(true);
        thread.start();
      } catch (IOException e) {
        return; // closed
      }
    }
  }

  private void serve(Socket accepted) {
    try (Socket socket = accepted) {
      socket.setSoTimeout(WAIT_MILLIS);
      DataInputStream in = new DataInputStream(socket.getInputStream());
      for (int i = 0; i < answersPerConnection; i++) {
        byte[] message = new byte[in.readUnsignedShort()];
        in.readFully(message);
        messages.add(Bytes.of(message));
        for (MessageBuilder part : respond(QueryDecoder.decode(message, WireVectors.SERVER))) {
          socket.getOutputStream().write(part.frame());
        }
      }
      socket.shutdownOutput();
      while (in.read() >= 0) {
        // wait for the requestor to close, so that a reset cannot discard an answer
      }
    } catch (EOFException e) {
      // the requestor is done
    } catch (IOException e) {
      // the requestor disconnected; the test checks the result
    }
  }

  /** Gives an empty answer to queries that a node would refuse, such as those with a VPN. */
  private List<MessageBuilder> respond(Incoming incoming) {
    if (incoming instanceof Incoming.Query decoded) {
      receivedQueries.add(decoded.query());
      return responder.apply(decoded.query());
    }
    Incoming.Refused refused = (Incoming.Refused) incoming;
    return List.of(
        MessageBuilder.message(15, refused.transactionId())
            .serverId(WireVectors.SERVER)
            .clientId(refused.requestor()));
  }

  /** Returns the raw messages received so far. */
  public List<Bytes> messages() {
    return messages;
  }

  public String address() {
    return "127.0.0.1:" + listener.getLocalPort();
  }

  /** Returns the queries received so far, in order. */
  public List<LeaseQuery> receivedQueries() {
    return List.copyOf(receivedQueries);
  }

  public int connectionCount() {
    return connections.get();
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
