package bindery.store.apply.story;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.AcceptSweep;
import bindery.log.v1.Barrier;
import bindery.log.v1.BeginSync;
import bindery.log.v1.Command;
import bindery.log.v1.EndSync;
import bindery.log.v1.Item;
import bindery.log.v1.Job;
import bindery.log.v1.OpenSession;
import bindery.log.v1.RemoveFeeder;
import bindery.log.v1.Result;
import bindery.log.v1.Settings;
import bindery.log.v1.Step;
import bindery.store.apply.ApplyFixture;
import bindery.store.source.SweepHolds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Turns each line of a {@link Story} into log entries for a real store, and collects the results.
 * It has no model of a server or of the rules: the story says what each feeder sends.
 */
final class StoryPlayer {
  // Shorter than a step of cluster time, which would put every server's clock in doubt.
  private static final long HEARTBEAT_SECONDS = 30;

  private static final Item BEGIN_REPLAY =
      Item.newBuilder().setBeginSync(BeginSync.newBuilder().setReplaysJournal(true)).build();
  private static final Item END_INCOMPLETE =
      Item.newBuilder().setEndSync(EndSync.newBuilder().setIncomplete(true)).build();

  private final ApplyFixture store;
  private final StoryClients clients = new StoryClients();
  private final Map<String, StoryHost> hosts = new LinkedHashMap<>();
  private final Map<Pattern, Function<MatchResult, List<String>>> sentences = new LinkedHashMap<>();
  private long now;

  private StoryPlayer(ApplyFixture store) {
    this.store = store;
    on("(\\S+) starts(?: as (partner|import|guest) of (\\S+))?(?:, clock (\\S+))?", this::start);
    on("(\\S+) takes over from (\\S+)", line -> takeOver(line.group(1), line.group(2)));
    on("(\\S+) restarts( after a loss)?", line -> host(line).restart(line.group(2) != null));
    on("(\\S+) stops heartbeats", line -> host(line).stopHeartbeats());
    on("(\\S+) sets clock (\\S+)", line -> host(line).setClockAhead(seconds(line, 2)));
    on("(\\S+) begins resync", line -> host(line).send(ApplyFixture.BEGIN_SYNC));
    on("(\\S+) begins replay", line -> host(line).send(BEGIN_REPLAY));
    on("(\\S+) ends (resync|replay)", line -> host(line).send(ApplyFixture.END_SYNC));
    on("(\\S+) ends (resync|replay), incomplete", line -> host(line).send(END_INCOMPLETE));
    on("(\\S+) grants to (\\d{1,4}) more clients", this::grantToMoreClients);
    on("operator approves (\\S+)", line -> approve(host(line)));
    on("operator removes (\\S+)", this::remove);
    on("operator sets retain-ended (\\S+)", line -> setRetainEnded(seconds(line, 1)));
    ask("(\\S+): (\\S+) (\\S+) ([^\\s,]+)(?:, ?(.+))?", line -> List.of(update(line)));
    ask("router", line -> clients.routes(store));
    ask("on hold", line -> clients.onHold(store));
    ask("disputed", line -> clients.disputed(store));
  }

  /**
   * Returns the story with the results that the store gives.
   *
   * @throws IllegalArgumentException for a line that is not understood, or that the store refuses
   */
  static Story play(Story story, Path directory) {
    try (ApplyFixture store = new ApplyFixture(directory)) {
      StoryPlayer player = new StoryPlayer(store);
      List<Story.Step> played = new ArrayList<>();
      for (Story.Step step : story.steps()) {
        try {
          played.add(new Story.Step(step.place(), step.text(), player.play(step.text())));
        } catch (IllegalArgumentException e) {
          throw new IllegalArgumentException(step.place() + ": " + e.getMessage(), e);
        }
      }
      assertThat(store.verify().errors()).isEmpty();
      return new Story(story.name(), played);
    }
  }

  private List<String> play(String text) {
    String[] timeAndRest = text.split(" ", 2);
    advanceTo(StoryTimes.parseTime(timeAndRest[0]));
    for (var sentence : sentences.entrySet()) {
      Matcher line = sentence.getKey().matcher(timeAndRest[timeAndRest.length - 1]);
      if (line.matches()) {
        List<String> results = sentence.getValue().apply(line);
        runJobs();
        return results;
      }
    }
    throw new IllegalArgumentException(
        "cannot read '%s'; see docs/internals/apply-rules.md#how-to-read-a-story".formatted(text));
  }

  private void on(String sentence, Consumer<MatchResult> action) {
    ask(
        sentence,
        line -> {
          action.accept(line);
          return List.of();
        });
  }

  private void ask(String sentence, Function<MatchResult, List<String>> question) {
    sentences.put(Pattern.compile(sentence), question);
  }

  private void advanceTo(long time) {
    if (time < now) {
      throw new IllegalArgumentException("the time is earlier than that of the line before");
    }
    do {
      now = hosts.isEmpty() ? time : Math.min(time, now + HEARTBEAT_SECONDS);
      store.setNow(now);
      apply(Command.newBuilder().setBarrier(Barrier.getDefaultInstance()));
      hosts.values().forEach(host -> host.sendHeartbeat(now));
    } while (now < time);
  }

  // Does at once what the leader does in the background: it finishes sweeps and checks holds.
  private void runJobs() {
    var unused = store.stepAll();
    for (Job job : store.jobs()) {
      if (SweepHolds.isHold(job)) {
        apply(
            Command.newBuilder()
                .setStep(Step.newBuilder().setJob(job.getId()).setCursor(job.getCursor())));
      }
    }
  }

  private void start(MatchResult line) {
    String name = line.group(1);
    if (hosts.containsKey(name)) {
      throw new IllegalArgumentException(name + " has already started (expected 'restarts')");
    }
    OpenSession.Builder open = StoryHost.session(name, name);
    if (line.group(2) != null) {
      StoryHost other = host(line.group(3));
      open.setSource(other.source()).setLongRunning(!line.group(2).equals("import"));
      if (line.group(2).equals("guest")) {
        // A former owner's own name now belongs to the new owner.
        open.setFeeder(name + ".guest").setGuestOf(other.feeder());
      }
    }
    hosts.put(name, new StoryHost(store, open, line.group(4) == null ? 0 : seconds(line, 4)));
  }

  private void takeOver(String name, String ownerName) {
    StoryHost owner = host(ownerName);
    StoryHost guest = hosts.get(name);
    OpenSession.Builder open =
        StoryHost.session(owner.source(), owner.feeder())
            .setTakesOver(true)
            .setFormerGuest(guest == null ? "" : guest.feeder());
    hosts.remove(ownerName);
    hosts.put(name, new StoryHost(store, open, guest == null ? 0 : guest.clockAheadSeconds()));
  }

  private String update(MatchResult line) {
    List<String> options =
        line.group(5) == null ? List.of() : List.of(line.group(5).split(", ?", -1));
    StoryHost host = host(line);
    return host.send(
        new StoryUpdate(
            line.group(2), clients.named(line.group(3)), line.group(4), options, timeAt(host)));
  }

  private void grantToMoreClients(MatchResult line) {
    StoryHost host = host(line);
    for (int i = 0; i < Integer.parseInt(line.group(2)); i++) {
      host.send(clients.grantToUnnamed(timeAt(host)));
    }
  }

  private void approve(StoryHost host) {
    apply(Command.newBuilder().setAcceptSweep(AcceptSweep.newBuilder().setSource(host.source())));
  }

  private void remove(MatchResult line) {
    StoryHost host = host(line);
    apply(
        Command.newBuilder()
            .setRemoveFeeder(
                RemoveFeeder.newBuilder().setSource(host.source()).setFeeder(host.feeder())));
    hosts.remove(line.group(1));
  }

  private void setRetainEnded(long seconds) {
    store.settings(Settings.newBuilder().setRetainEndedSeconds(seconds));
  }

  private void apply(Command.Builder command) {
    Result result = store.apply(command);
    if (result.hasRefusal()) {
      throw new IllegalArgumentException(result.getRefusal().getMessage());
    }
  }

  private long timeAt(StoryHost host) {
    return now + host.clockAheadSeconds();
  }

  private StoryHost host(MatchResult line) {
    return host(line.group(1));
  }

  private StoryHost host(String name) {
    StoryHost host = hosts.get(name);
    if (host == null) {
      throw new IllegalArgumentException(
          "%s is not running (expected one of %s)".formatted(name, hosts.keySet()));
    }
    return host;
  }

  private static long seconds(MatchResult line, int group) {
    return StoryTimes.parseDuration(line.group(group));
  }
}
