package bindery.feed.link;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Command;
import bindery.log.v1.DeleteLink;
import bindery.log.v1.Refusal;
import bindery.log.v1.Result;
import bindery.v1.ChangeLinksResponse;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the retry of link changes, using a log that the test completes manually. */
final class LinkChangePipelineTest {
  private static final Result REFUSED =
      Result.newBuilder()
          .setRefusal(Refusal.newBuilder().setCode(Refusal.Code.CONFLICT).setMessage("not yet"))
          .build();

  private final List<String> proposed = new ArrayList<>();
  private final List<CompletableFuture<Result>> results = new ArrayList<>();
  private final RecordingObserver observer = new RecordingObserver();

  private static final class RecordingObserver implements StreamObserver<ChangeLinksResponse> {
    private final List<Object> events = new ArrayList<>();

    @Override
    public void onNext(ChangeLinksResponse response) {
      events.add(response.getRevision());
    }

    @Override
    public void onError(Throwable failure) {
      events.add(Status.fromThrowable(failure).getCode());
    }

    @Override
    public void onCompleted() {
      events.add("completed");
    }
  }

  private void start(int count) {
    List<Command> changes =
        IntStream.range(0, count)
            .mapToObj(
                number ->
                    Command.newBuilder()
                        .setDeleteLink(DeleteLink.newBuilder().setName("l" + number))
                        .build())
            .toList();
    new LinkChangePipeline(
            command -> {
              proposed.add(command.getDeleteLink().getName());
              results.add(new CompletableFuture<>());
              return results.get(results.size() - 1);
            },
            changes,
            observer)
        .start();
  }

  private void complete(int index, Result result) {
    results.get(index).complete(result);
  }

  private static Result applied(long revision) {
    return Result.newBuilder().setRevision(revision).build();
  }

  @Test
  void pipeline_oneChangeReordered_retriesItOnce() {
    start(3);
    complete(1, REFUSED);
    complete(0, applied(7));
    assertThat(proposed).containsExactly("l0", "l1", "l2");
    complete(2, applied(8));

    assertThat(proposed).containsExactly("l0", "l1", "l2", "l1");
    complete(3, applied(9));
    assertThat(observer.events).containsExactly(9L, "completed");
  }

  @Test
  void pipeline_retryRefused_failsWithAborted() {
    start(2);
    complete(0, REFUSED);
    complete(1, applied(7));
    complete(2, REFUSED);

    assertThat(observer.events).containsExactly(Status.Code.ABORTED);
  }
}
