package bindery.feed;

import bindery.log.v1.Command;
import bindery.log.v1.DeleteLink;
import bindery.log.v1.Link;
import bindery.log.v1.PutLink;
import bindery.log.v1.SourceSubnet;
import bindery.store.EntryLimits;
import bindery.store.LinkRules;
import bindery.store.LinkRules.RefusedException;
import io.grpc.Status;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Changes of links made on paper, one after the other, so that one that the log would refuse is
 * known before the first is made. One thread.
 */
final class LinkRehearsal {
  private final Map<String, Link> links = new HashMap<>();
  private final Map<SourceSubnet, Link> places = new HashMap<>();
  private final EntryLimits limits;
  private long parts;

  /**
   * From those links on.
   *
   * @param limits of the cluster's level
   */
  LinkRehearsal(List<Link> links, EntryLimits limits) {
    this.limits = limits;
    links.forEach(link -> replace(link.getName(), link));
  }

  /** Why the next change would be refused; empty if it would not, and it is made on paper then. */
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
    Link held = links.get(link.getName());
    LinkRules.checkPut(put, held);
    LinkRules.checkSubnets(link, subnet -> Optional.ofNullable(places.get(subnet)));
    long total = parts - LinkRules.parts(held) + LinkRules.parts(link);
    if (LinkRules.exceedsLimit(link, held, total, limits)) {
      return refusal(
          "link "
              + link.getName()
              + ": all links would have more than "
              + limits.linkParts()
              + " prefixes, pools, aliases and subnets");
    }
    replace(link.getName(), link.toBuilder().setVersion(LinkRules.version(held) + 1).build());
    return Optional.empty();
  }

  private void replace(String name, @Nullable Link link) {
    Link held = link == null ? links.remove(name) : links.put(name, link);
    if (held != null) {
      held.getSubnetsList().forEach(places::remove);
    }
    if (link != null) {
      link.getSubnetsList().forEach(subnet -> places.put(subnet, link));
    }
    parts += LinkRules.parts(link) - LinkRules.parts(held);
  }

  private static Optional<Status> refusal(String text) {
    return Optional.of(Status.FAILED_PRECONDITION.withDescription(text));
  }
}
