package bindery.feed;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Command;
import bindery.log.v1.Link;
import bindery.log.v1.PutLink;
import bindery.log.v1.SourceSubnet;
import bindery.store.model.EntryLimits;
import bindery.store.model.LevelRules;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LinkChangeDryRunTest {
  private static Command put(int subnets) {
    Link.Builder link = Link.newBuilder().setName("a");
    for (int id = 1; id <= subnets; id++) {
      link.addSubnets(SourceSubnet.newBuilder().setSource("kea").setSubnetId(id));
    }
    return Command.newBuilder().setPutLink(PutLink.newBuilder().setLink(link)).build();
  }

  @Test
  void refusal_tooManyParts_dependsOnTheClusterLevel() {
    Command tooMany = put(EntryLimits.LINK_PARTS_MAX + 1);

    assertThat(new LinkChangeDryRun(List.of(), LevelRules.of(1)).refusal(tooMany)).isEmpty();
    assertThat(new LinkChangeDryRun(List.of(), LevelRules.of(2)).refusal(tooMany)).isPresent();
  }
}
