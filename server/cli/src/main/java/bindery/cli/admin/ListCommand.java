package bindery.cli.admin;

import bindery.apiclient.ApiException;
import bindery.apiclient.ServerList;
import bindery.cli.api.ApiArguments;
import bindery.cli.api.ApiErrors;
import bindery.cli.print.FormatArguments;
import bindery.cli.print.OutputFormat;
import bindery.command.BaseCommand;
import bindery.command.CommandException;
import bindery.command.ExitCode;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;

/**
 * Base class of the {@code list} commands, which make one API call and print the response as a
 * table or JSON lines.
 *
 * @param <T> the response type
 */
abstract class ListCommand<T> extends BaseCommand {

  @Mixin private ApiArguments api = new ApiArguments();

  @Mixin private FormatArguments output = new FormatArguments();

  abstract T fetch(ServerList servers, Duration timeout) throws ApiException, InterruptedException;

  abstract void printTable(T response, PrintWriter out);

  abstract Stream<String> toJsonLines(T response);

  /** Returns lines for standard error that follow the table. */
  List<String> notes(T response) {
    return List.of();
  }

  @Override
  public final Integer call() throws CommandException, InterruptedException {
    T response;
    try (ServerList servers = api.serversForReading()) {
      response = fetch(servers, api.timeout());
    } catch (ApiException e) {
      throw ApiErrors.of(e);
    }
    switch (output.format()) {
      case table -> printTable(response, out());
      case json -> toJsonLines(response).forEach(out()::println);
    }
    out().flush();
    if (output.format() == OutputFormat.table) {
      notes(response).forEach(this::printMessage);
    }
    return ExitCode.OK.number();
  }
}
