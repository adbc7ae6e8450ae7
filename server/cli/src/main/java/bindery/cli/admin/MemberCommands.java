package bindery.cli.admin;

import bindery.apiclient.AdminClient;
import bindery.apiclient.ApiException;
import bindery.apiclient.ServerList;
import bindery.argument.ArgumentConverters.Name;
import bindery.argument.ArgumentConverters.RaftEndpoint;
import bindery.cli.api.ApiArguments;
import bindery.cli.api.ApiErrors;
import bindery.command.CommandException;
import bindery.command.ExitCode;
import bindery.v1.ChangeMembersRequest;
import bindery.v1.MemberAddress;
import bindery.v1.ReplaceMember;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Implements the commands that add, promote, remove or replace a cluster member, or transfer
 * leadership.
 */
public abstract sealed class MemberCommands implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Mixin private ApiArguments api = new ApiArguments();

  abstract ChangeMembersRequest request();

  abstract String successMessage();

  /** Lets a subclass record the cluster's state before the change. */
  void beforeChange(AdminClient admin) throws InterruptedException {}

  /** Returns the success message; overridden when it depends on the cluster's new state. */
  String successMessage(AdminClient admin) throws InterruptedException {
    return successMessage();
  }

  @Override
  public final Integer call() throws CommandException, InterruptedException {
    PrintWriter err = spec.commandLine().getErr();
    try (ServerList servers = api.servers()) {
      AdminClient admin = new AdminClient(servers, api.timeout());
      beforeChange(admin);
      var unused = admin.changeMembers(request());
      err.println(successMessage(admin));
    } catch (ApiException e) {
      throw ApiErrors.ofChange(e, "bindery member list");
    }
    err.flush();
    return ExitCode.OK.number();
  }

  private static MemberAddress address(Name name, RaftEndpoint address) {
    return MemberAddress.newBuilder().setName(name.text()).setRaftAddress(address.text()).build();
  }

  @Command(
      name = "add",
      description = {
        "Has a node take the log as a learner, which has no vote yet. It must run already, with a new"
            + " name, an empty data folder and join: true.",
        "It fetches a copy of the store first. That goes on if the time is over before."
      },
      footer = {"", "Example: bindery member add n4 10.0.0.4:5471 --server n1"},
      mixinStandardHelpOptions = true)
  public static final class Add extends MemberCommands {
    @Parameters(index = "0", paramLabel = "NAME", description = "The newcomer's name.")
    private Name name = new Name("");

    @Parameters(index = "1", paramLabel = "HOST:PORT", description = "Its Raft endpoint.")
    private RaftEndpoint address = new RaftEndpoint("");

    @Override
    ChangeMembersRequest request() {
      return ChangeMembersRequest.newBuilder().setAdd(address(name, address)).build();
    }

    @Override
    String successMessage() {
      return name.text() + " is a learner; bindery member promote " + name.text() + " lets it vote";
    }
  }

  @Command(
      name = "promote",
      description = "Has a learner vote, once it is near the end of the log.",
      footer = {"", "Example: bindery member promote n4 --server n1"},
      mixinStandardHelpOptions = true)
  public static final class Promote extends MemberCommands {
    @Parameters(index = "0", paramLabel = "NAME", description = "The learner's name.")
    private Name name = new Name("");

    @Override
    ChangeMembersRequest request() {
      return ChangeMembersRequest.newBuilder().setPromote(name.text()).build();
    }

    @Override
    String successMessage() {
      return name.text() + " votes";
    }
  }

  @Command(
      name = "remove",
      description = {
        "Has a member go, for good: its data folder is of no more use. Refused for the one that leads,"
            + " and if of those left no majority is up."
      },
      footer = {"", "Example: bindery member remove n4 --server n1"},
      mixinStandardHelpOptions = true)
  public static final class Remove extends MemberCommands {
    @Parameters(index = "0", paramLabel = "NAME", description = "The member's name.")
    private Name name = new Name("");

    @Override
    ChangeMembersRequest request() {
      return ChangeMembersRequest.newBuilder().setRemove(name.text()).build();
    }

    @Override
    String successMessage() {
      return name.text() + " is no member any more";
    }
  }

  @Command(
      name = "replace",
      description = {
        "Has a newcomer vote in the place of a member, dead or alive: adds it, waits until it is near"
            + " the end of the log, and lets it vote in the step in which the other goes.",
        "The newcomer must run already, with a new name, an empty data folder and join: true. Asked"
            + " again it goes on where it was."
      },
      footer = {"", "Example: bindery member replace n3 n4 10.0.0.4:5471 --server n1"},
      mixinStandardHelpOptions = true)
  public static final class Replace extends MemberCommands {
    @Parameters(index = "0", paramLabel = "NAME", description = "The member that goes.")
    private Name name = new Name("");

    @Parameters(index = "1", paramLabel = "NEWCOMER", description = "The newcomer's name.")
    private Name replacement = new Name("");

    @Parameters(
        index = "2",
        paramLabel = "HOST:PORT",
        description = "The newcomer's Raft endpoint.")
    private RaftEndpoint address = new RaftEndpoint("");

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
      return replacement.text() + " votes in the place of " + name.text();
    }
  }

  @Command(
      name = "move-leader",
      description = {
        "Has another voter lead, such as before its machine is taken down. Without a name: the one"
            + " nearest to the end of the log."
      },
      footer = {"", "Example: bindery move-leader n2 --server n1"},
      mixinStandardHelpOptions = true)
  public static final class MoveLeader extends MemberCommands {
    private static final Duration NEW_LEADER_TIMEOUT = Duration.ofSeconds(3);
    private static final long POLL_MILLIS = 100;

    @Parameters(index = "0", arity = "0..1", paramLabel = "NAME", description = "Who is to lead.")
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
      return name == null ? "another member leads" : name.text() + " leads";
    }

    /** Polls briefly, because the node learns of the new leader shortly after the transfer. */
    @Override
    String successMessage(AdminClient admin) throws InterruptedException {
      long deadline = System.nanoTime() + NEW_LEADER_TIMEOUT.toNanos();
      while (name == null && System.nanoTime() - deadline < 0) {
        String leader = leader(admin);
        if (!leader.isEmpty() && !leader.equals(previousLeader)) {
          return leader
              + " leads"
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
