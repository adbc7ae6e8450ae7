package bindery.deploy.query;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.judge.KeaOracle;
import bindery.deploy.judge.KeaOracle.Binding;
import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.Cluster;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests {@code bindery query} against nodes loaded with the sample data. It covers terminal output,
 * Linux routes, pcap output, multiple keys and multiple servers.
 */
abstract class SampleQueryCommandChecks {
  private static final String EAST = "0003000102005e100001";
  private static final String WEST = "000200007ed977657374";
  private static final int TIMEOUT_SECONDS = 120;

  private final Path directory;

  private final PackagedProgram program;
  private final Cluster cluster;
  private final KeaOracle oracle;

  SampleQueryCommandChecks(SampleCluster sample, Path directory) {
    this.directory = directory;
    program = sample.program();
    cluster = sample.nodes();
    oracle = sample.oracle();
  }

  private record ShellResult(int exitCode, String out) {}

  /** Runs a bash command and captures standard output and standard error together. */
  private ShellResult shell(String command) throws Exception {
    Path out = Files.createTempFile(directory, "shell", ".out");
    Process process =
        new ProcessBuilder("bash", "-c", command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectInput(Path.of("/dev/null").toFile())
            .redirectOutput(out.toFile())
            .start();
    if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
      process.destroyForcibly();
      throw new AssertionError("timed out: " + command + "\n" + Files.readString(out));
    }
    return new ShellResult(process.exitValue(), Files.readString(out, StandardCharsets.UTF_8));
  }

  /** Runs a command on a pseudo-terminal of the given width. */
  private ShellResult onTerminal(int columns, String command) throws Exception {
    return shell(
        "set -o pipefail; script -qefc 'stty rows 24 cols "
            + columns
            + "; "
            + command
            + "' /dev/null | tr -d '\\r'");
  }

  private String queryCommand(String arguments) {
    return program.binDirectory().resolve("bindery") + " query " + arguments;
  }

  private static Set<String> prefixes(List<Binding> bindings) {
    return bindings.stream()
        .flatMap(binding -> binding.leases.keySet().stream())
        .filter(lease -> lease.startsWith("prefix/"))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  @ParameterizedTest
  @ValueSource(ints = {80, 200})
  void table_onTerminal_fitsWidthAndListsEveryLease(int columns) throws Exception {
    ShellResult result =
        onTerminal(
            columns,
            queryCommand(
                "relay "
                    + WEST
                    + " --relay-data --server "
                    + cluster.node(1).leasequeryAddress()
                    + " 2>err"));

    assertThat(result.exitCode()).isZero();
    assertThat(result.out().lines()).allMatch(line -> line.length() <= columns);
    long leases =
        oracle.bindingsWhere(binding -> binding.relayIds.contains(WEST)).stream()
            .mapToLong(binding -> binding.leases.size())
            .sum();
    assertThat(result.out().lines().filter(line -> line.endsWith(" ago"))).hasSize((int) leases);
    assertThat(result.out()).contains("CLIENT").contains("LAST HEARD").contains("relay-id " + WEST);
    assertThat(Files.readString(directory.resolve("err"))).contains(leases + " leases");
  }

  @Test
  void progress_onTerminal_isDrawnAndErased() throws Exception {
    try (FakeLeasequeryServer server = FakeLeasequeryServer.start(400_000)) {
      ShellResult result =
          onTerminal(
              80,
              queryCommand(
                      "relay " + EAST + " -o json --duid 000300010a0b --server " + server.address())
                  + " >/dev/null");

      assertThat(result.exitCode()).as(result.out()).isZero();
      assertThat(result.out()).contains("\033[K").containsPattern("[0-9,]+ bindings, [0-9,]+/s, ");
    }
  }

  @Test
  void sigterm_duringAnswer_flushesOutputAndExitsWith143() throws Exception {
    try (FakeLeasequeryServer server = FakeLeasequeryServer.start(Integer.MAX_VALUE)) {
      ShellResult result =
          shell(
              "rm -f told; "
                  + queryCommand(
                      "relay " + EAST + " -o json --duid 000300010a0b --server " + server.address())
                  + " >told 2>err & until [ -s told ]; do sleep 0.1; done; kill $!; wait $!; echo $?;"
                  + " tail -1 told; cat err");

      assertThat(result.out()).startsWith("143\n{\"client\":").contains("}\n");
      assertThat(result.out())
          .contains(" bindings/s, ")
          .contains("this client closed the connection to");
    }
  }

  @Test
  void closedPipe_exitsSilentlyWith141() throws Exception {
    try (FakeLeasequeryServer server = FakeLeasequeryServer.start(Integer.MAX_VALUE)) {
      ShellResult result =
          shell(
              queryCommand(
                      "relay " + EAST + " -o json --duid 000300010a0b --server " + server.address())
                  + " 2>err | head -1 >first; echo ${PIPESTATUS[0]}; cat err");

      assertThat(result.out()).isEqualTo("141\n");
    }
  }

  @Test
  void routes_forRelay_areAcceptedByLinux() throws Exception {
    ShellResult result =
        shell(
            queryCommand("relay " + EAST + " -o routes --interface eth1 --server ")
                + cluster.node(2).leasequeryAddress()
                + " >routes 2>err; cat err");
    List<String> routes = Files.readAllLines(directory.resolve("routes"));
    Set<String> expected =
        prefixes(oracle.bindingsWhere(binding -> binding.relayIds.contains(EAST)));
    assertThat(routes).as(result.out()).hasSameSizeAs(expected);

    ShellResult installed =
        shell(
            "head -300 routes | sed 's/^ip -6 //' >batch; unshare -n bash -ec 'ip link add eth1 type veth"
                + " peer name p1; ip link set p1 up; ip link set eth1 up; ip -6 -batch batch; ip -6 -batch batch; ip -6 route"
                + " show dev eth1 | grep -c via'");
    assertThat(installed.out().strip()).isEqualTo("300");
    assertThat(routes.get(0)).matches("ip -6 route replace \\S+/\\d+ via fe80::\\S+ dev eth1.*");
    assertThat(shell("bash -n routes").exitCode()).isZero();
  }

  @Test
  void pcap_isDecodedByTsharkWithoutErrors() throws Exception {
    ShellResult result =
        shell(
            queryCommand("link 2001:db8:a1::1 -o pcap --relay-data --server ")
                + cluster.node(3).leasequeryAddress()
                + " >query.pcap 2>err; echo $?; tshark -r query.pcap -o tcp.check_checksum:TRUE -d"
                + " tcp.port=="
                + cluster.node(3).leasequeryPort()
                + ",dhcpv6.bulk_leasequery -T fields -E 'separator=;' -e"
                + " dhcpv6.bulk_leasequery.msgtype -e _ws.malformed -e tcp.checksum.status -e"
                + " tcp.analysis.flags 2>tshark.err; echo $?; cat tshark.err | grep -v"
                + " 'Running as user'");

    List<String> lines = new ArrayList<>(result.out().lines().toList());
    assertThat(lines.remove(0)).as(result.out()).isEqualTo("0");
    assertThat(lines.remove(lines.size() - 1)).as(result.out()).isEqualTo("0");
    int bindings =
        oracle
            .bindingsWhere(
                binding ->
                    oracle.links().stream()
                        .anyMatch(
                            link ->
                                link.name().equals(binding.link)
                                    && link.prefixes().contains("2001:db8:a1::/48")))
            .size();
    // SYN, SYN+ACK, ACK, query; REPLY, DATA.., DONE; two FINs and the last ACK
    assertThat(lines).hasSize(4 + bindings + 1 + 3);
    assertThat(lines.get(3)).isEqualTo("14;;1;");
    assertThat(lines.get(4)).isEqualTo("15;;1;");
    assertThat(lines.subList(5, 4 + bindings)).allMatch(line -> line.equals("17;;1;"));
    assertThat(lines).filteredOn(line -> !line.startsWith("16")).allMatch(l -> l.endsWith(";;1;"));
  }

  @Test
  void diff_twoNodes_findsNoDifference() {
    PackagedProgram.CommandResult result =
        program.run(
            "query",
            "relay",
            EAST,
            "--diff",
            "--server",
            cluster.node(1).leasequeryAddress() + "," + cluster.node(2).leasequeryAddress());

    assertThat(result.exitCode()).as(result.err()).isZero();
    assertThat(result.out()).isEmpty();
    assertThat(result.err()).contains(" leases compared, 0 differ");
  }

  @Test
  void all_threeNodes_equalsSingleNodeAnswer() {
    String servers =
        cluster.node(1).leasequeryAddress()
            + ","
            + cluster.node(2).leasequeryAddress()
            + ","
            + cluster.node(3).leasequeryAddress();
    PackagedProgram.CommandResult merged =
        program.runSuccessfully("query", "relay", WEST, "--all", "--count", "--server", servers);
    PackagedProgram.CommandResult single =
        program.runSuccessfully(
            "query", "relay", WEST, "--count", "--server", cluster.node(1).leasequeryAddress());

    assertThat(merged.out()).isEqualTo(single.out()).contains("bindings ");
  }

  @Test
  void keysFromStdin_everyRelay_returnsAllLeases() {
    PackagedProgram.CommandResult result =
        program.runWithInput(
            String.join("\n", oracle.relayIds()),
            "query",
            "relay",
            "-",
            "-o",
            "csv",
            "--relay-data",
            "--server",
            cluster.node(1).leasequeryAddress());

    assertThat(result.exitCode()).as(result.err()).isZero();
    long leases =
        oracle.relayIds().stream()
            .flatMap(
                relay -> oracle.bindingsWhere(binding -> binding.relayIds.contains(relay)).stream())
            .mapToLong(binding -> binding.leases.size())
            .sum();
    assertThat(result.lines()).hasSize((int) leases + 1);
    assertThat(result.err()).contains(oracle.relayIds().size() + " queries (0 found nothing), ");
  }

  @Test
  void bashCompletion_completesCommandsAndOptions() throws Exception {
    Path script = program.home().resolve("share/bash-completion/completions/bindery");
    ShellResult result =
        shell(
            "exec 2>/dev/null; source "
                + script
                + "; COMP_WORDS=(bindery query re); COMP_CWORD=2; _complete_bindery; echo"
                + " \"${COMPREPLY[@]}\"; COMP_WORDS=(bindery query relay 00 --at); COMP_CWORD=4;"
                + " _complete_bindery; echo \"${COMPREPLY[@]}\"");

    assertThat(result.out().lines()).containsExactly("relay remote", "--attempts");
  }

  @Test
  void manPage_matchesHelp() throws Exception {
    Path manDirectory = program.home().resolve("share/man/man1");
    ShellResult result =
        shell("MANWIDTH=100 man -l " + manDirectory.resolve("bindery-query-relay.1") + " | col -b");

    assertThat(result.exitCode()).isZero();
    String page = result.out().replaceAll("\\s+", " ");
    PackagedProgram.CommandResult help = program.runSuccessfully("query", "relay", "--help");
    assertThat(page)
        .contains("bindery-query-relay")
        .contains("--attempts")
        .contains("With --diff: largest difference in lease expiry times that counts as equal.")
        .contains("The server refused the query.")
        .contains("BINDERY_QUERY_SERVER");
    assertThat(help.out())
        .contains("--attempts")
        .containsPattern("5 +The server refused the query");
    for (String command : List.of("bindery", "bindery-node", "bindery-feed-kea-ha")) {
      assertThat(manDirectory.resolve(command + ".1")).exists();
    }
  }
}
