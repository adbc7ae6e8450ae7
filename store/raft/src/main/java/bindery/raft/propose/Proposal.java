package bindery.raft.propose;

import bindery.log.v1.Command;
import bindery.log.v1.Result;
import bindery.raft.model.ProposalPriority;
import bindery.raft.ratis.CommandMessage;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** Holds the state of one proposed command across its attempts, until it completes or times out. */
final class Proposal {
  private final long call;
  private final boolean countsTowardLimit;
  private final ProposalPriority priority;
  private final Command command;
  private final byte[] encoded;
  private final long startNanos = System.nanoTime();
  private final CompletableFuture<Result> result = new CompletableFuture<>();
  private volatile @Nullable Future<?> timeoutTask;

  // Guarded by this.
  private boolean isOutcomeUnknown;
  private boolean isAttemptRunning;
  private boolean isWithdrawn;

  Proposal(
      long call,
      boolean countsTowardLimit,
      ProposalPriority priority,
      Command command,
      byte[] encoded) {
    this.call = call;
    this.countsTowardLimit = countsTowardLimit;
    this.priority = priority;
    this.command = command;
    this.encoded = encoded;
  }

  /** Returns the proposal's sequence number at this node. */
  long call() {
    return call;
  }

  long ageNanos() {
    return System.nanoTime() - startNanos;
  }

  boolean countsTowardLimit() {
    return countsTowardLimit;
  }

  ProposalPriority priority() {
    return priority;
  }

  CommandMessage message() {
    return new CommandMessage(command, encoded);
  }

  /** Returns the encoded command, which must not be modified. */
  byte[] encoded() {
    return encoded;
  }

  CompletableFuture<Result> result() {
    return result;
  }

  void setTimeoutTask(Future<?> task) {
    timeoutTask = task;
  }

  void cancelTimeout() {
    Future<?> task = timeoutTask;
    if (task != null) {
      task.cancel(false);
    }
  }

  /**
   * Records that the command is about to be sent or appended.
   *
   * @return false if it has been withdrawn, and so must not be
   */
  synchronized boolean tryStartAttempt() {
    isAttemptRunning = !isWithdrawn;
    return isAttemptRunning;
  }

  synchronized void attemptEnded(boolean maybeLogged) {
    isOutcomeUnknown |= maybeLogged;
    isAttemptRunning = false;
  }

  /**
   * Prevents further attempts, so that a proposal that is reported as not accepted cannot commit
   * afterwards.
   *
   * @return whether an earlier attempt may have logged the command
   */
  synchronized boolean withdraw() {
    isWithdrawn = true;
    isOutcomeUnknown |= isAttemptRunning;
    return isOutcomeUnknown;
  }
}
