package bindery.raft.ratis;

import static bindery.raft.ratis.RatisInternals.BLOCKING_STUB;
import static bindery.raft.ratis.RatisInternals.CLIENT_FACTORY;
import static bindery.raft.ratis.RatisInternals.HEARTBEAT_STUB;
import static bindery.raft.ratis.RatisInternals.MAIN_STUB;

import bindery.raft.peer.DirectoryGate;
import bindery.raft.peer.PeerSecurity;
import java.io.IOException;
import java.util.List;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.stub.AbstractStub;
import org.apache.ratis.util.PeerProxyMap;
import org.apache.ratis.util.function.CheckedFunction;

/** Adds interceptors to Ratis 3.3.0's calls to other members, for which Ratis has no API. */
final class RatisCallInterceptors {
  private RatisCallInterceptors() {}

  /** Must be called before the server starts, when it has no client yet. */
  @SuppressWarnings("unchecked") // the declared type of the field
  static void install(
      RaftServer server, PeerSecurity security, DirectoryGate gate, VoteSync votes) {
    PeerProxyMap<?> clients = ((GrpcServicesImpl) server.getServerRpc()).getProxies();
    var factory = (CheckedFunction<RaftPeer, Object, IOException>) CLIENT_FACTORY.read(clients);
    CheckedFunction<RaftPeer, Object, IOException> intercepting =
        member -> {
          Object client = factory.apply(member);
          security
              .revocationChecks(RatisTransport.channelsOf(client)::dropConnections)
              .forEach(check -> intercept(client, check));
          intercept(client, gate.forCallsTo(member.getId().toString()));
          intercept(client, votes);
          return client;
        };
    CLIENT_FACTORY.write(clients, intercepting);
  }

  private static void intercept(Object client, ClientInterceptor interceptor) {
    for (RatisInternals stub : List.of(BLOCKING_STUB, MAIN_STUB, HEARTBEAT_STUB)) {
      stub.write(client, ((AbstractStub<?>) stub.read(client)).withInterceptors(interceptor));
    }
  }
}
