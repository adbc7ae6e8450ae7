package bindery.store.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.log.v1.Link;
import bindery.log.v1.LinkChange;
import bindery.log.v1.PutLink;
import bindery.log.v1.SourceSubnet;
import bindery.store.model.LinkRules.RefusedException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LinkEditorTest {
  private static void put(int subnets) throws RefusedException {
    Link.Builder link = Link.newBuilder().setName("a");
    for (int id = 1; id <= subnets; id++) {
      link.addSubnets(SourceSubnet.newBuilder().setSource("kea").setSubnetId(id));
    }
    LinkChange change = LinkChange.newBuilder().setPut(PutLink.newBuilder().setLink(link)).build();
    assertThat(new LinkEditor(List.of(), 0, EntryLimits.STANDARD).apply(change).getId()).isOne();
  }

  @Test
  void apply_tooManyParts_isRefused() throws RefusedException {
    put(300_000);
    assertThatThrownBy(() -> put(300_001)).hasMessageContaining("limit of 300000");
  }
}
