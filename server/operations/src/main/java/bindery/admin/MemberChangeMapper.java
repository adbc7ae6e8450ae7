package bindery.admin;

import bindery.base.FutureFailure;
import bindery.base.Member;
import bindery.grpc.GrpcErrors;
import bindery.model.HostPort;
import bindery.raft.model.MemberChange;
import bindery.raft.model.ProposalException;
import bindery.v1.ChangeMembersRequest;
import bindery.v1.MemberAddress;
import io.grpc.Status;

/** Converts a gRPC request to a {@link MemberChange}, and its failure to a gRPC status. */
final class MemberChangeMapper {
  private MemberChangeMapper() {}

  /**
   * Validates and converts the request.
   *
   * @throws IllegalArgumentException naming the missing or malformed field and what was expected
   */
  static MemberChange fromRequest(ChangeMembersRequest request) {
    return switch (request.getChangeCase()) {
      case ADD ->
          new MemberChange.Add(
              checkName(request.getAdd().getName()), parseAddress(request.getAdd()));
      case PROMOTE -> new MemberChange.Promote(checkName(request.getPromote()));
      case REMOVE -> new MemberChange.Remove(checkName(request.getRemove()));
      case REPLACE -> {
        MemberAddress replacement = request.getReplace().getNewcomer();
        yield new MemberChange.Replace(
            checkName(request.getReplace().getName()),
            checkName(replacement.getName()),
            parseAddress(replacement));
      }
      case MOVE_LEADER ->
          new MemberChange.MoveLeader(
              request.getMoveLeader().isEmpty() ? "" : checkName(request.getMoveLeader()));
      case CHANGE_NOT_SET ->
          throw new IllegalArgumentException(
              "the request contains no membership change (expected add, promote, remove, replace or"
                  + " move_leader)");
    };
  }

  private static String checkName(String text) {
    if (!Member.isName(text)) {
      throw new IllegalArgumentException(
          "invalid member name \"" + text + "\" (expected " + Member.NAME_WORDS + ", such as n4)");
    }
    return text;
  }

  private static String parseAddress(MemberAddress member) {
    return HostPort.parse(member.getRaftAddress()).toString();
  }

  /**
   * Maps a failure to a status. Having no leader gets its own code, because nothing was changed.
   */
  static Status toStatus(Throwable failure) {
    return FutureFailure.cause(failure) instanceof ProposalException refused
            && refused.kind() == ProposalException.Kind.NO_LEADER
        ? Status.FAILED_PRECONDITION.withDescription(refused.getMessage())
        : GrpcErrors.of(failure);
  }
}
