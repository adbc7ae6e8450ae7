package bindery.cli.query;

import bindery.cli.print.BindingWriter;
import bindery.cli.print.QueryFormat;
import bindery.cli.print.QueryTotals;
import bindery.client.ChangeFollower;
import bindery.client.ChangeReceiver;
import bindery.client.ExchangeObserver;
import bindery.client.FollowRefusedException;
import bindery.command.ExitCode;
import bindery.command.StopHook;
import bindery.model.HostPort;
import bindery.util.DurationText;
import bindery.wire.ClientData;
import bindery.wire.LeaseQuery;
import bindery.wire.StatusCode;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Runs {@code query --follow}: prints the initial answer, then each lease change until stopped.
 *
 * <p>Table output marks changes with {@code +}, {@code ~} or {@code -}. JSON output has one object
 * per binding, with lifetimes of 0 for an ended lease. Not thread-safe.
 */
final class ActiveQueryRunner implements ChangeReceiver {
  private final QueryPlan plan;
  private final LeaseQuery query;
  private final LeaseChangeTracker tracker = new LeaseChangeTracker();
  private final QueryTotals totals = new QueryTotals(false);
  private BindingWriter writer;
  private boolean hasInitialAnswer;
  private boolean inBulkPhase;

  ActiveQueryRunner(QueryPlan plan, LeaseQuery query) {
    this.plan = plan;
    this.query = query;
    writer = plan.newWriter(totals, false);
  }

  ExitCode run() throws InterruptedException {
    ChangeFollower subscriber =
        new ChangeFollower(plan.servers(), plan.options(), plan.retries(), ExchangeObserver.NONE);
    try (subscriber;
        StopHook hook = plan.stopHook(subscriber::close)) {
      hook.start();
      subscriber.follow(query, this);
      return ExitCode.OK;
    } catch (FollowRefusedException e) {
      boolean isUnsupported = e.status().code().equals(StatusCode.NOT_SUPPORTED);
      plan.err()
          .println(
              "Error: "
                  + e.getMessage()
                  + (isUnsupported
                      ? " (the server does not support --follow; poll with --start-time instead)"
                      : ""));
      return ExitCode.REFUSED;
    } catch (BindingWriter.OutputClosedException e) {
      return ExitCode.OK; // the reader closed our output
    } finally {
      writer.close();
    }
  }

  @Override
  public void begins(HostPort server) {
    tracker.beginFullAnswer();
    inBulkPhase = true;
  }

  @Override
  public void clientData(OptionalLong baseTime, ClientData data) {
    List<LeaseChangeTracker.Change> changes = tracker.apply(baseTime, data);
    if (!hasInitialAnswer && changes.stream().noneMatch(ActiveQueryRunner::isNew)) {
      return; // already written before the answer was interrupted
    }
    if (!hasInitialAnswer || plan.output().format() == QueryFormat.json) {
      writer.writeBinding(new BindingWriter.Origin(query, baseTime, ""), data);
    } else {
      changes.stream()
          .filter(change -> !inBulkPhase || change.type() != LeaseChangeTracker.ChangeType.CHANGED)
          .forEach(this::printChange);
    }
    if (hasInitialAnswer) {
      flush();
    }
  }

  private static boolean isNew(LeaseChangeTracker.Change change) {
    return change.type() == LeaseChangeTracker.ChangeType.ADDED;
  }

  @Override
  public void complete() {
    List<LeaseChangeTracker.Change> removed = tracker.endFullAnswer();
    if (!hasInitialAnswer) {
      writer.close(); // flushes the rows buffered for column layout
      writer = plan.newWriter(totals, false);
      hasInitialAnswer = true;
    }
    inBulkPhase = false;
    for (LeaseChangeTracker.Change change : removed) {
      if (plan.output().format() == QueryFormat.json) {
        ClientData ended =
            new ClientData(
                change.client(), 0, List.of(change.lease()), Optional.empty(), List.of());
        writer.writeBinding(new BindingWriter.Origin(query, OptionalLong.empty(), ""), ended);
      } else {
        printChange(change);
      }
    }
    flush();
  }

  private void printChange(LeaseChangeTracker.Change change) {
    boolean isEnded = change.type() == LeaseChangeTracker.ChangeType.ENDED;
    plan.out()
        .println(
            change.type().sign()
                + " "
                + change.client()
                + "  "
                + change.lease().key()
                + (isEnded
                    ? ""
                    : "  "
                        + DurationText.formatLifetime(change.lease().preferredLifetime())
                        + "  "
                        + DurationText.formatLifetime(change.lease().validLifetime())));
  }

  private void flush() {
    writer.flush();
    if (plan.out().checkError()) {
      throw new BindingWriter.OutputClosedException();
    }
  }

  @Override
  public void interrupted(String reason, Duration wait) {
    PrintWriter err = plan.err();
    err.println(
        "Warning: "
            + reason
            + (wait.isZero()
                ? "; trying the next server"
                : "; retrying in " + DurationText.format(Math.max(1, wait.toSeconds()))));
    err.flush();
  }
}
