package bindery.store.apply;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.lifecycle.AfterContainer;

/** Runs {@link ApplyModelTest} for about a million entries. Run by {@code verify --long}. */
class ApplyModelLong {
  private static final AtomicLong STEPS = new AtomicLong();

  @Provide
  Arbitrary<List<LogEntryArbitraries.Action>> histories() {
    return LogEntryArbitraries.actions().list().ofMinSize(20).ofMaxSize(150);
  }

  @Property(tries = 12_500, edgeCases = EdgeCasesMode.NONE)
  void apply_millionEntries_matchesModel(
      @ForAll("histories") List<LogEntryArbitraries.Action> history) throws IOException {
    new ApplyModelTest().apply_anyHistory_matchesModel(history);
    STEPS.addAndGet(history.size());
  }

  @AfterContainer
  static void printTotal() {
    System.out.println("random entries without a difference: " + STEPS);
  }
}
