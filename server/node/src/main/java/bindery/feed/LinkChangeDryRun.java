package bindery.feed;

import bindery.log.v1.Command;
import bindery.log.v1.DeleteLink;
import bindery.log.v1.Link;
import bindery.log.v1.PutLink;
import bindery.log.v1.SourceSubnet;
import bindery.store.model.LevelRules;
import bindery.store.model.LinkRules;
import bindery.store.model.LinkRules.RefusedException;
import io.grpc.Status;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Applies link changes in memory to find a refusal before proposing any. Not thread-safe. */
final class LinkChangeDryRun {
  private final Map<String, Link> links = new HashMap<>();
  private final Map<SourceSubnet, Link> linkBySubnet = new HashMap<>();
  private final LevelRules rules;
  private long parts;

  LinkChangeDryRun(List<Link> links, LevelRules rules) {
    this.rules = rules;
    links.forEach(link -> replace(link.getName(), link));
  }

  /** Applies the change in memory, or returns why it would be refused. */
  Optional<Status> refusal(Command change) {
    try {
      if (change.hasPutLink()) {
        return put(change.getPutLink());
      }
      DeleteLink delete = change.getDeleteLink();
      replace(LinkRules.checkDelete(delete, links.get(delete.getName())).getName(), null);
      return Optional.empty();
    } catch (RefusedException e) {
      return switch (e.refusal().getCode()) {
        case NOT_FOUND -> Optional.of(Status.NOT_FOUND.withDescription(e.refusal().getMessage()));
        case CONFLICT ->
            refusal(
                "link "
                    + change.getPutLink().getLink().getName()
                    + ": "
                    + e.refusal().getMessage());
        default -> refusal(e.refusal().getMessage());
      };
    }
  }

  private Optional<Status> put(PutLink put) throws RefusedException {
    Link link = put.getLink();
    Link existing = links.get(link.getName());
    LinkRules.checkPut(put, existing);
    LinkRules.checkSubnets(link, subnet -> Optional.ofNullable(linkBySubnet.get(subnet)));
    long total = parts - LinkRules.countParts(existing, rules) + LinkRules.countParts(link, rules);
    if (LinkRules.exceedsLimit(link, existing, total, rules)) {
      return refusal(
          "link "
              + link.getName()
              + ": the change would exceed the limit of "
              + rules.limits().linkParts()
              + " prefixes, pools, aliases and subnets for all links together");
    }
    replace(link.getName(), link.toBuilder().setVersion(LinkRules.version(existing) + 1).build());
    return Optional.empty();
  }

  private void replace(String name, @Nullable Link link) {
    Link existing = link == null ? links.remove(name) : links.put(name, link);
    if (existing != null) {
      existing.getSubnetsList().forEach(linkBySubnet::remove);
    }
    if (link != null) {
      link.getSubnetsList().forEach(subnet -> linkBySubnet.put(subnet, link));
    }
    parts += LinkRules.countParts(link, rules) - LinkRules.countParts(existing, rules);
  }

  private static Optional<Status> refusal(String text) {
    return Optional.of(Status.FAILED_PRECONDITION.withDescription(text));
  }
}
