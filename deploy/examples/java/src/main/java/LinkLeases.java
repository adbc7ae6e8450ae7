import bindery.client.*;
import bindery.model.*;
import bindery.wire.*;
import java.util.*;

public class LinkLeases {
  public static void main(String[] args) throws QueryFailedException, InterruptedException {
    if (args.length != 2) {
      System.err.println("Usage: LinkLeases HOST:PORT LINK-ADDRESS, such as 127.0.0.1:15481 2001:db8:a1::1");
      System.exit(2);
    }
    List<HostPort> servers = List.of(HostPort.parse(args[0]));
    Duid self = Duid.parse("0003000102005e1000aa");
    LeaseQuery query = LeaseQuery.byLink(1, self, Ipv6Address.parse(args[1]));
    List<String> leases = new ArrayList<>();
    try (Requestor requestor =
        new Requestor(servers, ClientOptions.DEFAULTS, RetryOptions.DEFAULTS, ExchangeObserver.NONE)) {
      requestor.fetch(
          List.of(query).iterator(),
          (asked, baseTime, data) ->
              data.leases().forEach(lease -> leases.add(data.client() + " " + lease.key())));
    }
    leases.forEach(System.out::println); // only reached if the answer is complete
  }
}
