package bindery.cli.admin;

import bindery.apiclient.ApiException;
import bindery.command.CommandException;
import bindery.util.Plural;
import bindery.v1.MemberStatus;
import java.util.ArrayList;
import java.util.List;

/** Asks the operator before a working voter is removed, which suggests a mistyped name. */
record MemberPrompt(PromptContext context) {
  void confirmRemoval(String name) throws ApiException, CommandException, InterruptedException {
    List<MemberStatus> voters =
        context.admin().status().getMembersList().stream()
            .filter(member -> !member.getLearner())
            .toList();
    if (voters.stream().noneMatch(voter -> voter.getName().equals(name) && voter.getReachable())) {
      return;
    }
    List<String> lines = new ArrayList<>();
    lines.add(
        "%s is running, and is one of %s. After its removal, it cannot rejoin with its name or data."
            .formatted(name, Plural.of(voters.size(), "voter")));
    voters.stream()
        .filter(voter -> !voter.getReachable())
        .forEach(voter -> lines.add(voter.getName() + " is unreachable, and would stay a member."));
    context.ask(lines, "Permanently remove " + name + "?");
  }
}
