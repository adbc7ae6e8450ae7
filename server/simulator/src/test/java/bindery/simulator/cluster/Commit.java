package bindery.simulator.cluster;

import bindery.log.v1.Command;
import bindery.log.v1.Exchange;
import bindery.log.v1.Group;
import bindery.log.v1.GroupResult;
import bindery.log.v1.Item;
import bindery.log.v1.ItemResult;
import bindery.log.v1.Result;
import bindery.model.Ipv6Address;
import bindery.simulator.kea.Lease;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Describes what the items of {@code kea-ha} have done in one applied log entry. */
public record Commit(Command command, Result result) {
  /** Returns whether the entry has one of Kea's own updates of a prefix. */
  public boolean updates(int prefix) {
    return has(prefix, Commit::isUpdate);
  }

  public boolean corrects(int prefix) {
    return has(prefix, Commit::isCorrection);
  }

  public boolean completesReconciliation() {
    return items().anyMatch(item -> item.hasEndSync() && !item.getEndSync().getIncomplete());
  }

  /** Returns whether the node has found an item malformed, or has refused a group of items. */
  public boolean hasRefusal() {
    return items().anyMatch(Item::hasVoid)
        || result.getApply().getGroupsList().stream().anyMatch(GroupResult::hasRefusal);
  }

  /** Returns the result that Kea's updates would have if they were sent for the second time. */
  Result withoutResultsOfUpdates() {
    Result.Builder changed = result.toBuilder();
    for (int i = 0; i < result.getApply().getGroupsCount(); i++) {
      GroupResult.Builder group = changed.getApplyBuilder().getGroupsBuilder(i);
      Map<Integer, ItemResult> byIndex = new TreeMap<>();
      group.getItemsList().forEach(item -> byIndex.put(item.getIndex(), item));
      List<Item> items = command.getApply().getGroups(i).getItemsList();
      ItemResult.Builder lost = ItemResult.newBuilder().setOutcome(ItemResult.Outcome.SEEN_BEFORE);
      for (int index = 0; index < items.size(); index++) {
        if (isUpdate(items.get(index).getExchange())) {
          byIndex.put(index, lost.setIndex(index).build());
        }
      }
      group.clearItems().addAllItems(byIndex.values());
    }
    return changed.build();
  }

  private Stream<Item> items() {
    return command.getApply().getGroupsList().stream()
        .map(Group::getItemsList)
        .flatMap(List::stream);
  }

  private boolean has(int prefix, Predicate<Exchange> kind) {
    return items()
        .map(Item::getExchange)
        .filter(kind)
        .flatMap(exchange -> exchange.getLeasesList().stream())
        .anyMatch(it -> Lease.prefixOf(Ipv6Address.of(it.getAddress().toByteArray())) == prefix);
  }

  private static boolean isUpdate(Exchange exchange) {
    return exchange.getLeasesCount() > 0 && !exchange.getCopy() && !isCorrection(exchange);
  }

  private static boolean isCorrection(Exchange exchange) {
    return exchange.getLeasesList().stream().anyMatch(lease -> lease.hasExpectedVersion());
  }
}
