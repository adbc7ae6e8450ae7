package bindery.raft;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.model.FileShortage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What an operator reads when a replica cannot go on. */
final class FatalTest {
  private static final String NO_FILE = "member.new: Too many open files";

  private final List<String> told = new ArrayList<>();
  private final Fatal fatal = new Fatal(Path.of("/var/lib/bindery"), told::add);

  @Test
  void report_forWantOfFiles_saysWhatToDo() {
    fatal.report("cannot write who the members are", new IOException(NO_FILE));

    assertThat(told).singleElement().asString().contains(NO_FILE).endsWith(FileShortage.REMEDY);
  }

  @Test
  void report_whoseCauseSaysWhatToDo_doesNotSayItAgain() {
    fatal.report("cannot flush the store", new IOException(NO_FILE + "; " + FileShortage.REMEDY));

    assertThat(told).singleElement().asString().containsOnlyOnce(FileShortage.REMEDY);
  }

  @Test
  void report_ofAnotherCause_saysNothingOfOpenFiles() {
    fatal.report("cannot flush the store", new IOException("Input/output error"));

    assertThat(told).singleElement().asString().endsWith("Input/output error");
  }
}
