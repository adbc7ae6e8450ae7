package bindery.argument;

import bindery.base.NodeApi;
import bindery.client.LeasequeryClient;
import bindery.model.HostPort;
import picocli.CommandLine.ITypeConverter;

/** Converts {@code HOST[:PORT]} for picocli, with the API or leasequery port as default. */
public final class ServerAddressConverters {
  private ServerAddressConverters() {}

  public static final class ApiAddress implements ITypeConverter<HostPort> {
    @Override
    public HostPort convert(String text) {
      return ArgumentConversion.convert(text, value -> HostPort.parse(value, NodeApi.PORT));
    }
  }

  public static final class LeasequeryAddress implements ITypeConverter<HostPort> {
    @Override
    public HostPort convert(String text) {
      return ArgumentConversion.convert(
          text, value -> HostPort.parse(value, LeasequeryClient.PORT));
    }
  }
}
