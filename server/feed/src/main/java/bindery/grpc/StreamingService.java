package bindery.grpc;

import com.google.protobuf.ByteString;
import io.grpc.BindableService;

/** Represents a gRPC service with long-lived streams that the server must close at shutdown. */
public interface StreamingService extends BindableService, AutoCloseable {
  int streamsMax();

  /** Returns the DUID of the node's cluster; empty if it has none yet. Thread-safe. */
  ByteString clusterDuid();

  /** Closes all streams and rejects new ones. Thread-safe. */
  @Override
  void close();
}
