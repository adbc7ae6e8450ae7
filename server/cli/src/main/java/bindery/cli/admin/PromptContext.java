package bindery.cli.admin;

import bindery.apiclient.AdminClient;
import bindery.apiclient.ApiException;
import bindery.apiclient.LookupClient;
import bindery.apiclient.ServerList;
import bindery.cli.api.LossPrompt;
import bindery.command.CommandException;
import bindery.command.Confirmation;
import bindery.util.Plural;
import bindery.v1.ExportLeasesRequest;
import bindery.v1.FoundLease;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/** Lets the prompt of a destructive command read the cluster's state and ask the operator. */
record PromptContext(
    Confirmation confirmation, ServerList servers, Duration timeout, PrintWriter err) {
  /** Runs one command's prompt. Returns normally if the command may continue. */
  @FunctionalInterface
  interface Prompt {
    void confirm(PromptContext context) throws ApiException, CommandException, InterruptedException;
  }

  /** Runs the prompt with this context, by the rules of {@link LossPrompt#runIfRequired}. */
  void promptIfRequired(Prompt prompt) throws ApiException, CommandException, InterruptedException {
    LossPrompt.runIfRequired(confirmation, err, () -> prompt.confirm(this));
  }

  /** Blocks and throws as {@link Confirmation#ask} does. */
  void ask(List<String> consequences, String question)
      throws CommandException, InterruptedException {
    confirmation.ask(err, consequences, question);
  }

  AdminClient admin() {
    return new AdminClient(servers, timeout);
  }

  /**
   * Exports leases, and returns a text such as {@code 3 valid leases}. A failed export is only
   * noted in the text, because it must not prevent the command.
   *
   * @param request selects at least the leases that pass the filter
   */
  String countLeases(ExportLeasesRequest request, Predicate<FoundLease> filter)
      throws InterruptedException {
    err.println("counting the leases ...");
    err.flush();
    AtomicLong count = new AtomicLong();
    try {
      var unused =
          new LookupClient(servers, timeout)
              .export(
                  request,
                  page -> count.addAndGet(page.getLeasesList().stream().filter(filter).count()));
      return Plural.of(count.get(), "valid lease");
    } catch (ApiException e) {
      return "an unknown number of leases (not counted: " + e.getMessage() + ")";
    }
  }
}
