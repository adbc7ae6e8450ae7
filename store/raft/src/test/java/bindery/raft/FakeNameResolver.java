package bindery.raft;

import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Arrays;
import java.util.List;
import org.apache.ratis.thirdparty.io.grpc.EquivalentAddressGroup;
import org.apache.ratis.thirdparty.io.grpc.NameResolver;
import org.apache.ratis.thirdparty.io.grpc.NameResolverProvider;
import org.apache.ratis.thirdparty.io.grpc.NameResolverRegistry;
import org.apache.ratis.thirdparty.io.grpc.StatusOr;

/** Resolves a test host name to a changeable list of addresses, for peer connections only. */
public final class FakeNameResolver extends NameResolverProvider implements AutoCloseable {
  private final String scheme;
  private volatile List<EquivalentAddressGroup> addresses;

  /** Registers the name until this is closed. */
  public FakeNameResolver(String name, InetSocketAddress... addresses) {
    scheme = name;
    this.addresses = groups(addresses);
    NameResolverRegistry.getDefaultRegistry().register(this);
  }

  private static List<EquivalentAddressGroup> groups(InetSocketAddress... addresses) {
    return Arrays.stream(addresses).map(EquivalentAddressGroup::new).toList();
  }

  /** Returns the gRPC target to connect to. */
  public String target() {
    return scheme + ":///host";
  }

  public void moveTo(InetSocketAddress... newAddresses) {
    addresses = groups(newAddresses);
  }

  @Override
  protected boolean isAvailable() {
    return true;
  }

  @Override
  protected int priority() {
    return 5;
  }

  @Override
  public String getDefaultScheme() {
    return scheme;
  }

  @Override
  public NameResolver newNameResolver(URI target, NameResolver.Args arguments) {
    return new NameResolver() {
      private Runnable resolve = () -> {};

      @Override
      public String getServiceAuthority() {
        return "host";
      }

      @Override
      public void start(Listener2 listener) {
        resolve =
            () ->
                listener.onResult(
                    ResolutionResult.newBuilder()
                        .setAddressesOrError(StatusOr.fromValue(addresses))
                        .build());
        resolve.run();
      }

      @Override
      public void refresh() {
        resolve.run();
      }

      @Override
      public void shutdown() {}
    };
  }

  @Override
  public void close() {
    NameResolverRegistry.getDefaultRegistry().deregister(this);
  }
}
