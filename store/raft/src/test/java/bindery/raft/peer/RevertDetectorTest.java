package bindery.raft.peer;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.peer.v1.Starts;
import bindery.raft.storage.StartsFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what n1 concludes from the starts of n2, and of a copy from before n2's last start. */
final class RevertDetectorTest {
  private final RevertDetector n1;
  private final Starts original;
  private final Starts copy;

  RevertDetectorTest(@TempDir Path directory) throws IOException {
    Path ofOriginal = Files.createDirectory(directory.resolve("original"));
    Path ofCopy = Files.createDirectory(directory.resolve("copy"));
    n1 = new RevertDetector("n1", new StartsFile(directory));
    n1.onReply("n2", startN2(ofOriginal), /* hasData= */ true);
    Files.copy(ofOriginal.resolve("starts"), ofCopy.resolve("starts"));
    original = startN2(ofOriginal);
    copy = startN2(ofCopy);
  }

  private static Starts startN2(Path directory) throws IOException {
    return new RevertDetector("n2", new StartsFile(directory)).report();
  }

  @Test
  void learnStarts_memberThatMissedAJoin_noticesARevert(@TempDir Path directory)
      throws IOException {
    n1.onReply("n2", original, /* hasData= */ true);
    RevertDetector n3 = new RevertDetector("n3", new StartsFile(directory));

    n3.learnStarts(n1.report(), List.of("n1", "n2"));

    n3.onRequest("n2", copy);
    assertThat(n3.mayVoteFor("n2")).isFalse();
  }

  @Test
  void onUnlistedRequest_senderKnowsALaterStart_blocksOnlyItsOwnVotes(@TempDir Path directory)
      throws IOException {
    RevertDetector reverted = new RevertDetector("n2", new StartsFile(directory));
    assertThat(reverted.mayVoteFor("n4")).isFalse();

    reverted.onUnlistedRequest("n1", n1.report());
    reverted.onUnlistedRequest("n4", Starts.getDefaultInstance());

    assertThat(reverted.mayVoteFor("n1")).isFalse();
    assertThat(reverted.mayVoteFor("n4")).isTrue();
  }

  @Test
  void onRequest_fromCopy_doesNotRecordItsStart() {
    n1.onRequest("n2", copy);

    assertThat(RevertDetector.lacksKnownStart("n2", original, n1.report())).isFalse();
  }

  @Test
  void onRequest_ofOlderDirectory_blocksVotesOnlyUntilTheOriginalReplies() {
    n1.onReply("n2", original, /* hasData= */ true);

    n1.onRequest("n2", copy);
    assertThat(n1.mayVoteFor("n2")).isFalse();

    n1.onReply("n2", original, /* hasData= */ true);
    n1.onRequest("n2", copy);
    assertThat(n1.mayVoteFor("n2")).isTrue();
  }

  @Test
  void onRequest_whileRevertedDirectoryReplies_allowsNoVote() {
    n1.onReply("n2", original, /* hasData= */ true);
    n1.onReply("n2", copy, /* hasData= */ true);

    n1.onRequest("n2", original);

    assertThat(n1.mayVoteFor("n2")).isFalse();
  }

  @Test
  void onRequest_beforeAnyReply_allowsVotes() {
    assertThat(n1.mayVoteFor("n3")).isFalse();

    n1.onRequest("n3", original);

    assertThat(n1.mayVoteFor("n3")).isTrue();
  }
}
