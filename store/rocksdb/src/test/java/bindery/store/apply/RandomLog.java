package bindery.store.apply;

import static bindery.store.BindingStore.LEVEL_MIN;
import static bindery.store.BindingStore.LEVEL_SUPPORTED;
import static bindery.store.apply.LogEntryArbitraries.FEEDERS;

import bindery.log.v1.Command;
import bindery.log.v1.Feeder;
import bindery.log.v1.Group;
import bindery.log.v1.GroupResult;
import bindery.log.v1.Item;
import bindery.log.v1.Job;
import bindery.log.v1.OpenSession;
import bindery.log.v1.Result;
import bindery.log.v1.Step;
import bindery.log.v1.Sweep;
import bindery.store.BindingStore;
import bindery.store.StoreView;
import bindery.store.apply.LogEntryArbitraries.FeederName;
import bindery.store.apply.job.JobLimits;
import bindery.store.apply.job.JobStepRunner;
import bindery.store.model.EntryLimits;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * Generates a log with every kind of entry from a seed, and applies it to a store. Like a real
 * node, it reads sessions, jobs and conflicts from that store, so it needs no model of the rules.
 *
 * <p>The seed also decides how many feeders there are, whether one is a guest, whether clocks go
 * wrong, and whether entries are split into several writes. Every third log begins at the lowest
 * level, and raises it in one of its first {@value #LENGTH} entries.
 */
public final class RandomLog {
  public static final int LENGTH = 60;

  /** So small that jobs need several steps, and that sweeps of a few leases are held. */
  static final JobLimits JOB_LIMITS = new JobLimits(4, 1_000, 2, 1);

  static final int SWEEP_LIMIT_PERMILLE = 100;

  static final FeederName GUEST = new FeederName("kea", "guest");

  private static final int DAY = 86_400;
  private static final int FIRST_RANDOM_ENTRY = 3;

  private final Dice dice;
  private final ExchangeGenerator exchanges;
  private final AdminEntryGenerator admin;
  private final boolean hasWrongClocks;
  private final boolean reportsClocks;
  private final boolean splitsEntries;
  private final boolean hasTwoHosts;
  // The index of the entry that sets the highest level.
  private final int finalizeIndex;
  private final List<FeederName> feeders;
  private final Map<FeederName, Integer> clockErrors = new HashMap<>();
  private final List<Entry> entries = new ArrayList<>();

  // The true time, in seconds since 1970.
  private long now = ApplyFixture.START + ApplyFixture.NOW;
  private int clusterClockError;

  /**
   * Describes one applied entry.
   *
   * @param sent the command before a node replaced its unchanged exchanges
   */
  public record Entry(Command command, Command sent, Result result) {}

  public RandomLog(long seed) {
    dice = new Dice(seed);
    exchanges = new ExchangeGenerator(dice);
    admin = new AdminEntryGenerator(dice);
    hasWrongClocks = dice.oneIn(3);
    reportsClocks = !dice.oneIn(4);
    splitsEntries = dice.oneIn(5);
    feeders = new ArrayList<>(FEEDERS.subList(dice.below(2), 2 + dice.below(2)));
    hasTwoHosts = dice.oneIn(2);
    if (hasTwoHosts) {
      feeders.add(dice.below(feeders.size() + 1), GUEST);
    }
    finalizeIndex =
        seed % 3 == 0 ? new SplittableRandom(seed).nextInt(FIRST_RANDOM_ENTRY, LENGTH) : 0;
  }

  /** Opens a store with the limits that this log needs. */
  public BindingStore open(Path directory) {
    return open(directory, splitsEntries);
  }

  static BindingStore open(Path directory, boolean splitsEntries) {
    return BindingStore.open(
        directory,
        ApplyFixture.SMALL,
        new LogEntryApplier(
            JOB_LIMITS,
            splitsEntries
                ? new EntryLimits(EntryLimits.IDS_MAX, 2_500, 4_000, 1, 1_000, 250, 3_000)
                : EntryLimits.STANDARD));
  }

  boolean splitsEntries() {
    return splitsEntries;
  }

  /** Returns the entries so far. Their positions are their Raft indexes. */
  List<Entry> entries() {
    return entries;
  }

  /** Applies the next entry to the store, which must have exactly the earlier ones. */
  @CanIgnoreReturnValue
  public Entry applyNext(BindingStore store) {
    advanceClocks();
    Command sent;
    Command command;
    try (StoreView view = store.view()) {
      sent = next(view).setLevel(1).setProposedAtMillis(1_000 * (now + clusterClockError)).build();
      command = replaceUnchanged(sent, view);
    }
    Entry entry = new Entry(command, sent, store.apply(1, entries.size(), command));
    for (GroupResult group : entry.result().getApply().getGroupsList()) {
      group.getItemsList().forEach(item -> item.getConflictsList().forEach(exchanges::onConflict));
    }
    entries.add(entry);
    return entry;
  }

  private void advanceClocks() {
    now += dice.oneIn(60) ? dice.pick(100, 2_000) : dice.pick(0, 0, 1, 1, 3, 10, 20);
    if (hasWrongClocks && dice.oneIn(12)) {
      int error = dice.pick(0, 0, 0, -2 * DAY, -100, -8, 8, 100, 7_200);
      if (dice.oneIn(3)) {
        clusterClockError = error;
      } else {
        clockErrors.put(dice.pick(feeders), error);
      }
    }
  }

  private Command.Builder next(StoreView view) {
    Command.Builder command = Command.newBuilder();
    if (entries.isEmpty()) {
      return admin.bootstrap(finalizeIndex == 0 ? LEVEL_SUPPORTED : LEVEL_MIN);
    }
    if (entries.size() == finalizeIndex) {
      return ApplyFixture.level(LEVEL_SUPPORTED);
    }
    if (entries.size() < FIRST_RANDOM_ENTRY) {
      return command.setPutLink(admin.putLink(entries.size(), view));
    }
    if (!view.jobs().isEmpty()) {
      Job job = dice.pick(view.jobs());
      if (dice.oneIn(job.getSweep().getPhase() == Sweep.Phase.HELD ? 5 : 2)) {
        return command.setStep(
            Step.newBuilder()
                .setJob(job.getId())
                .setCursor(dice.oneIn(20) ? ByteString.EMPTY : job.getCursor()));
      }
    }
    if (dice.oneIn(20)) {
      return command.setStep(Step.newBuilder().setJob(JobStepRunner.PURGE));
    }
    return dice.oneIn(8) ? admin.next(view) : feed(view);
  }

  private Command.Builder feed(StoreView view) {
    Command.Builder command = Command.newBuilder();
    int first = dice.below(feeders.size());
    for (FeederName name : feeders.subList(first, dice.oneIn(4) ? feeders.size() : first + 1)) {
      Feeder feeder = find(view, name);
      if (feeder.getSession() <= 0 || dice.oneIn(hasTwoHosts ? 15 : 40)) {
        return command.setOpenSession(open(name, feeder));
      }
      command.getApplyBuilder().addGroups(group(name, feeder));
    }
    return command;
  }

  private OpenSession.Builder open(FeederName name, Feeder feeder) {
    OpenSession.Builder open =
        OpenSession.newBuilder()
            .setSource(name.source())
            .setFeeder(name.feeder())
            .setEpoch(Math.max(1, feeder.getEpoch() + dice.pick(-1, 0, 0, 1)))
            .setLongRunning(dice.oneIn(2));
    if (name.equals(GUEST)) {
      open.setGuestOf("b");
    } else if (hasTwoHosts && dice.oneIn(2)) {
      open.setEpoch(feeder.getEpoch() + 1)
          .setTakesOver(dice.oneIn(2))
          .setFormerGuest(dice.pick(List.of("", GUEST.feeder())))
          .setAwaitsRepair(dice.oneIn(3))
          .setHost(dice.below(3))
          .setIsRequested(dice.oneIn(2))
          .setFormerAddress(dice.pick(List.of("", "192.0.2.1")));
    }
    return open;
  }

  private static Feeder find(StoreView view, FeederName name) {
    return view.sources().stream()
        .filter(source -> source.getName().equals(name.source()))
        .flatMap(source -> source.getFeedersList().stream())
        .filter(feeder -> feeder.getName().equals(name.feeder()))
        .findAny()
        .orElse(Feeder.getDefaultInstance());
  }

  private Group.Builder group(FeederName name, Feeder feeder) {
    long clock = now + clockErrors.getOrDefault(name, 0);
    Group.Builder group =
        Group.newBuilder()
            .setSource(name.source())
            .setFeeder(name.feeder())
            .setSession(feeder.getSession() + (dice.oneIn(50) ? 1 : 0))
            .setFirstSequence(
                Math.max(1, feeder.getLastSequence() + (dice.oneIn(15) ? dice.pick(-1, 0, 3) : 1)))
            .setSourceClockMillis(reportsClocks && !dice.oneIn(8) ? 1_000 * clock : 0)
            .setHost(hasTwoHosts ? dice.below(3) : 0);
    for (int count = 1 + dice.below(4); count > 0; count--) {
      group.addItems(item(clock, feeder.getSyncOpen()));
    }
    // Without frequent confirmations, history would hardly ever name a certain holder.
    if (!feeder.getSyncOpen() && dice.oneIn(2)) {
      group
          .addItemsBuilder()
          .getCoverageBuilder()
          .setSince(clock - (dice.oneIn(10) ? 5 : DAY))
          .setUntil(clock);
    }
    return group;
  }

  private Item.Builder item(long clock, boolean isResync) {
    Item.Builder item = Item.newBuilder();
    if (dice.oneIn(isResync ? 6 : 200)) {
      item.getEndSyncBuilder().setIncomplete(dice.oneIn(8));
    } else if (dice.oneIn(isResync ? 100 : 20)) {
      item.getBeginSyncBuilder().setReplaysJournal(dice.oneIn(2));
    } else if (dice.oneIn(25)) {
      item.getAliveBuilder()
          .setMissingSince(dice.oneIn(4) ? clock - 10 : 0)
          .setUnreported(dice.oneIn(8));
    } else if (dice.oneIn(100)) {
      item.setVoid(bindery.log.v1.Void.getDefaultInstance());
    } else {
      item.setExchange(exchanges.next(clock, isResync));
    }
    return item;
  }

  private static Command replaceUnchanged(Command sent, StoreView view) {
    if (sent.getApply().getGroupsCount() != 1) {
      return sent;
    }
    Group group = sent.getApply().getGroups(0);
    if (!find(view, new FeederName(group.getSource(), group.getFeeder())).getSyncOpen()) {
      return sent;
    }
    // A node replaces no exchange that an earlier, unapplied item may affect.
    Command.Builder command = sent.toBuilder();
    view.unchangedDetector(group.getSource(), group.getFeeder(), group.getSession())
        .ifPresent(
            detector -> {
              List<Item> first = List.of(group.getItems(0));
              var unusedSample = detector.replaceUnchanged(first);
              command
                  .getApplyBuilder()
                  .getGroupsBuilder(0)
                  .setItems(0, detector.replaceUnchanged(first).get(0));
            });
    return command.build();
  }
}
