package bindery.cli.admin;

import bindery.apiclient.ApiException;
import bindery.apiclient.ServerList;
import bindery.apiclient.SourceClient;
import bindery.argument.ArgumentConverters.Name;
import bindery.cli.api.ApiArguments;
import bindery.cli.api.ApiErrors;
import bindery.command.BaseCommand;
import bindery.command.CommandException;
import bindery.command.Confirmation;
import bindery.command.ExitCode;
import bindery.command.Invocation;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * Implements the commands of {@code bindery source} that approve a held sweep, or remove a source
 * or a feeder.
 */
public abstract sealed class SourceCommands extends BaseCommand {

  static final String RUNNING_FEEDER_HELP =
      "Stop its feeders first: a running feeder creates the source again, and resyncs.";
  static final String WRONG_SWEEP_HELP =
      "Do not accept the sweep while clients may still use these leases, or if an old file was"
          + " imported.";

  @Mixin private ApiArguments api = new ApiArguments();

  @Parameters(index = "0", paramLabel = "NAME", description = "Name of the source.")
  private Name name = new Name("");

  /** Sends the request and returns the ID of its job, or 0 if it is already done. */
  abstract long send(SourceClient client, String source) throws ApiException, InterruptedException;

  /** Returns normally if the request may be sent. */
  void confirm(ServerList servers, Duration timeout, String source)
      throws ApiException, CommandException, InterruptedException {}

  @Override
  public final Integer call() throws CommandException, InterruptedException {
    long job;
    try (ServerList servers = api.servers()) {
      confirm(servers, api.timeout(), name.text());
      job = send(new SourceClient(servers, api.timeout()), name.text());
    } catch (ApiException e) {
      throw ApiErrors.ofChange(e, "bindery source list");
    }
    printMessage(
        "source "
            + name.text()
            + (job == 0 ? ": done" : ": started; bindery status shows the progress"));
    return ExitCode.OK.number();
  }

  @Command(
      name = "accept-sweep",
      description = {
        "Removes the leases that a source's resync omitted and that are on hold. On a terminal,"
            + " it first shows their number and the feeder that omitted them, and asks.",
        WRONG_SWEEP_HELP,
        "If Kea has lost more leases than a sweep may remove, stop Kea now, and give it its leases"
            + " back (docs/recover.md#give-kea-its-leases-back). If it has lost only a few, leave it"
            + " running: the hold ends when they have been renewed or have expired. bindery health"
            + " says which applies.",
        "See --sweep-limit in bindery settings set for when a sweep is put on hold."
      },
      footer = {"", "Example: bindery source accept-sweep kea1"},
      mixinStandardHelpOptions = true)
  public static final class AcceptSweep extends SourceCommands {
    @Mixin private final Confirmation confirmation;

    public AcceptSweep(Invocation invocation) {
      confirmation = new Confirmation(invocation);
    }

    @Override
    void confirm(ServerList servers, Duration timeout, String source)
        throws ApiException, CommandException, InterruptedException {
      new PromptContext(confirmation, servers, timeout, err())
          .promptIfRequired(context -> new SourcePrompt(context, source).confirmSweep());
    }

    @Override
    long send(SourceClient client, String source) throws ApiException, InterruptedException {
      return client.acceptSweep(source).getJob();
    }
  }

  @Command(
      name = "remove",
      description = {
        "Removes a source, its feeders and its leases. Leases that another source also holds are"
            + " kept. On a terminal, it first counts the leases and asks.",
        RUNNING_FEEDER_HELP
      },
      footer = {"", "Example: bindery source remove old-kea"},
      mixinStandardHelpOptions = true)
  public static final class Remove extends SourceCommands {
    @Mixin private final Confirmation confirmation;

    public Remove(Invocation invocation) {
      confirmation = new Confirmation(invocation);
    }

    @Override
    void confirm(ServerList servers, Duration timeout, String source)
        throws ApiException, CommandException, InterruptedException {
      new PromptContext(confirmation, servers, timeout, err())
          .promptIfRequired(context -> new SourcePrompt(context, source).confirmRemoval());
    }

    @Override
    long send(SourceClient client, String source) throws ApiException, InterruptedException {
      return client.remove(source).getJob();
    }
  }

  @Command(
      name = "remove-feeder",
      description = {
        "Removes a feeder that will not return, such as one that was renamed. Until then, the lease"
            + " history of its source is unknown from the time at which it stopped. No lease is removed.",
        "After the removal of a stopped guest, the next resync of the source removes the leases that only the guest had. If the guest has served clients, they go on hold instead."
      },
      footer = {"", "Example: bindery source remove-feeder kea1 kea-csv"},
      mixinStandardHelpOptions = true)
  public static final class RemoveFeeder extends SourceCommands {
    @Parameters(index = "1", paramLabel = "FEEDER", description = "Name of the feeder.")
    private Name feeder = new Name("");

    @Override
    long send(SourceClient client, String source) throws ApiException, InterruptedException {
      client.removeFeeder(source, feeder.text());
      return 0;
    }
  }
}
