package bindery.kea.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class KeaControlSocketTest {
  private final Path socket;
  private final KeaControlSocket control;

  KeaControlSocketTest(@TempDir Path directory) {
    socket = directory.resolve("kea.sock");
    control = new KeaControlSocket(socket, Duration.ofMillis(500));
  }

  @Test
  void execute_result0_succeeds() throws IOException {
    try (FakeKeaControlSocket kea =
        new FakeKeaControlSocket(socket, "{ \"arguments\": { \"pid\": 7 }, \"result\": 0 }")) {
      assertThatCode(() -> control.execute("status-get")).doesNotThrowAnyException();
      assertThatCode(() -> control.execute("status-get")).doesNotThrowAnyException();
      assertThat(kea.commands).hasSize(2).allMatch(text -> text.contains("\"status-get\""));
    }
  }

  @Test
  void execute_arrayResponse_succeeds() throws IOException {
    try (FakeKeaControlSocket kea = new FakeKeaControlSocket(socket, "[ { \"result\": 0 } ]")) {
      assertThatCode(() -> control.execute("status-get")).doesNotThrowAnyException();
      assertThat(kea.commands).hasSize(1);
    }
  }

  @Test
  void execute_otherResponse_throwsWithReason() throws IOException {
    try (FakeKeaControlSocket kea = new FakeKeaControlSocket(socket, "{ \"result\": 1 }")) {
      assertThatThrownBy(() -> control.execute("status-get"))
          .hasMessage(socket + ": Kea refused status-get with result 1 (expected result 0)");
      kea.setResponse("what?");
      assertThatThrownBy(() -> control.execute("status-get"))
          .hasMessageContaining("Kea's response is not JSON");
      kea.setResponse("{ \"result\":");
      assertThatThrownBy(() -> control.execute("status-get"))
          .hasMessageContaining("Kea's response is not JSON");
      kea.setResponse("");
      assertThatThrownBy(() -> control.execute("status-get"))
          .hasMessageContaining("Kea did not respond within 500 ms");
    }
  }

  // Kea sends a response in pieces, without announcing its length.
  @Test
  void fetchConfig_bracketsInStrings_readsWholeResponse() throws IOException {
    String text = "{ \"result\": 0, \"arguments\": { \"Dhcp6\": { \"name\": \"]}\\\"}\" } } }";
    try (FakeKeaControlSocket kea = new FakeKeaControlSocket(socket, text)) {
      assertThat(control.fetchConfig().config().orElseThrow().global().path("name").asText())
          .isEqualTo("]}\"}");
      kea.setResponse("[ { \"result\": 2, \"text\": \"'config-get' command not supported.\" } ]");
      assertThatThrownBy(control::fetchConfig)
          .isInstanceOf(KeaRefusedException.class)
          .hasMessage(
              socket
                  + ": Kea refused config-get with result 2, 'config-get' command not supported."
                  + " (expected result 0)");
    }
  }

  @Test
  void execute_noListener_reportsSocketPath() {
    assertThatThrownBy(() -> control.execute("status-get"))
        .isInstanceOf(IOException.class)
        .hasMessageStartingWith(socket + ": ");
  }
}
