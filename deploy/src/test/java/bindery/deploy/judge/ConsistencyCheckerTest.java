package bindery.deploy.judge;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Checks that the consistency checker detects each kind of wrong answer and accepts correct ones.
 */
class ConsistencyCheckerTest {
  private static final int GROUPS = 6;
  private static final List<Integer> ALL = IntStream.range(0, GROUPS).boxed().toList();

  private final ConsistencyChecker checker = new ConsistencyChecker(1, GROUPS);
  private final Random random = new Random(7);

  // Feeds until every group has at least this version.
  private void feedUntil(long versions) {
    while (IntStream.range(0, GROUPS)
        .anyMatch(group -> checker.sentVersions(1)[group] < versions)) {
      checker.acknowledged(1, checker.nextBatch(1, random));
    }
  }

  private Map<Integer, Long> newest() {
    long[] sent = checker.sentVersions(1);
    return new HashMap<>(
        IntStream.range(0, GROUPS)
            .boxed()
            .filter(group -> !ConsistencyChecker.isEnded(sent[group]))
            .collect(Collectors.toMap(group -> group, group -> sent[group])));
  }

  @Test
  void check_newestVersions_passes() {
    feedUntil(3);
    assertThat(checker.check(1, checker.minVersions(1), ALL, newest())).isEmpty();
  }

  @Test
  void check_unacknowledgedBatch_passesWithOrWithoutIt() {
    feedUntil(3);
    Map<Integer, Long> before = newest();
    long[] min = checker.minVersions(1);
    var unused = checker.nextBatch(1, random);
    assertThat(checker.check(1, min, ALL, before)).isEmpty();
    assertThat(checker.check(1, min, ALL, newest())).isEmpty();
  }

  @Test
  void check_olderThanAcknowledged_fails() {
    feedUntil(3);
    Map<Integer, Long> before = newest();
    SortedMap<Integer, Long> batch = checker.nextBatch(1, random);
    checker.acknowledged(1, batch);
    assertThat(checker.check(1, checker.minVersions(1), ALL, before))
        .hasSizeGreaterThanOrEqualTo(1)
        .anyMatch(text -> text.contains("(expected"));
  }

  @Test
  void check_olderThanAnswered_fails() {
    feedUntil(3);
    Map<Integer, Long> before = newest();
    var unused = checker.nextBatch(1, random); // never acknowledged, but answered
    assertThat(checker.check(1, checker.minVersions(1), ALL, newest())).isEmpty();
    assertThat(checker.check(1, checker.minVersions(1), ALL, before)).isNotEmpty();
  }

  @Test
  void check_neverSentVersion_fails() {
    feedUntil(3);
    Map<Integer, Long> answered = newest();
    answered.merge(0, 1L, Long::sum);
    assertThat(checker.check(1, checker.minVersions(1), ALL, answered)).hasSize(1);
  }

  @Test
  void check_missingGroup_failsUnlessPossiblyEnded() {
    feedUntil(3);
    Map<Integer, Long> answered = newest();
    int liveGroup = answered.keySet().iterator().next();
    answered.remove(liveGroup);
    assertThat(checker.check(1, checker.minVersions(1), ALL, answered))
        .anyMatch(text -> text.contains("group 1/" + liveGroup + " is missing"));
    long[] min = checker.minVersions(1);
    feedUntil(20); // every group has ended since
    assertThat(checker.check(1, min, List.of(liveGroup), Map.of())).isEmpty();
  }

  @Test
  void check_partialBatch_fails() {
    feedUntil(3);
    Map<Integer, Long> before = newest();
    long[] min = checker.minVersions(1);
    SortedMap<Integer, Long> batch = checker.nextBatch(1, random);
    while (batch.size() < 2) {
      checker.acknowledged(1, batch);
      before = newest();
      min = checker.minVersions(1);
      batch = checker.nextBatch(1, random);
    }
    int first = batch.firstKey();
    before.put(first, batch.get(first));
    assertThat(checker.check(1, min, ALL, before))
        .anyMatch(text -> text.contains("the same batch wrote version"));
  }
}
