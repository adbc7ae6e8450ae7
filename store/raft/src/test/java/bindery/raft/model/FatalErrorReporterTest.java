package bindery.raft.model;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.base.FileShortage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks the text of fatal error messages. */
final class FatalErrorReporterTest {
  private static final String TOO_MANY_FILES = "member.new: Too many open files";

  private final List<String> messages = new ArrayList<>();
  private final FatalErrorReporter fatal =
      new FatalErrorReporter(Path.of("/var/lib/bindery"), messages::add);

  @Test
  void report_tooManyOpenFiles_addsAdvice() {
    fatal.report("cannot write the list of known members to disk", new IOException(TOO_MANY_FILES));

    assertThat(messages)
        .singleElement()
        .asString()
        .contains(TOO_MANY_FILES)
        .endsWith(FileShortage.REMEDY);
  }

  @Test
  void report_causeContainsAdvice_doesNotRepeatIt() {
    fatal.report(
        "cannot flush the store", new IOException(TOO_MANY_FILES + "; " + FileShortage.REMEDY));

    assertThat(messages).singleElement().asString().containsOnlyOnce(FileShortage.REMEDY);
  }

  @Test
  void report_otherCause_addsNoAdvice() {
    fatal.report("cannot flush the store", new IOException("Input/output error"));

    assertThat(messages).singleElement().asString().endsWith("Input/output error");
  }
}
