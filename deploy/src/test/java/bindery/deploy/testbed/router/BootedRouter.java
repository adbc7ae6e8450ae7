package bindery.deploy.testbed.router;

import static java.util.stream.Collectors.toMap;

import bindery.deploy.judge.AnswerJudge;
import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.process.RestartableProcess;
import bindery.deploy.testbed.process.SystemCommands;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Runs {@code bindery routes}, starting with an empty kernel routing table. Several routers can run
 * at once: they share the ports, but each has its own table.
 */
public final class BootedRouter implements AutoCloseable {
  /** The numbers of the customer-facing interfaces. */
  public static final List<Integer> PORTS = List.of(1, 2);

  public static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  private final int table;
  private final RestartableProcess process;

  /** Starts a router. No earlier one may have used its table. */
  public BootedRouter(
      PackagedProgram program,
      Path directory,
      String label,
      List<InetSocketAddress> servers,
      int table) {
    this.table = table;
    List<String> command =
        program.commandLine(
            "routes", "--table=" + table, "--every=" + POLL_INTERVAL.toSeconds() + "s");
    for (InetSocketAddress server : servers) {
      String host = server.getAddress().getHostAddress();
      command.add(
          "--server=" + (host.contains(":") ? "[" + host + "]" : host) + ":" + server.getPort());
    }
    PORTS.forEach(port -> command.addAll(List.of("--link", linkAddress(port))));
    String name = "router-" + table + "-" + label;
    process = new RestartableProcess(name, command, Map.of(), directory.resolve(name + ".log"));
    process.start();
  }

  /** Creates the ports in this process's network namespace. */
  public static void createPorts() {
    for (int port : PORTS) {
      SystemCommands.run("ip link add port%d up type veth peer name wire%d".formatted(port, port));
      SystemCommands.run("ip link set wire%d up".formatted(port));
      SystemCommands.run(
          "ip address add %s/64 dev port%d nodad".formatted(linkAddress(port), port));
    }
  }

  public static String linkAddress(int port) {
    return "2001:db8:" + port + "::1";
  }

  /** Returns true once the router has applied a successful answer. */
  public boolean hasAnswer() {
    process.requireAlive();
    return process.log().contains("event=routes_complete");
  }

  /**
   * Returns the next hop and interface of each prefix in the kernel. Prefixes have the format of
   * {@link ParsedClientData}.
   */
  public Map<String, String> routes() {
    process.requireAlive();
    // Listing one table fails until it has had a route. The kernel can repeat a route if the
    // table changes during the listing.
    return Pattern.compile("(?m)^(\\S+) (via \\S+ dev \\S+) table " + table + " ")
        .matcher(SystemCommands.output(List.of("ip", "-6", "route", "show", "table", "all")))
        .results()
        .collect(
            toMap(
                route -> AnswerJudge.key(route.group(1)),
                route -> route.group(2),
                (earlier, later) -> later));
  }

  @Override
  public void close() {
    process.close();
  }
}
