package bindery.deploy.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.PackagedProgram;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a node's files do not depend on the locale of its host. */
final class LocaleIT {
  @Test
  void node_localeWithOtherDigits_restarts(@TempDir Path directory) throws Exception {
    PackagedProgram program = PackagedProgram.unpack(directory);

    for (String run : List.of("first", "second")) {
      Path log = directory.resolve(run + ".log");
      NodeStartup.run(program, directory, log, "-Duser.language.format=fa");
      assertThat(log).content().contains("event=ready");
    }
  }
}
