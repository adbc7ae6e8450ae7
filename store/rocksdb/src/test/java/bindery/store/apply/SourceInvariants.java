package bindery.store.apply;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Feeder;
import bindery.log.v1.Source;
import bindery.store.model.Guests;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks the invariants in the class comments of {@code SourceRecord}, {@code FeederRecord} and
 * {@code CoverageRecord} after each entry of one log.
 */
final class SourceInvariants {
  private static final long ENDED_SESSION = -1;

  private final Map<Integer, Source> earlierSources = new HashMap<>();
  private final Map<Integer, Feeder> earlierFeeders = new HashMap<>();

  void check(List<Source> sources) {
    for (Source source : sources) {
      require(!(source.getFed() && source.getPartlyFed()), "one completeness", source);
      require(source.getRestoredUntil() == 0 || source.getPartlyFed(), "restored_until", source);
      assertThat(source.getFeedersList().stream().map(Feeder::getName)).doesNotHaveDuplicates();
      assertThat(source.getFeedersList().stream().map(Feeder::getId)).doesNotHaveDuplicates();
      Source earlier = earlierSources.put(source.getId(), source);
      if (earlier != null) {
        checkChange(earlier, source);
      }
      for (Feeder feeder : source.getFeedersList()) {
        check(feeder, source);
        Feeder before = earlierFeeders.put(feeder.getId(), feeder);
        if (before != null) {
          checkChange(before, feeder);
        }
      }
    }
  }

  private static void checkChange(Source before, Source after) {
    require(after.getSyncGeneration() >= before.getSyncGeneration(), "generation grows", after);
    require(after.getSweepSteps() >= before.getSweepSteps(), "sweep steps grow", after);
    require(after.getFollows() || !before.getFollows(), "follows stays", after);
    require(after.getLongRunning() || !before.getLongRunning(), "long_running stays", after);
    require(wasFed(after) || !wasFed(before), "no return to never fed", after);
  }

  private static boolean wasFed(Source source) {
    return source.getFed() || source.getPartlyFed();
  }

  private static void check(Feeder feeder, Source source) {
    require(feeder.getSyncGeneration() <= source.getSyncGeneration(), "generation", source);
    require(feeder.getTakeoverGeneration() <= source.getSyncGeneration() + 1, "takeover", source);
    require(feeder.getSession() != ENDED_SESSION || !feeder.getSyncOpen(), "ended session", feeder);
    require(feeder.getLiveSince() == 0 || feeder.hasCoverage(), "live_since", feeder);
    require(
        !feeder.hasCoverage()
            || feeder.getCoverage().getConfirmed()
            || feeder.getCoverage().getInterrupted(),
        "an unconfirmed coverage is interrupted",
        feeder);
    require(
        !feeder.hasGuest()
            || !(feeder.hasClock()
                || feeder.hasCoverage()
                || feeder.getSyncGeneration() != 0
                || feeder.getMissingSince() != 0
                || feeder.getGrants() != 0),
        "a guest gives its source no clock, and has no coverage, resync, gap or grant",
        feeder);
    require(
        feeder.getEpoch() != 0 || Guests.isFormerOwner(feeder), "a former owner has links", feeder);
  }

  private static void checkChange(Feeder before, Feeder after) {
    require(
        after.getEpoch() > before.getEpoch()
            || (after.getEpoch() == before.getEpoch()
                && after.getLastSequence() >= before.getLastSequence()),
        "epoch and sequence grow",
        after);
    require(after.hasGuest() == before.hasGuest(), "a guest stays a guest", after);
    require(
        after.hasCoverage() || !before.hasCoverage(), "a following feeder keeps following", after);
  }

  private static void require(boolean holds, String invariant, Object row) {
    assertThat(holds).as("%s in %s", invariant, row).isTrue();
  }
}
