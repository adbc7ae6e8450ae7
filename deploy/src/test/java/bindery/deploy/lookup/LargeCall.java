package bindery.deploy.lookup;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.v1.AdminGrpc;
import bindery.v1.ExportLeasesRequest;
import bindery.v1.FeedGrpc;
import bindery.v1.FindLeasesRequest;
import bindery.v1.LeaseHistoryRequest;
import bindery.v1.ListLinksRequest;
import bindery.v1.ListRelaysRequest;
import bindery.v1.LookupGrpc;
import bindery.v1.SaveSnapshotRequest;
import bindery.v1.WatchGrpc;
import bindery.v1.WatchRequest;
import bindery.v1.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;

/** Makes one of the calls whose reply grows with the store, at its largest size. */
interface LargeCall {
  String RELAY_LIST = "?limit=10000&relay=" + LookupLoad.relayId(1);
  String POOL = "3fff::/32";

  /** Lists every such call of a node. Add a new one here. */
  static List<LargeCall> all() {
    var find = FindLeasesRequest.newBuilder().setRelay(LookupLoad.relayId(1)).setLimit(10_000);
    var history = LeaseHistoryRequest.newBuilder().setAddress(POOL).build();
    return List.of(
        new Http("/api/v1/leases" + RELAY_LIST),
        new Http("/api/v1/leases?limit=10000&match=customer"),
        new Http("/api/v1/history?q=" + POOL),
        new Http("/api/v1/history?limit=10000&interface_id=ae0.demux0"),
        new Http("/lookup/leases" + RELAY_LIST),
        new Http("/lookup/leases-spreadsheet" + RELAY_LIST),
        new Http("/lookup/history?address=" + POOL),
        new Http("/lookup/history-spreadsheet?address=" + POOL),
        new Http("/lookup/relays?allow_cached=true"),
        new Http("/status.json"),
        new Http("/metrics"),
        new Grpc<>(LookupGrpc.getFindLeasesMethod(), find.build()),
        new Grpc<>(LookupGrpc.getGetLeaseHistoryMethod(), history),
        new Grpc<>(LookupGrpc.getStreamLeaseHistoryMethod(), history),
        new Grpc<>(LookupGrpc.getListRelaysMethod(), ListRelaysRequest.getDefaultInstance()),
        new Grpc<>(LookupGrpc.getExportLeasesMethod(), ExportLeasesRequest.getDefaultInstance()),
        new Grpc<>(WatchGrpc.getWatchMethod(), WatchRequest.newBuilder().setHeld(true).build()),
        new Grpc<>(FeedGrpc.getListLinksMethod(), ListLinksRequest.getDefaultInstance()),
        new Grpc<>(AdminGrpc.getSaveSnapshotMethod(), SaveSnapshotRequest.getDefaultInstance()));
  }

  /** Holds a node's HTTP address, and a channel to its API. */
  record Target(InetSocketAddress http, Channel api) {}

  String name();

  /** Reads the whole reply; returns false if the node is busy. An interrupt aborts it. */
  boolean read(Target node) throws IOException;

  /** Sends the request, and reads nothing until the result is closed. */
  AutoCloseable stall(Target node) throws IOException;

  /** Requests a page. */
  record Http(String name) implements LargeCall {
    private static final int BUFFER_BYTES = 64 << 10;

    @Override
    public SocketChannel stall(Target node) throws IOException {
      SocketChannel socket = SocketChannel.open();
      socket.setOption(StandardSocketOptions.SO_RCVBUF, BUFFER_BYTES).connect(node.http());
      socket.write(
          StandardCharsets.US_ASCII.encode("GET " + name + " HTTP/1.1\r\nHost: localhost\r\n\r\n"));
      return socket;
    }

    @Override
    public boolean read(Target node) throws IOException {
      try (InputStream in = Channels.newInputStream(stall(node))) {
        String start = next(in);
        String end = start;
        for (String part = next(in); !part.isEmpty(); part = next(in)) {
          end = part.length() == BUFFER_BYTES ? part : end + part;
        }
        if (start.startsWith("HTTP/1.1 503") || end.contains("{\"error\":")) {
          assertThat(end).as(name).containsAnyOf("too many", "was busy");
          return false;
        }
        assertThat(start).as(name).startsWith("HTTP/1.1 200");
        assertThat(start.contains("content-length") || end.endsWith("\r\n0\r\n\r\n"))
            .as(name + " is complete")
            .isTrue();
        return true;
      }
    }

    private static String next(InputStream in) throws IOException {
      return new String(in.readNBytes(BUFFER_BYTES), StandardCharsets.ISO_8859_1);
    }
  }

  /** Calls a gRPC method. It reads a watch only until it has the current leases. */
  record Grpc<Q, R>(MethodDescriptor<Q, R> method, Q request) implements LargeCall {
    @Override
    public String name() {
      return method.getFullMethodName();
    }

    @Override
    public AutoCloseable stall(Target node) {
      ClientCall<Q, R> call = node.api().newCall(method, CallOptions.DEFAULT);
      call.start(new ClientCall.Listener<>() {}, new Metadata());
      call.sendMessage(request);
      call.halfClose();
      return () -> call.cancel("the test has ended", null);
    }

    @Override
    public boolean read(Target node) {
      ClientCall<Q, R> call = node.api().newCall(method, CallOptions.DEFAULT);
      try {
        Iterator<R> responses = ClientCalls.blockingServerStreamingCall(call, request);
        while (responses.hasNext()) {
          if (responses.next() instanceof WatchResponse watch && watch.getHeldTold()) {
            break;
          }
        }
        return true;
      } catch (StatusRuntimeException e) {
        if (e.getStatus().getCode() == Status.Code.RESOURCE_EXHAUSTED
            || String.valueOf(e.getMessage()).contains("too many large responses")) {
          return false;
        }
        throw e;
      } finally {
        call.cancel("the test has read enough", null);
      }
    }
  }
}
