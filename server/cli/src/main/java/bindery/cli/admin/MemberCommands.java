package bindery.cli.admin;

import bindery.apiclient.AdminClient;
import bindery.apiclient.ApiException;
import bindery.apiclient.ServerList;
import bindery.argument.ArgumentConverters.Name;
import bindery.argument.ArgumentConverters.RaftEndpoint;
import bindery.cli.api.ApiArguments;
import bindery.cli.api.ApiErrors;
import bindery.command.BaseCommand;
import bindery.command.CommandException;
import bindery.command.Confirmation;
import bindery.command.ExitCode;
import bindery.command.Invocation;
import bindery.v1.ChangeMembersRequest;
import bindery.v1.MemberAddress;
import bindery.v1.MemberStatus;
import bindery.v1.ReplaceMember;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * Implements the commands that add, promote, remove or replace a cluster member, or transfer
 * leadership.
 */
public abstract sealed class MemberCommands extends BaseCommand {

  private static final String CONFIRMATION_HELP =
      "On a terminal, it asks before it removes a voter that is running.";

  @Mixin private ApiArguments api = new ApiArguments();

  abstract ChangeMembersRequest request();

  abstract String successMessage();

  /** Returns normally if the request may be sent. */
  void confirm(ServerList servers, Duration timeout)
      throws ApiException, CommandException, InterruptedException {}

  /** Returns whether this member shows that the change has been made before. */
  boolean isResultOfChange(MemberStatus member) {
    return false;
  }

  /** Lets a subclass record the cluster's state before the change. */
  void beforeChange(AdminClient admin) throws InterruptedException {}

  /** Returns the success message; overridden when it depends on the cluster's new state. */
  String successMessage(AdminClient admin) throws InterruptedException {
    return successMessage();
  }

  @Override
  public final Integer call() throws CommandException, InterruptedException {
    try (ServerList servers = api.servers()) {
      confirm(servers, api.timeout());
      AdminClient admin = new AdminClient(servers, api.timeout());
      beforeChange(admin);
      printMessage(change(admin));
    } catch (ApiException e) {
      throw ApiErrors.ofChange(e, "bindery member list");
    }
    return ExitCode.OK.number();
  }

  // The leader refuses a repeated change. The members are read only then, so that a cluster without
  // a leader and a caller without permission still get their errors.
  private String change(AdminClient admin) throws ApiException, InterruptedException {
    try {
      var unused = admin.changeMembers(request());
      return successMessage(admin);
    } catch (ApiException e) {
      if (!e.isInvalidRequest()) {
        throw e;
      }
      return admin.status().getMembersList().stream()
          .filter(this::isResultOfChange)
          .findFirst()
          .map(MemberCommands::describeUnchanged)
          .orElseThrow(() -> e);
    }
  }

  private static String describeUnchanged(MemberStatus member) {
    String text =
        "%s is already a %s; nothing has changed"
            .formatted(member.getName(), member.getLearner() ? "learner" : "voter");
    return member.getReachable()
        ? text
        : "%s%nWarning: %s is unreachable; if it has lost its data, use bindery member replace"
            .formatted(text, member.getName());
  }

  private static MemberAddress address(Name name, RaftEndpoint address) {
    return MemberAddress.newBuilder().setName(name.text()).setRaftAddress(address.text()).build();
  }

  @Command(
      name = "add",
      description = {
        "Adds a node to the cluster as a learner (a non-voting member). The node must already be"
            + " running, with a new name and an empty data directory.",
        "The node first downloads a checkpoint of the store. The download continues if this command"
            + " times out."
      },
      footer = {"", "Example: bindery member add n4 10.0.0.4:5471 --server n1"},
      mixinStandardHelpOptions = true)
  public static final class Add extends MemberCommands {
    @Parameters(index = "0", paramLabel = "NAME", description = "Name of the new member.")
    private Name name = new Name("");

    @Parameters(
        index = "1",
        paramLabel = "HOST:PORT",
        description = "Raft address of the new member.")
    private RaftEndpoint address = new RaftEndpoint("");

    @Override
    ChangeMembersRequest request() {
      return ChangeMembersRequest.newBuilder().setAdd(address(name, address)).build();
    }

    @Override
    boolean isResultOfChange(MemberStatus member) {
      return member.getName().equals(name.text()) && member.getRaftAddress().equals(address.text());
    }

    @Override
    String successMessage() {
      return name.text()
          + " is now a learner; to make it a voter, run: bindery member promote "
          + name.text();
    }
  }

  @Command(
      name = "promote",
      description = "Promotes a learner to a voter. Fails if it has not caught up with the leader.",
      footer = {"", "Example: bindery member promote n4 --server n1"},
      mixinStandardHelpOptions = true)
  public static final class Promote extends MemberCommands {
    @Parameters(index = "0", paramLabel = "NAME", description = "Name of the learner.")
    private Name name = new Name("");

    @Override
    ChangeMembersRequest request() {
      return ChangeMembersRequest.newBuilder().setPromote(name.text()).build();
    }

    @Override
    boolean isResultOfChange(MemberStatus member) {
      return member.getName().equals(name.text()) && !member.getLearner();
    }

    @Override
    String successMessage() {
      return name.text() + " is now a voter";
    }
  }

  @Command(
      name = "remove",
      description = {
        "Permanently removes a member. Its data directory cannot be reused. Fails if the member is"
            + " the leader, or if the remaining members would have no quorum.",
        CONFIRMATION_HELP
      },
      footer = {"", "Example: bindery member remove n4 --server n1"},
      mixinStandardHelpOptions = true)
  public static final class Remove extends MemberCommands {
    @Parameters(index = "0", paramLabel = "NAME", description = "Name of the member.")
    private Name name = new Name("");

    @Mixin private final Confirmation confirmation;

    public Remove(Invocation invocation) {
      confirmation = new Confirmation(invocation);
    }

    @Override
    void confirm(ServerList servers, Duration timeout)
        throws ApiException, CommandException, InterruptedException {
      new PromptContext(confirmation, servers, timeout, err())
          .promptIfRequired(context -> new MemberPrompt(context).confirmRemoval(name.text()));
    }

    @Override
    ChangeMembersRequest request() {
      return ChangeMembersRequest.newBuilder().setRemove(name.text()).build();
    }

    @Override
    String successMessage() {
      return name.text() + " was removed from the cluster";
    }
  }

  @Command(
      name = "replace",
      description = {
        "Replaces a running or failed member with a new node. Adds the node, waits until it has"
            + " caught up, then promotes it and removes the old member.",
        "The new node must already be running, with a new name and an empty data directory."
            + " To resume after an interruption, run the command again.",
        CONFIRMATION_HELP
      },
      footer = {"", "Example: bindery member replace n3 n4 10.0.0.4:5471 --server n1"},
      mixinStandardHelpOptions = true)
  public static final class Replace extends MemberCommands {
    @Parameters(index = "0", paramLabel = "NAME", description = "Name of the member to remove.")
    private Name name = new Name("");

    @Parameters(index = "1", paramLabel = "NEWCOMER", description = "Name of the new member.")
    private Name replacement = new Name("");

    @Parameters(
        index = "2",
        paramLabel = "HOST:PORT",
        description = "Raft address of the new member.")
    private RaftEndpoint address = new RaftEndpoint("");

    @Mixin private final Confirmation confirmation;

    public Replace(Invocation invocation) {
      confirmation = new Confirmation(invocation);
    }

    @Override
    void confirm(ServerList servers, Duration timeout)
        throws ApiException, CommandException, InterruptedException {
      new PromptContext(confirmation, servers, timeout, err())
          .promptIfRequired(context -> new MemberPrompt(context).confirmRemoval(name.text()));
    }

    @Override
    ChangeMembersRequest request() {
      return ChangeMembersRequest.newBuilder()
          .setReplace(
              ReplaceMember.newBuilder()
                  .setName(name.text())
                  .setNewcomer(address(replacement, address)))
          .build();
    }

    @Override
    String successMessage() {
      return replacement.text() + " has replaced " + name.text() + " as a voter";
    }
  }

  @Command(
      name = "move-leader",
      description = {
        "Transfers leadership to another voter. Use it before you shut down the leader's machine."
      },
      footer = {"", "Example: bindery move-leader n2 --server n1"},
      mixinStandardHelpOptions = true)
  public static final class MoveLeader extends MemberCommands {
    private static final Duration NEW_LEADER_TIMEOUT = Duration.ofSeconds(3);
    private static final long POLL_MILLIS = 100;

    @Parameters(
        index = "0",
        arity = "0..1",
        paramLabel = "NAME",
        description = "Name of the new leader. Default: the voter with the most up-to-date log.")
    private @Nullable Name name;

    @Override
    ChangeMembersRequest request() {
      return ChangeMembersRequest.newBuilder()
          .setMoveLeader(name == null ? "" : name.text())
          .build();
    }

    // Empty if a target was named, or the previous leader is unknown.
    private String previousLeader = "";

    @Override
    void beforeChange(AdminClient admin) throws InterruptedException {
      previousLeader = name == null ? leader(admin) : "";
    }

    @Override
    String successMessage() {
      return name == null ? "another member is now the leader" : name.text() + " is now the leader";
    }

    /** Polls briefly, because the node learns of the new leader shortly after the transfer. */
    @Override
    String successMessage(AdminClient admin) throws InterruptedException {
      long deadline = System.nanoTime() + NEW_LEADER_TIMEOUT.toNanos();
      while (name == null && System.nanoTime() - deadline < 0) {
        String leader = leader(admin);
        if (!leader.isEmpty() && !leader.equals(previousLeader)) {
          return leader
              + " is now the leader"
              + (previousLeader.isEmpty() ? "" : " instead of " + previousLeader);
        }
        Thread.sleep(POLL_MILLIS);
      }
      return successMessage();
    }

    private static String leader(AdminClient admin) throws InterruptedException {
      try {
        return admin.status().getLeader();
      } catch (ApiException e) {
        return "";
      }
    }
  }
}
