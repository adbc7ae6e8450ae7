package bindery.raft.peer;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.peer.v1.HelloReply.Verdict;
import bindery.peer.v1.Identity;
import bindery.raft.TestCluster;
import bindery.raft.storage.DataDirectory;
import bindery.raft.storage.DirectoryMarker;
import bindery.raft.storage.KnownMembers;
import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemberAdmissionTest {
  @Test
  void verify_eachKindOfCaller_returnsItsVerdict(@TempDir Path tmp) throws Exception {
    try (DataDirectory directory = DataDirectory.open(tmp, "north", "n1")) {
      MemberAdmission admission = admission(directory);
      assertThat(admission.verify(identity("north", "n2", 1))).isEqualTo(Verdict.WELCOME);
      assertThat(admission.verify(identity("north", "n2", 1))).isEqualTo(Verdict.WELCOME);
      assertThat(admission.verify(identity("north", "n2", 2))).isEqualTo(Verdict.OTHER_FOLDER);
      assertThat(admission.verify(identity("south", "n2", 1))).isEqualTo(Verdict.OTHER_CLUSTER);
      assertThat(admission.verify(identity("north", "x9", 1))).isEqualTo(Verdict.NOT_A_MEMBER);
      assertThat(admission(directory).verify(identity("north", "n2", 2)))
          .as("after a restart")
          .isEqualTo(Verdict.OTHER_FOLDER);
    }
  }

  @Test
  void recordAcceptance_byMajority_admitsDurably(@TempDir Path tmp) throws Exception {
    try (DataDirectory directory = DataDirectory.open(tmp, "north", "n1")) {
      MemberAdmission admission = admission(directory);
      admission.admitIfSoleVoter(3);
      admission.recordAcceptance("n2", 3);
      admission.recordAcceptance("n2", 3);
      assertThat(admission.isAdmitted()).as("two of five").isFalse();
      admission.recordAcceptance("n3", 3);
      assertThat(admission.isAdmitted()).isTrue();
    }
    assertThat(TestCluster.marker(tmp).state()).isEqualTo(DirectoryMarker.State.ADMITTED);
  }

  @Test
  void admitIfSoleVoter_singleNode_admits(@TempDir Path tmp) throws Exception {
    try (DataDirectory directory = DataDirectory.open(tmp, "north", "n1")) {
      MemberAdmission admission = admission(directory);
      admission.admitIfSoleVoter(1);
      assertThat(admission.isAdmitted()).isTrue();
    }
  }

  private static MemberAdmission admission(DataDirectory directory) throws Exception {
    KnownMembers known = KnownMembers.open(directory.path());
    return new MemberAdmission(
        directory,
        known,
        new DirectoryGate(directory.marker(), known),
        Set.of("n1", "n2", "n3")::contains);
  }

  private static Identity identity(String cluster, String node, int directoryId) {
    return Identity.newBuilder()
        .setCluster(cluster)
        .setNode(node)
        .setFolder(ByteString.copyFrom(new byte[] {(byte) directoryId}))
        .build();
  }
}
