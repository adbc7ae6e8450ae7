package bindery.cli.admin;

import bindery.apiclient.AdminClient;
import bindery.apiclient.ApiException;
import bindery.apiclient.LookupClient;
import bindery.apiclient.ServerList;
import bindery.base.Plural;
import bindery.cli.api.ApiErrors;
import bindery.command.CommandException;
import bindery.command.ExitCode;
import bindery.v1.ExportLeasesRequest;
import bindery.v1.FeederStatus;
import bindery.v1.SourceStatus;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/** Shows what the removal of a source would delete, and asks the operator to confirm it. */
record RemovalPrompt(ServerList servers, Duration timeout, String source) {
  /** Blocks until the operator answers, and throws unless the answer is yes. */
  void ask(InputStream in, PrintWriter err)
      throws CommandException, IOException, InterruptedException {
    SourceStatus status = fetchStatus();
    err.println("counting the leases of source " + source + " ...");
    err.flush();

    err.println(
        "This deletes %s of source %s. Relays then withdraw their routes."
            .formatted(describeLeases(), source));
    err.println(
        "It also removes the feeders: "
            + status.getFeedersList().stream()
                .map(FeederStatus::getName)
                .collect(Collectors.joining(", "))
            + ". To remove only a feeder, use bindery source remove-feeder.");
    err.print("Remove source " + source + "? [y/N] ");
    err.flush();
    String answer =
        new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8)).readLine();
    if (answer == null || !answer.strip().matches("(?i)y|yes")) {
      throw new CommandException(ExitCode.ERROR, "cancelled; nothing was removed");
    }
  }

  private SourceStatus fetchStatus() throws CommandException, InterruptedException {
    try {
      return new AdminClient(servers, timeout)
          .status().getSourcesList().stream()
              .filter(each -> each.getName().equals(source))
              .findFirst()
              .orElseThrow(
                  () -> new ApiException(ApiException.Kind.NOT_FOUND, "no source named " + source));
    } catch (ApiException e) {
      throw ApiErrors.of(e);
    }
  }

  private String describeLeases() throws InterruptedException {
    AtomicLong count = new AtomicLong();
    try {
      var unused =
          new LookupClient(servers, timeout)
              .export(
                  ExportLeasesRequest.getDefaultInstance(),
                  page ->
                      count.addAndGet(
                          page.getLeasesList().stream()
                              .filter(lease -> lease.getSourcesList().equals(List.of(source)))
                              .count()));
      return Plural.of(count.get(), "valid lease");
    } catch (ApiException e) {
      return "all leases (not counted: " + e.getMessage() + ")";
    }
  }
}
