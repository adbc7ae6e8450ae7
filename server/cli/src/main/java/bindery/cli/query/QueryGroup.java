package bindery.cli.query;

import picocli.CommandLine.Command;

/** Groups the {@code bindery query} subcommands, which send bulk leasequeries to any server. */
@Command(
    name = "query",
    description = {
      "Asks any server of bulk leasequery over TCP (RFC 5460), as a relay does.",
      "Exit codes: 0 answered, 4 nothing found, 5 refused, 6 the answer broke off, 7 unreachable."
    },
    footer = {
      "",
      "Example: bindery query link 2001:db8:a::1 --server n1",
      "Each type takes --server HOST:PORT, a leasequery server; port 547 if left out, and"
          + " 127.0.0.1:547 without it."
    },
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND")
public final class QueryGroup {}
