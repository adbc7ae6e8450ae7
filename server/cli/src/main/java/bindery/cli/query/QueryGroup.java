package bindery.cli.query;

import picocli.CommandLine.Command;

/** Groups the {@code bindery query} subcommands, which send bulk leasequeries to any server. */
@Command(
    name = "query",
    description = {
      "Sends a bulk leasequery (RFC 5460) to Bindery or any other server.",
      "Exit codes: 0 ok, 4 nothing found, 5 refused, 6 incomplete answer, 7 unreachable."
    },
    footer = {
      "",
      "Example: bindery query link 2001:db8:a::1 --server n1",
      "Each subcommand takes --server HOST:PORT, a leasequery server (default 127.0.0.1, port 547)."
    },
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND")
public final class QueryGroup {}
