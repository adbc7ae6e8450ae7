package bindery.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.base.DurableFiles;
import bindery.model.Bytes;
import bindery.raft.ChildProcess;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataDirectoryTest {
  private static final String CLUSTER = "north";

  @Test
  void open_newDirectory_writesDurableMarker(@TempDir Path tmp) throws Exception {
    Path data = tmp.resolve("data");
    DirectoryMarker first;
    try (DataDirectory directory = DataDirectory.open(data, CLUSTER, "n1")) {
      first = directory.marker();
      assertThat(first.state()).isEqualTo(DirectoryMarker.State.NEW);
      assertThat(first.directoryId().size()).isEqualTo(16);
      directory.updateMarker(
          marker -> marker.withState(DirectoryMarker.State.ADMITTED).withCheckpoint(7));
    }
    try (DataDirectory directory = DataDirectory.open(data, CLUSTER, "n1")) {
      assertThat(directory.marker())
          .isEqualTo(first.withState(DirectoryMarker.State.ADMITTED).withCheckpoint(7));
    }
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(data)))
        .isEqualTo("rwx------");
  }

  @Test
  void open_otherCluster_isRefused(@TempDir Path tmp) throws Exception {
    DataDirectory.open(tmp, CLUSTER, "n1").close();
    assertThatThrownBy(() -> DataDirectory.open(tmp, "south", "n1"))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("belongs to cluster north (expected south)");
  }

  @Test
  void open_otherNode_isRefused(@TempDir Path tmp) throws Exception {
    DataDirectory.open(tmp, CLUSTER, "n1").close();
    assertThatThrownBy(() -> DataDirectory.open(tmp, CLUSTER, "n2"))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("belongs to node n1 (expected n2)");
  }

  @Test
  void open_dataWithoutMarker_isRefused(@TempDir Path tmp) throws Exception {
    Files.createDirectories(tmp.resolve("store").resolve("rows-0000000001"));
    assertThatThrownBy(() -> DataDirectory.open(tmp, CLUSTER, "n1"))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("the file \"member\" that identifies its node is missing");
  }

  @Test
  void open_corruptOrNewerMarker_isRefused(@TempDir Path tmp) throws Exception {
    Files.writeString(tmp.resolve("member"), "bindery-data 1\ncluster north\n");
    assertThatThrownBy(() -> DataDirectory.open(tmp, CLUSTER, "n1"))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("corrupt");
    Files.writeString(tmp.resolve("member"), "bindery-data 2\n");
    assertThatThrownBy(() -> DataDirectory.open(tmp, CLUSTER, "n1"))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("newer version");
  }

  @Test
  void open_twiceInOneProcess_isRefused(@TempDir Path tmp) throws Exception {
    try (DataDirectory locked = DataDirectory.open(tmp, CLUSTER, "n1")) {
      assertThatThrownBy(() -> DataDirectory.open(tmp, CLUSTER, "n1"))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("in use by process " + ProcessHandle.current().pid());
      assertThat(locked.path()).isEqualTo(tmp.toRealPath());
    }
    DataDirectory.open(tmp, CLUSTER, "n1").close();
  }

  @Test
  void open_lockedByAnotherProcess_isRefusedWithItsPid(@TempDir Path tmp) throws Exception {
    Process other = ChildProcess.start(LockHolder.class, tmp.toString());
    try (BufferedReader output =
        new BufferedReader(new InputStreamReader(other.getInputStream(), StandardCharsets.UTF_8))) {
      assertThat(output.readLine()).isEqualTo("held by n1");
      assertThatThrownBy(() -> DataDirectory.open(tmp, CLUSTER, "n1"))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("in use by process " + other.pid());
    } finally {
      other.destroyForcibly().waitFor();
    }
    DataDirectory.open(tmp, CLUSTER, "n1").close();
  }

  @Test
  void beginRun_leftoverTemporaryFiles_areDeleted(@TempDir Path tmp) throws Exception {
    Files.createDirectories(tmp.resolve("tmp").resolve("lent-1").resolve("rows"));
    try (DataDirectory directory = DataDirectory.open(tmp, CLUSTER, "n1")) {
      directory.beginRun();
      assertThat(DurableFiles.isEmpty(directory.tmp())).isTrue();
    }
  }

  @Test
  void knownMembers_firstIdOfAName_staysUntilMemberIsRemoved(@TempDir Path tmp) throws Exception {
    Bytes first = Bytes.parseHex("00112233");
    Bytes second = Bytes.parseHex("44556677");
    KnownMembers known = KnownMembers.open(tmp);
    assertThat(known.recognize("n2", first)).isTrue();
    assertThat(known.recognize("n2", second)).isFalse();
    KnownMembers reopened = KnownMembers.open(tmp);
    assertThat(reopened.recognize("n2", second)).isFalse();
    assertThat(reopened.recognize("n2", first)).isTrue();
    reopened.retain(Set.of("n1"));
    assertThat(KnownMembers.open(tmp).recognize("n2", second)).isTrue();
  }

  /** Locks a data directory until it is killed. */
  static final class LockHolder {
    private LockHolder() {}

    public static void main(String[] arguments) throws Exception {
      try (DataDirectory directory = DataDirectory.open(Path.of(arguments[0]), CLUSTER, "n1")) {
        directory.beginRun();
        System.out.println("held by " + directory.marker().node());
        System.in.read();
      }
    }
  }

  @Test
  void open_pathIsAFile_explainsWhatWasExpected(@TempDir Path temp) throws IOException {
    Path file = Files.createFile(temp.resolve("data"));
    assertThatThrownBy(() -> DataDirectory.open(file, "edge", "n1"))
        .isInstanceOf(IOException.class)
        .hasMessageStartingWith("cannot use the data directory " + file + ": ")
        .hasMessageContaining("expected a directory that this user can write to");
  }

  // An undetected change of a directory id would get a healthy member rejected.
  @Test
  void open_anyByteOfMarkerOrKnownMembersChanged_namesTheFile(@TempDir Path temp)
      throws IOException {
    Path data = temp.resolve("data");
    DataDirectory.open(data, CLUSTER, "n1").close();
    assertThat(KnownMembers.open(data).recognize("n2", Bytes.of(new byte[16]))).isTrue();
    for (String name : new String[] {"member", "known"}) {
      Path file = data.toRealPath().resolve(name);
      byte[] intact = Files.readAllBytes(file);
      for (int offset = 0; offset < intact.length; offset++) {
        byte[] corrupted = intact.clone();
        corrupted[offset] ^= 1;
        Files.write(file, corrupted);
        assertThatThrownBy(
                () -> {
                  DataDirectory.open(data, CLUSTER, "n1").close();
                  KnownMembers.open(data);
                })
            .as("byte %d of %s", offset, name)
            .isInstanceOf(IOException.class)
            .hasMessageContaining(name);
      }
      Files.write(file, intact);
    }
    DataDirectory.open(data, CLUSTER, "n1").close();
    assertThat(KnownMembers.open(data.toRealPath()).recognize("n2", Bytes.of(new byte[16])))
        .isTrue();
  }

  @Test
  void open_binaryMarker_namesTheFile(@TempDir Path temp) throws IOException {
    Path data = Files.createDirectory(temp.resolve("data"));
    Files.write(data.resolve("member"), new byte[] {(byte) 0xff, (byte) 0xfe, 1});
    assertThatThrownBy(() -> DataDirectory.open(data, "edge", "n1"))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("corrupt file " + data.toRealPath().resolve("member"));
  }
}
