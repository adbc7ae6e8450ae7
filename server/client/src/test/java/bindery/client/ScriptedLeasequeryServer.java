package bindery.client;

import static bindery.wire.MessageBuilder.message;

import bindery.TestThreads;
import bindery.model.Duid;
import bindery.model.HostPort;
import bindery.wire.Incoming;
import bindery.wire.LeaseQuery;
import bindery.wire.MessageBuilder;
import bindery.wire.QueryDecoder;
import bindery.wire.WireVectors;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Simulates a leasequery server on loopback by running one script for each successive connection.
 */
final class ScriptedLeasequeryServer implements AutoCloseable {
  static final Duid CLIENT = Duid.parse("000300010200000000ff");

  private static final int WAIT_SECONDS = 20;

  /** The server's behaviour on one connection. */
  @FunctionalInterface
  interface Script {
    void serve(Session session) throws IOException;
  }

  private final ServerSocket listener;
  private final CompletableFuture<Void> served;

  private ScriptedLeasequeryServer(ServerSocket listener, List<Script> scripts) {
    this.listener = listener;
    this.served =
        CompletableFuture.runAsync(
            () -> {
              try {
                for (Script script : scripts) {
                  try (Socket socket = listener.accept()) {
                    socket.setSoTimeout(WAIT_SECONDS * 1_000);
                    script.serve(new Session(socket));
                  }
                }
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            },
            TestThreads.NEW_THREAD);
  }

  static ScriptedLeasequeryServer on(String address, Script script) throws IOException {
    return new ScriptedLeasequeryServer(
        new ServerSocket(0, 10, InetAddress.getByName(address)), List.of(script));
  }

  static ScriptedLeasequeryServer start(Script... scripts) throws IOException {
    return new ScriptedLeasequeryServer(
        new ServerSocket(0, 10, InetAddress.getLoopbackAddress()), List.of(scripts));
  }

  HostPort address() {
    return new HostPort(listener.getInetAddress().getHostAddress(), listener.getLocalPort());
  }

  List<HostPort> addresses() {
    return List.of(address());
  }

  /** Waits for the scripts to finish, and rethrows their failure. */
  void await() throws InterruptedException, ExecutionException, TimeoutException {
    served.get(WAIT_SECONDS, TimeUnit.SECONDS);
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }

  /** The server's side of one connection. */
  static final class Session {
    private final Socket socket;
    private final DataInputStream in;
    private final OutputStream out;

    Session(Socket socket) throws IOException {
      this.socket = socket;
      this.in = new DataInputStream(socket.getInputStream());
      this.out = socket.getOutputStream();
    }

    LeaseQuery readQuery() throws IOException {
      byte[] message = new byte[in.readUnsignedShort()];
      in.readFully(message);
      return ((Incoming.Query) QueryDecoder.decode(message, WireVectors.SERVER)).query();
    }

    /** Returns whether the requestor shut down its output without sending more. */
    boolean isAtEof() throws IOException {
      return in.read() < 0;
    }

    /** Returns whether nothing arrives within 200 ms. */
    boolean isSilent() throws IOException {
      socket.setSoTimeout(200);
      try {
        in.readByte();
        return false;
      } catch (SocketTimeoutException e) {
        return true;
      } finally {
        socket.setSoTimeout(WAIT_SECONDS * 1_000);
      }
    }

    /** Waits until the requestor disconnects. */
    void awaitDisconnect() throws IOException {
      try {
        while (!isAtEof()) {
          // discard the remaining input
        }
      } catch (EOFException | SocketException e) {
        // a reset counts as a disconnect
      }
    }

    void send(MessageBuilder... messages) throws IOException {
      for (MessageBuilder message : messages) {
        out.write(message.frame());
      }
    }

    void sendRaw(byte[] bytes) throws IOException {
      out.write(bytes);
    }

    void sendByteByByte(byte[] bytes) throws IOException {
      socket.setTcpNoDelay(true);
      for (byte b : bytes) {
        out.write(b);
      }
    }
  }

  /** Returns a REPLY without data or status. */
  static MessageBuilder reply(LeaseQuery query) {
    return message(15, query.transactionId())
        .serverId(WireVectors.SERVER)
        .clientId(query.requestor());
  }

  /** Returns a REPLY with one address. */
  static MessageBuilder reply(LeaseQuery query, String address) {
    return reply(query).clientData(CLIENT, 7, address);
  }

  static MessageBuilder data(LeaseQuery query, String address) {
    return message(17, query.transactionId()).clientData(CLIENT, 7, address);
  }

  static MessageBuilder done(LeaseQuery query) {
    return message(16, query.transactionId());
  }
}
