package bindery.cli.admin;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Groups the messages of several nodes, so that each is printed once with its nodes. */
final class NodeGrouper<T> {
  /** Holds the first message with a key, and the nodes that report it in the order of adding. */
  record Group<T>(T message, Set<String> nodes) {}

  private final Map<Object, Group<T>> groups = new LinkedHashMap<>();

  /** Adds a node's message. Messages with equal keys share a group. */
  void add(String node, Object key, T message) {
    groups
        .computeIfAbsent(key, unused -> new Group<>(message, new LinkedHashSet<>()))
        .nodes()
        .add(node);
  }

  /** Returns the groups in the order of their first messages. */
  List<Group<T>> groups() {
    return List.copyOf(groups.values());
  }
}
