package bindery.routes.kernel;

import bindery.model.Ipv6Address;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Reads the kernel's forwarding state from the {@code ip} command and from sysctl files.
 *
 * @param settings the directory with the IPv6 settings of each interface
 */
public record IpForwarding(IpCommand ip, Path settings) implements Forwarding {
  public static final IpForwarding OF_THIS_HOST =
      new IpForwarding(IpCommand.DEFAULT, Path.of("/proc/sys/net/ipv6/conf"));

  // ip exits with this code if the kernel returns an error, and with others for its own errors.
  private static final int KERNEL_ERROR = 2;

  // An interface's own "forwarding" does not decide this. Recent kernels have "force_forwarding".
  @Override
  public boolean isEnabled(Optional<String> input) throws IOException {
    if (isSet(settings.resolve("all/forwarding"))) {
      return true;
    }
    try {
      Optional<Path> forced = input.map(name -> settings.resolve(name + "/force_forwarding"));
      return forced.isPresent() && Files.exists(forced.get()) && isSet(forced.get());
    } catch (InvalidPathException e) {
      return false; // The locale cannot encode the interface's name.
    }
  }

  // The kernel answers only the first read of such a file, so that read must be buffered.
  private static boolean isSet(Path file) throws IOException {
    return !Files.readAllLines(file).equals(List.of("0"));
  }

  @Override
  public Lookup lookUp(Ipv6Address destination, Ipv6Address source, Optional<String> input)
      throws IOException {
    List<String> arguments =
        new ArrayList<>(
            List.of("-N", "-j", "-6", "route", "get", "fibmatch", destination.toString()));
    arguments.addAll(List.of("from", source.toString()));
    input.ifPresent(name -> arguments.addAll(List.of("iif", name)));
    Process process = ip.start(arguments.toArray(String[]::new));
    CompletableFuture<IpBatchErrors> errors = IpCommand.readErrors(process);
    byte[] output;
    try (InputStream in = process.getInputStream()) {
      process.getOutputStream().close();
      output = in.readAllBytes();
    }
    String error = IpCommand.awaitExit(process, errors).trailingMessage();
    if (process.exitValue() == KERNEL_ERROR) {
      return new Dropped(error);
    }
    List<KernelRoute> routes = new ArrayList<>();
    if (process.exitValue() == 0) {
      IpRouteParser.read(new ByteArrayInputStream(output), routes::add, reason -> {});
    }
    if (routes.isEmpty()) {
      throw new IOException("ip route get printed no route for " + destination + ": " + error);
    }
    return new Match(routes.get(0).route());
  }

  @Override
  public Set<String> devicesVia(Ipv6Address nextHop) throws IOException {
    Set<String> devices = new HashSet<>();
    ip.list(
        "routes",
        in -> IpRouteParser.read(in, found -> devices.add(found.route().device()), reason -> {}),
        "-N",
        "-j",
        "-6",
        "route",
        "show",
        "table",
        "all",
        "via",
        nextHop.toString());
    return devices;
  }

  @Override
  public boolean hasCarrier(String device) throws IOException {
    List<String> flags = new ArrayList<>();
    ip.list("interface", in -> readFlags(in, flags), "-j", "link", "show", "dev", device);
    return flags.contains("LOWER_UP");
  }

  private static void readFlags(InputStream in, List<String> flags) throws IOException {
    try (JsonParser json = IpCommand.jsonParser(in)) {
      while (json.nextToken() != null) {
        if (json.currentToken() == JsonToken.START_ARRAY && "flags".equals(json.currentName())) {
          while (json.nextToken() == JsonToken.VALUE_STRING) {
            flags.add(json.getText());
          }
        }
      }
    }
  }

  @Override
  public int mtu(String device) throws IOException {
    List<Integer> found = new ArrayList<>();
    ip.list("interface", in -> readMtu(in, found), "-j", "link", "show", "dev", device);
    if (found.isEmpty()) {
      throw new IOException("ip link show printed no MTU for " + device);
    }
    return found.get(0);
  }

  private static void readMtu(InputStream in, List<Integer> found) throws IOException {
    try (JsonParser json = IpCommand.jsonParser(in)) {
      while (json.nextToken() != null) {
        if (json.currentToken() == JsonToken.VALUE_NUMBER_INT && "mtu".equals(json.currentName())) {
          found.add(json.getIntValue());
        }
      }
    }
  }

  @Override
  public boolean isStatic(Neighbor neighbor) throws IOException {
    return new NeighborProbe(ip).isStatic(neighbor);
  }

  @Override
  public boolean answers(Neighbor neighbor) throws IOException, InterruptedException {
    List<SocketException> unsent = new ArrayList<>();
    NeighborProbe.Result result = new NeighborProbe(ip).probe(Set.of(neighbor), unsent::add);
    if (result.isUnverified(neighbor)) {
      throw new IOException(
          "its neighbor entry is old, and cannot be reset without CAP_NET_ADMIN; run this command as root");
    }
    boolean hasAnswered = !result.isSilent(neighbor);
    if (!hasAnswered && !unsent.isEmpty() && hasCarrier(neighbor.port().name())) {
      throw new IOException(
          "cannot send the probe to UDP port %d (%s); a firewall may block it"
              .formatted(NeighborProbe.DISCARD_PORT, unsent.get(0).getMessage()),
          unsent.get(0));
    }
    return hasAnswered;
  }

  @Override
  public List<Neighbor> findAnswering(List<Neighbor> candidates)
      throws IOException, InterruptedException {
    NeighborProbe probe = new NeighborProbe(ip);
    List<Neighbor> batch = candidates.stream().limit(probe.batchSize()).toList();
    NeighborProbe.Result result = probe.probe(Set.copyOf(batch), failure -> {});
    return batch.stream().filter(result::isReachable).toList();
  }
}
