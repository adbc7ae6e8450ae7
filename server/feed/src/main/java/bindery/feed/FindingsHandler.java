package bindery.feed;

import bindery.base.PlainName;
import bindery.grpc.ApiCaller;
import bindery.grpc.Proposer;
import bindery.grpc.UnaryProposal;
import bindery.log.v1.Command;
import bindery.log.v1.ReportFindings;
import bindery.v1.Finding;
import bindery.v1.ReportFindingsRequest;
import bindery.v1.ReportFindingsResponse;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.regex.Pattern;

/** Validates a feeder's findings about its DHCPv6 server, and proposes them. */
final class FindingsHandler {
  private static final int FINDINGS_MAX = 16;
  private static final Pattern MESSAGE = Pattern.compile("\\P{Cc}{1,1000}");

  private FindingsHandler() {}

  static void handle(
      Proposer proposer,
      ReportFindingsRequest request,
      ApiCaller caller,
      StreamObserver<ReportFindingsResponse> response) {
    Status status = validate(request, caller);
    if (!status.isOk()) {
      response.onError(status.asRuntimeException());
      return;
    }
    ReportFindings.Builder report =
        ReportFindings.newBuilder().setSource(request.getSource()).setFeeder(request.getFeeder());
    for (Finding finding : request.getFindingsList()) {
      report
          .addFindingsBuilder()
          .setName(finding.getName())
          .setMessage(finding.getMessage())
          .setHidesLeases(finding.getHidesLeases() || finding.getMissesUpdates())
          .setMissesUpdates(finding.getMissesUpdates());
    }
    UnaryProposal.propose(
        proposer,
        Command.newBuilder().setReportFindings(report),
        response,
        result -> ReportFindingsResponse.getDefaultInstance());
  }

  private static Status validate(ReportFindingsRequest request, ApiCaller caller) {
    if (!PlainName.matches(request.getSource()) || !PlainName.matches(request.getFeeder())) {
      return Status.INVALID_ARGUMENT.withDescription(
          "invalid source or feeder (expected " + PlainName.WORDS + ")");
    }
    if (!caller.mayFeedAs(request.getSource())) {
      return caller.deny(
          "report findings of source " + request.getSource(),
          "a certificate that names this source");
    }
    if (request.getFindingsCount() > FINDINGS_MAX) {
      return Status.INVALID_ARGUMENT.withDescription(
          "too many findings (expected at most " + FINDINGS_MAX + ")");
    }
    for (Finding finding : request.getFindingsList()) {
      if (!PlainName.matches(finding.getName())) {
        return Status.INVALID_ARGUMENT.withDescription(
            "invalid name of a finding (expected " + PlainName.WORDS + ")");
      }
      if (!MESSAGE.matcher(finding.getMessage()).matches()) {
        return Status.INVALID_ARGUMENT.withDescription(
            "invalid message of finding "
                + finding.getName()
                + " (expected 1..1000 characters, and no control character)");
      }
    }
    return Status.OK;
  }
}
