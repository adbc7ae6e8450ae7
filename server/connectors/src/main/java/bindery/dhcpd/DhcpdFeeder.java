package bindery.dhcpd;

import bindery.apiclient.ServerList;
import bindery.feeder.FeederEnvironment;
import bindery.feeder.tail.LeaseFileTailer;
import bindery.feeder.tail.TailerOptions;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Assembles {@code bindery feed dhcpd --follow} from the lease file and the fixed hosts. */
public final class DhcpdFeeder implements LeaseFileTailer.ServerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(DhcpdFeeder.class);

  private final TailerOptions options;
  private final FeederEnvironment environment;
  private final FixedHosts hosts;
  private final DhcpdLeaseJournal journal;

  /** Creates the feeder. Without {@code config}, it reads the default file, if there is one. */
  public DhcpdFeeder(TailerOptions options, Optional<Path> config, FeederEnvironment environment) {
    this.options = options;
    this.environment = environment;
    hosts =
        new FixedHosts(
            config.or(() -> FixedHosts.defaultConfig(options.file())), options.stateFile("hosts"));
    journal =
        new DhcpdLeaseJournal(
            options.file(), hosts, options.pollInterval(), environment.scheduler());
  }

  /** Returns the tailer for the caller to run; see its constructor. Call it once. */
  public LeaseFileTailer newTailer(
      ServerList servers, ServerList adminServers, Consumer<String> reporter) {
    LeaseFileTailer tailer =
        new LeaseFileTailer(options, journal, this, servers, adminServers, reporter, environment);
    journal.connect(
        tailer.runtime().guard()::isWaiting,
        loss -> tailer.switchTo(options.file(), journal, loss));
    return tailer;
  }

  @Override
  public String type() {
    return "dhcpd";
  }

  @Override
  public void start(LeaseFileTailer tailer) {
    tailer
        .runtime()
        .reportFindings(
            () -> Stream.concat(tailer.findings().stream(), hosts.findings().stream()).toList(),
            reason ->
                LOG.warn(
                    "event=row_warning {}; the nodes do not warn about an unreadable row or a kept"
                        + " import until a retry succeeds",
                    reason));
  }
}
