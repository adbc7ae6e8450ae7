package bindery.cli.query;

import bindery.argument.ArgumentConverters;
import bindery.argument.ServerArguments;
import bindery.argument.ServerArguments.Mode;
import bindery.cli.print.QueryFormat;
import bindery.command.BaseCommand;
import bindery.command.CommandException;
import bindery.command.CommandSuggester;
import bindery.command.ExitCode;
import bindery.command.Invocation;
import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.OptionCode;
import bindery.wire.LeaseQuery;
import bindery.wire.QueryKey;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/**
 * Implements the {@code bindery query} subcommands: validates the options, runs the leasequery and
 * returns the exit code. Each subclass defines one query type.
 */
@Command(
    mixinStandardHelpOptions = true,
    abbreviateSynopsis = true,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:Success; with --diff, the servers agree.",
      "1:Error; with --diff, the servers differ.",
      "2:Invalid command line, or invalid key on standard input.",
      "4:Nothing was found.",
      "5:The server refused the query.",
      "6:The answer or the output is incomplete.",
      "7:No server was reachable.",
      "141:The output pipe was closed."
    })
public abstract sealed class QueryCommand extends BaseCommand {
  /** The key that means "read keys from standard input". */
  private static final String STANDARD_INPUT = "-";

  private final Invocation invocation;

  @Mixin private QueryArguments arguments = new QueryArguments();

  @Mixin private ServerArguments servers = new ServerArguments();

  @Mixin private OutputArguments output = new OutputArguments();

  @Option(
      names = "--follow",
      description = {
        "Stays connected and prints each lease change (RFC 7653): + new, ~ renewed, - ended. With"
            + " -o json, an ended lease has lifetimes of 0."
      })
  private boolean follow;

  /** Creates one command per query type, in help order. */
  public static List<QueryCommand> all(Invocation invocation) {
    return List.of(
        new ByRelay(invocation),
        new ByLink(invocation),
        new ByRemote(invocation),
        new ByClient(invocation),
        new ByAddress(invocation));
  }

  private QueryCommand(Invocation invocation) {
    this.invocation = invocation;
  }

  /** Returns the key argument, or {@code -}. */
  abstract String key();

  /** Builds the query without options; an invalid key is an {@link IllegalArgumentException}. */
  abstract LeaseQuery query(int transactionId, Duid requestor, String key);

  /** Returns another way to read the key, for a query that found nothing. */
  Optional<String> notFoundHint() {
    return Optional.empty();
  }

  /** Returns the end of the error message for a key that fits no query type. */
  String invalidKeyHint() {
    return "";
  }

  @Override
  public final Integer call() throws CommandException, InterruptedException {
    PrintWriter err = err();
    try {
      ExitCode exitCode = run(err);
      if (exitCode == ExitCode.UNREACHABLE) {
        servers.unreachableHint().ifPresent(err::println);
      } else if (exitCode == ExitCode.NOTHING_FOUND && CommandSuggester.isMacAddress(key())) {
        err.println(
            key()
                + " looks like a MAC address, which leasequery cannot search for; use: bindery lease find "
                + key());
      }
      if (exitCode == ExitCode.NOTHING_FOUND) {
        notFoundHint().ifPresent(err::println);
      }
      return exitCode.number();
    } catch (UncheckedIOException e) {
      throw new CommandException(ExitCode.ERROR, String.valueOf(e.getMessage()), e);
    } finally {
      err.flush();
    }
  }

  private ExitCode run(PrintWriter err) throws CommandException, InterruptedException {
    try {
      Mode mode = servers.mode();
      QueryPlan plan = plan(mode, err);
      if (follow) {
        checkFollow(mode);
        if (arguments.hasTimeRange()) {
          err.println(
              "Warning: --start-time and --end-time have no effect with --follow, which first"
                  + " prints all current bindings");
        }
        return new ActiveQueryRunner(plan, plan.queries().next()).run();
      }
      return switch (mode) {
        case FIRST -> new FailoverQueryRunner(plan).run();
        case ALL -> new MultiServerQueryRunner(plan).merge();
        case DIFF -> new MultiServerQueryRunner(plan).compare();
      };
    } catch (IllegalArgumentException | QueryKeyReader.BadKeyException e) {
      throw new ParameterException(commandLine(), String.valueOf(e.getMessage()), e);
    }
  }

  private void checkFollow(Mode mode) {
    boolean isSupportedFormat =
        output.format() == QueryFormat.table || output.format() == QueryFormat.json;
    if (mode != Mode.FIRST
        || key().equals(STANDARD_INPUT)
        || output.count()
        || !isSupportedFormat) {
      throw new IllegalArgumentException(
          "--follow requires a single key and -o table or json, and cannot be used with --all,"
              + " --diff or --count (for example: bindery query relay 0003000102005e1000aa"
              + " --follow)");
    }
  }

  private QueryPlan plan(Mode mode, PrintWriter err) throws CommandException {
    output.validate(mode, invocation.columns().isPresent());
    boolean multipleQueries = key().equals(STANDARD_INPUT);
    QueryKeyReader keyReader = keys(mode, arguments.requestor(invocation, err));
    if (!keyReader.hasNext()) {
      throw new IllegalArgumentException("no key on standard input (expected one per line)");
    }
    return new QueryPlan(
        invocation,
        servers.servers(),
        servers.clientOptions(),
        servers.retryOptions(),
        keyReader,
        multipleQueries,
        output,
        servers.slack(),
        out(),
        err);
  }

  private QueryKeyReader keys(Mode mode, Duid requestor) {
    Set<Integer> codes = new TreeSet<>(output.requiredOptionCodes());
    if (mode != Mode.FIRST) {
      codes.add(OptionCode.LQ_BASE_TIME); // to compensate for clock differences between servers
    }
    QueryKeyReader.QueryFactory queryFactory =
        (transactionId, key) ->
            arguments.applyTo(queryOrSuggest(transactionId, requestor, key), codes);
    return key().equals(STANDARD_INPUT)
        ? new QueryKeyReader(invocation.in(), queryFactory)
        : new QueryKeyReader(queryFactory, key());
  }

  /** Builds the query; if the key fits another query type, the error suggests that type. */
  private LeaseQuery queryOrSuggest(int transactionId, Duid requestor, String key) {
    try {
      return query(transactionId, requestor, key);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          e.getMessage()
              + CommandSuggester.suggestForKey(key)
                  .filter(
                      suggestion ->
                          !(suggestion + " ")
                              .contains(
                                  commandLine().getCommandSpec().qualifiedName() + " " + key + " "))
                  .map(suggestion -> "; did you mean: " + suggestion + "?")
                  .orElseGet(this::invalidKeyHint),
          e);
    }
  }

  /** Base class of the queries that {@code --link} can restrict. */
  @Command
  private abstract static sealed class LinkScoped extends QueryCommand {
    @Option(
        names = "--link",
        paramLabel = "ADDR",
        description = "Restricts the query to links that could contain this address.")
    private @Nullable Ipv6Address link;

    private LinkScoped(Invocation invocation) {
      super(invocation);
    }

    abstract QueryKey queryKey(String key);

    @Override
    final LeaseQuery query(int transactionId, Duid requestor, String key) {
      LeaseQuery query = LeaseQuery.of(transactionId, requestor, queryKey(key));
      return Optional.ofNullable(link).map(query::onLink).orElse(query);
    }
  }

  @Command(
      name = "relay",
      description = "Lists the bindings of clients behind a relay, by relay-ID.",
      footer = {
        "",
        "Example: bindery query relay 0003000102005e1000aa --server 2001:db8::547",
        "Routes:  bindery query relay 0003000102005e1000aa -o routes --interface eth1",
        "Several: bindery query relay - < relays"
      })
  static final class ByRelay extends LinkScoped {
    @Parameters(
        index = "0",
        paramLabel = "DUID|-",
        description = "Relay-ID in hexadecimal, or - to read one per line from standard input.")
    private String key = "";

    ByRelay(Invocation invocation) {
      super(invocation);
    }

    @Override
    String key() {
      return key;
    }

    @Override
    QueryKey queryKey(String key) {
      return new QueryKey.ByRelayId(ArgumentConverters.parseDuid(key));
    }
  }

  @Command(
      name = "link",
      description = "Lists the bindings on the links that could contain an address.",
      footer = {"", "Example: bindery query link 2001:db8:a::1 -o json"})
  static final class ByLink extends QueryCommand {
    @Parameters(
        index = "0",
        paramLabel = "ADDR|-",
        description = "Address on the link, or - to read one per line from standard input.")
    private String key = "";

    ByLink(Invocation invocation) {
      super(invocation);
    }

    @Override
    String key() {
      return key;
    }

    @Override
    LeaseQuery query(int transactionId, Duid requestor, String key) {
      return LeaseQuery.byLink(transactionId, requestor, Ipv6Address.parse(key));
    }

    @Override
    String invalidKeyHint() {
      return "; leasequery finds a link by an address, not by its name: bindery link list shows"
          + " the prefixes of each link";
    }
  }

  @Command(
      name = "remote",
      description = "Lists the bindings that have a given remote-ID.",
      footer = {
        "",
        "Example: bindery query remote 32473:706f72742d3137",
        "Example: bindery query remote --text 32473:port-17"
      })
  static final class ByRemote extends LinkScoped {
    @Parameters(
        index = "0",
        paramLabel = "ENT:HEX|-",
        description =
            "Decimal enterprise number and hexadecimal remote-ID, or - to read one per line from"
                + " standard input.")
    private String key = "";

    @Option(
        names = "--text",
        description =
            "Reads the remote-ID as bindery lease find prints it, such as 32473:port-17, instead of"
                + " as hexadecimal.")
    private boolean isText;

    ByRemote(Invocation invocation) {
      super(invocation);
    }

    @Override
    String key() {
      return key;
    }

    @Override
    QueryKey queryKey(String key) {
      return new QueryKey.ByRemoteId(
          isText
              ? ArgumentConverters.parseRemoteIdText(key)
              : ArgumentConverters.parseRemoteId(key));
    }

    // Text such as 32473:4711 is also valid hexadecimal, so it causes no error.
    @Override
    Optional<String> notFoundHint() {
      return isText || key.equals("-") || key.contains(":0x")
          ? Optional.empty()
          : Optional.of(
              "the remote-ID was read as hexadecimal; for a remote-ID as bindery lease find prints"
                  + " it, add --text");
    }
  }

  @Command(
      name = "client",
      description = "Lists the bindings of a client, one for each link and access line.",
      footer = {"", "Example: bindery query client 0003000102005e20000b --relay-data"})
  static final class ByClient extends LinkScoped {
    @Parameters(
        index = "0",
        paramLabel = "DUID|-",
        description = "Client DUID in hexadecimal, or - to read one per line from standard input.")
    private String key = "";

    ByClient(Invocation invocation) {
      super(invocation);
    }

    @Override
    String key() {
      return key;
    }

    @Override
    QueryKey queryKey(String key) {
      return new QueryKey.ByClientId(ArgumentConverters.parseDuid(key));
    }
  }

  @Command(
      name = "address",
      description = {
        "Shows the binding that holds an address, or a delegated prefix that contains it."
      },
      footer = {"", "Example: bindery query address 3fff:a00::42"})
  static final class ByAddress extends LinkScoped {
    @Parameters(
        index = "0",
        paramLabel = "ADDR|-",
        description = "IPv6 address, or - to read one per line from standard input.")
    private String key = "";

    ByAddress(Invocation invocation) {
      super(invocation);
    }

    @Override
    String key() {
      return key;
    }

    @Override
    QueryKey queryKey(String key) {
      return new QueryKey.ByAddress(Ipv6Address.parse(key));
    }
  }
}
