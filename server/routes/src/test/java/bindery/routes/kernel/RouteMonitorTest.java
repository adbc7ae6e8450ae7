package bindery.routes.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the output format of {@code ip monitor}, and the end of its process. */
final class RouteMonitorTest {
  private record Recorder(List<String> events) implements RouteMonitor.Listener {
    @Override
    public void onRoute(KernelRoute route, boolean isDeleted) {
      events.add(
          (isDeleted ? "-" : "+") + route.route() + " " + route.protocol() + " " + route.metric());
    }

    @Override
    public void onInterfaceChange(String name, boolean mayHaveLostRoutes) {
      events.add(name + (mayHaveLostRoutes ? " down" : " up"));
    }

    @Override
    public void onMissedEvents() {
      events.add("missed");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          3fff::/56 via fe80::1 dev e1 proto 154 metric 2048 onlink | +3fff::/56 via fe80::1 dev e1 154 2048
          Deleted 7 3fff::/56 dev lo table 10 metric 1024 | -3fff::/56 via :: dev lo table 10 3 1024
          3fff:: dev e1 metric 1 | +3fff::/128 via :: dev e1 3 1
          default via fe80::1 dev e1 proto 9 metric 1024 | +::/0 via fe80::1 dev e1 9 1024
          5: e1@e2: <BROADCAST,MULTICAST> mtu 1500 state DOWN | e1 down
          5: e1: <NO-CARRIER,BROADCAST,UP> mtu 1500 state DOWN | e1 up
          Deleted 5: e1    inet6 fe80::2/64 scope link | e1 down
          5: e1    inet6 2001:db8::2/64 scope global dynamic | ''
          netlink receive error No buffer space available (105) | missed
          sh: 1: ip: not found | missed
          Deleted 3fff::/56 via fe80::1 dev table proto 154 | missed
          '' | missed
          """)
  void line_becomesAnEvent(String line, String expected) {
    List<String> events = new ArrayList<>();
    RouteMonitor.dispatch(line, new Recorder(events));

    assertThat(String.join(";", events)).isEqualTo(expected);
  }

  @Test
  void process_endsWhenItsInputCloses() throws Exception {
    Process shell =
        new IpCommand(List.of("sh", "-c", "echo $$; exec sleep 300")).startUntilInputCloses();
    try (BufferedReader output = shell.inputReader()) {
      ProcessHandle child = ProcessHandle.of(Long.parseLong(output.readLine())).orElseThrow();
      shell.getOutputStream().close();

      assertThat(shell.waitFor(1, TimeUnit.MINUTES)).isTrue();
      assertThat(child.isAlive()).isFalse();
    }
  }
}
