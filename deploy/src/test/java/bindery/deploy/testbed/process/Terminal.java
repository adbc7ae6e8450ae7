package bindery.deploy.testbed.process;

import bindery.deploy.testbed.PackagedProgram;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Runs a shell command on a pseudo-terminal, with the packaged program on the PATH. */
public final class Terminal implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int CTRL_C = 3;

  private final RestartableProcess process;
  private final OutputStream keyboard;

  /** Starts the command. The screen's content is kept in a new file in the directory. */
  public Terminal(PackagedProgram program, Path directory, String command) throws IOException {
    process =
        new RestartableProcess(
            "terminal",
            // A build that runs in the background ignores SIGINT, and its children inherit that.
            List.of("env", "--default-signal=INT", "script", "-qefc", command, "/dev/null"),
            Map.of(
                "PATH", program.binDirectory() + ":" + System.getenv("PATH"), "SHELL", "/bin/sh"),
            Files.createTempFile(directory, "terminal", ".log"));
    keyboard = process.startWithInput();
  }

  public void awaitText(String text) {
    process.awaitLog(text);
  }

  public void pressCtrlC() throws IOException {
    keyboard.write(CTRL_C);
    keyboard.flush();
  }

  /** Waits for the command to end, and returns all that it has shown. */
  public String awaitScreen() {
    var unused = process.awaitExit(TIMEOUT);
    return process.log().replace("\r", "");
  }

  @Override
  public void close() {
    process.close();
  }
}
