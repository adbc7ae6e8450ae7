package bindery.store.apply;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.GeneratedCases;
import bindery.log.v1.ChangeLinks;
import bindery.log.v1.Command;
import bindery.log.v1.Job;
import bindery.log.v1.Link;
import bindery.store.StoreSamples;
import bindery.store.StoreView;
import bindery.store.apply.job.JobLimits;
import bindery.store.apply.lease.LinkCompleteness;
import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks {@link LinkCompleteness} for logs of link changes, new leases and job steps. Unlike in a
 * {@link RandomLog}, most links do not overlap and most leases fit their link, so few links wait.
 *
 * <p>{@code -Drandom.logs} sets the number of logs, and {@code -Dproperty.seed} the first seed.
 */
final class RandomLinkChangesTest {
  private static final int LINKS = 6;
  private static final int ENTRIES = 150;

  static LongStream seeds() {
    long first = Long.getLong("property.seed", 1);
    return LongStream.range(
        first, first + Integer.getInteger("random.logs", GeneratedCases.count(30)));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void linkThatDoesNotWait_hasAllItsLeases(long seed, @TempDir Path directory) {
    Dice dice = new Dice(seed);
    Generator generator = new Generator(dice, dice.pick(3, 6, 20), dice.oneIn(2));
    int stepWeight = dice.pick(2, 8, 30);
    LinkCompleteness completeness = new LinkCompleteness();
    try (ApplyFixture store = new ApplyFixture(directory, new JobLimits(2, 1_000, 1, 1))) {
      ApplyFixture.Feed feed = store.feed("kea", "a");
      for (int entry = 0; entry < ENTRIES; entry++) {
        if (!store.jobs().isEmpty() && !dice.oneIn(stepWeight)) {
          Job job = dice.pick(store.jobs());
          store.step(job.getId(), job.getCursor());
        } else if (dice.oneIn(2)) {
          feed.send(generator.exchange(entry));
        } else {
          store.apply(generator.linkChanges(store));
        }
        try (StoreView view = store.view()) {
          completeness.check(view);
        }
      }
      assertThat(store.verify().errors()).isEmpty();
    }
  }

  /** Gives each part of a link or lease the number of another link once in {@code rarity} times. */
  private record Generator(Dice dice, int rarity, boolean usesInterfaceIds) {
    private int mostly(int number) {
      return dice.oneIn(rarity) ? 1 + dice.below(LINKS + 1) : number;
    }

    ExchangeBuilder exchange(int time) {
      int link = 1 + dice.below(LINKS);
      int client = 1 + dice.below(40);
      ExchangeBuilder exchange = ExchangeBuilder.of(StoreSamples.client(client), time);
      if (dice.oneIn(2)) {
        exchange.put(StoreSamples.address("2001:db8:%d::%d".formatted(mostly(link), client)));
      }
      exchange.put(StoreSamples.prefix("3fff:%d:%d::/48".formatted(mostly(link), client)));
      if (!dice.oneIn(4)) {
        exchange.subnet(mostly(link));
      }
      if (!dice.oneIn(4)) {
        exchange.linkAddress("2001:db8:%d::ff".formatted(mostly(link)));
      }
      if (usesInterfaceIds) {
        exchange.line("port" + mostly(link), "fe80::1");
      }
      return dice.oneIn(10) ? exchange.link("link-" + mostly(link)) : exchange;
    }

    Command.Builder linkChanges(ApplyFixture store) {
      ChangeLinks.Builder batch = ChangeLinks.newBuilder();
      for (int count = dice.pick(1, 1, 1, 3); count > 0; count--) {
        int number = 1 + dice.below(LINKS);
        Link.Builder link = link(number);
        try (StoreView view = store.view()) {
          Optional<Link> existing = view.topology().byName(link.getName());
          if (existing.isPresent() && dice.oneIn(3)) {
            batch.addChangesBuilder().getDeleteBuilder().setName(link.getName());
          } else {
            existing.filter(unused -> dice.oneIn(2)).ifPresent(link::mergeFrom);
            batch.addChangesBuilder().getPutBuilder().setLink(link);
          }
        }
      }
      return Command.newBuilder().setChangeLinks(batch);
    }

    private Link.Builder link(int number) {
      Link.Builder link = ApplyFixture.link("link-" + number);
      if (!dice.oneIn(rarity)) {
        link.addPrefixes(
            ApplyFixture.prefix(
                "2001:db8:%d::/%d".formatted(mostly(number), dice.pick(48, 64, 64))));
      }
      if (!dice.oneIn(3)) {
        link.addPools(
            ApplyFixture.prefix("3fff:%d::/%d".formatted(mostly(number), dice.pick(32, 32, 43))));
      }
      if (dice.oneIn(rarity)) {
        link.addPools(ApplyFixture.prefix("3fff::/20"));
      }
      if (dice.oneIn(rarity)) {
        link.addAliases(ApplyFixture.toByteString("2001:db8:%d::ff".formatted(mostly(1))));
      }
      if (!dice.oneIn(4)) {
        link.addSubnets(ApplyFixture.subnet("kea", mostly(number)));
      }
      if (usesInterfaceIds && dice.oneIn(2)) {
        link.addInterfaceIdsBuilder()
            .setSource("kea")
            .setInterfaceId(ByteString.copyFromUtf8("port" + mostly(number)));
      }
      return link;
    }
  }
}
