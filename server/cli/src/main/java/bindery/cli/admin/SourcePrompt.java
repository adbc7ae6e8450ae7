package bindery.cli.admin;

import bindery.apiclient.ApiException;
import bindery.base.HeldSweepAdvice;
import bindery.command.CommandException;
import bindery.command.ExitCode;
import bindery.util.Plural;
import bindery.v1.ExportLeasesRequest;
import bindery.v1.FeederStatus;
import bindery.v1.JobStatus;
import bindery.v1.SourceStatus;
import java.util.List;
import java.util.stream.Collectors;

/** Shows which leases of a source a command would delete, and asks the operator to confirm. */
record SourcePrompt(PromptContext context, String source) {
  void confirmRemoval() throws ApiException, CommandException, InterruptedException {
    SourceStatus status =
        context.admin().status().getSourcesList().stream()
            .filter(each -> each.getName().equals(source))
            .findFirst()
            .orElseThrow(
                () -> new ApiException(ApiException.Kind.NOT_FOUND, "no source named " + source));
    String leases =
        context.countLeases(
            ExportLeasesRequest.newBuilder().setSource(source).build(),
            lease -> lease.getSourcesList().equals(List.of(source)));
    context.ask(
        List.of(
            "This deletes %s of source %s. Relays then withdraw their routes."
                .formatted(leases, source),
            "It also removes the feeders: "
                + status.getFeedersList().stream()
                    .map(FeederStatus::getName)
                    .collect(Collectors.joining(", "))
                + ". To remove only a feeder, use bindery source remove-feeder.",
            SourceCommands.RUNNING_FEEDER_HELP),
        "Remove source " + source + "?");
  }

  void confirmSweep() throws ApiException, CommandException, InterruptedException {
    JobStatus hold = fetchHold();
    context.ask(
        List.of(
            "A resync%s omitted %s of the %s of source %s."
                .formatted(
                    describeFeeders(hold),
                    hold.getGoing(),
                    Plural.of(hold.getLive(), "valid lease"),
                    source),
            "This deletes them. Relays then withdraw their routes.",
            HeldSweepAdvice.forServer(hold.getWithinLimits())
                + ". "
                + SourceCommands.WRONG_SWEEP_HELP),
        "Delete " + Plural.of(hold.getGoing(), "lease") + "?");
    // Another resync can have ended while the question was on the screen.
    long current = fetchHold().getGoing();
    if (current > hold.getGoing()) {
      throw new CommandException(
          ExitCode.ERROR,
          "the sweep has grown to "
              + current
              + " leases, so nothing was removed; run the command again");
    }
  }

  private static String describeFeeders(JobStatus hold) {
    return hold.getFeedersCount() == 0
        ? ""
        : " by feeder " + String.join(" or ", hold.getFeedersList());
  }

  private JobStatus fetchHold() throws ApiException, InterruptedException {
    return context.admin().status().getJobsList().stream()
        .filter(job -> job.getKind() == JobStatus.Kind.SWEEP_HELD && job.getSource().equals(source))
        .findFirst()
        .orElseThrow(
            () ->
                new ApiException(
                    ApiException.Kind.NOT_FOUND,
                    "source " + source + " has no sweep on hold (see bindery source list)"));
  }
}
