package bindery.grpc;

import io.grpc.BindableService;

/** Represents a gRPC service with long-lived streams that the server must close at shutdown. */
public interface StreamingService extends BindableService, AutoCloseable {
  int streamsMax();

  /** Closes all streams and rejects new ones. Thread-safe. */
  @Override
  void close();
}
