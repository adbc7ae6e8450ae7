package bindery.cli.admin;

import bindery.apiclient.AdminClient;
import bindery.apiclient.ApiException;
import bindery.apiclient.ServerList;
import bindery.base.Quantity;
import bindery.cli.api.ApiArguments;
import bindery.cli.api.ApiErrors;
import bindery.command.BaseCommand;
import bindery.command.CommandException;
import bindery.command.Confirmation;
import bindery.command.ExitCode;
import bindery.command.Invocation;
import bindery.node.config.NodeSettings;
import bindery.v1.SetSettingsRequest;
import bindery.v1.SetSettingsResponse;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code bindery settings set}, which changes cluster-wide settings. */
@Command(
    name = "set",
    description = {
      "Changes cluster-wide settings. The new values apply at once and override every node's"
          + " configuration file. Omitted settings are unchanged.",
      "A DURATION ends in s, m (minutes), h, d, mo (30 days) or y (365 days). A shorter retention"
          + " deletes older records at once. On a terminal, the command first counts them and asks.",
      "bindery status shows the current values."
    },
    footer = {"", "Example: bindery settings set --sweep-limit 20%% --server n1"},
    mixinStandardHelpOptions = true)
public final class SettingsSetCommand extends BaseCommand {

  @Mixin private ApiArguments api = new ApiArguments();

  @Option(
      names = "--retain-ended",
      paramLabel = "DURATION",
      description =
          "How long to keep ended leases, for active leasequery and to reject late updates, such as 24h.")
  private @Nullable Duration retainEnded;

  @Option(
      names = "--retain-history",
      paramLabel = "DURATION",
      description =
          "How long to keep who held each lease, for bindery lease history, such as 90d or 6mo. Until it is set, it equals --retain-ended.")
  private @Nullable Duration retainHistory;

  @Option(
      names = "--source-silent-after",
      paramLabel = "DURATION",
      description =
          "Time without an update or heartbeat after which a source is marked silent, such as 15m.")
  private @Nullable Duration sourceSilentAfter;

  @Option(
      names = "--sweep-limit",
      paramLabel = "PERCENT",
      description = "A percentage, such as 10%%. " + NodeSettings.SWEEP_LIMIT_RULE)
  private @Nullable String sweepLimit;

  @Mixin private final Confirmation confirmation;

  public SettingsSetCommand(Invocation invocation) {
    confirmation = new Confirmation(invocation);
  }

  @Override
  public Integer call() throws CommandException, InterruptedException {
    SetSettingsRequest request = request();
    try (ServerList servers = api.servers()) {
      new PromptContext(confirmation, servers, api.timeout(), err())
          .promptIfRequired(context -> new RetentionPrompt(context).confirm(request));
      SetSettingsResponse response = new AdminClient(servers, api.timeout()).setSettings(request);
      printMessage(
          response.getUnchanged()
              ? "the cluster already has these settings; nothing has changed"
              : "settings changed at revision " + response.getRevision());
    } catch (ApiException e) {
      throw ApiErrors.ofChange(e, "bindery status");
    }
    return ExitCode.OK.number();
  }

  private SetSettingsRequest request() {
    SetSettingsRequest.Builder request = SetSettingsRequest.newBuilder();
    if (retainEnded != null) {
      request.setRetainEndedSeconds(seconds("--retain-ended", retainEnded));
    }
    if (retainHistory != null) {
      request.setRetainHistorySeconds(seconds("--retain-history", retainHistory));
    }
    if (sourceSilentAfter != null) {
      request.setSourceSilentAfterSeconds(seconds("--source-silent-after", sourceSilentAfter));
    }
    if (sweepLimit != null) {
      request.setSweepLimitPermille(permille(sweepLimit));
    }
    if (request.build().equals(SetSettingsRequest.getDefaultInstance())) {
      throw usageError("no setting given (expected one or more, see --help)");
    }
    return request.build();
  }

  private long seconds(String name, Duration duration) {
    if (duration.isZero() || !duration.equals(duration.truncatedTo(ChronoUnit.SECONDS))) {
      throw usageError(
          name + ": " + duration.toMillis() + " ms (expected whole seconds, 1s or more)");
    }
    return duration.toSeconds();
  }

  private int permille(String text) {
    try {
      return Quantity.PERMILLE.parse(text);
    } catch (IllegalArgumentException e) {
      throw usageError("--sweep-limit: " + e.getMessage());
    }
  }
}
