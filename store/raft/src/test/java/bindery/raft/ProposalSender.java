package bindery.raft;

import bindery.peer.v1.ProposeReply;
import bindery.peer.v1.ProposeRequest;
import bindery.raft.peer.PeerClient;
import com.google.protobuf.ByteString;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCallStreamObserver;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientResponseObserver;
import org.jspecify.annotations.Nullable;

/** Forwards barriers to a member on one stream, one at a time and without retries. */
public final class ProposalSender implements ClientResponseObserver<ProposeRequest, ProposeReply> {
  private final ByteString clientId = newClientId();
  private final BlockingQueue<String> results = new LinkedBlockingQueue<>();
  private @Nullable ClientCallStreamObserver<ProposeRequest> requests;
  private long calls;

  public ProposalSender(PeerClient client) {
    client.propose(this);
  }

  /** Returns an ID for a forwarded proposal. Ratis reserves the ID that consists of zeros. */
  public static ByteString newClientId() {
    return ByteString.copyFrom(ClientId.randomId().toByteString().toByteArray());
  }

  /** Returns the name of the outcome, or the error that has closed the stream. */
  public String propose() throws InterruptedException {
    Objects.requireNonNull(requests)
        .onNext(
            ProposeRequest.newBuilder()
                .setClient(clientId)
                .setCall(++calls)
                .setCommand(TestCluster.barrier().toByteString())
                .build());
    return String.valueOf(results.poll(TestCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS));
  }

  @Override
  public void beforeStart(ClientCallStreamObserver<ProposeRequest> stream) {
    requests = stream;
  }

  @Override
  public void onNext(ProposeReply reply) {
    results.add(reply.getOutcome().name());
  }

  @Override
  public void onError(Throwable error) {
    results.add(String.valueOf(error.getMessage()));
  }

  @Override
  public void onCompleted() {
    results.add("completed");
  }
}
