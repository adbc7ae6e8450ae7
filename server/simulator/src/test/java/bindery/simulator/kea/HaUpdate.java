package bindery.simulator.kea;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

/**
 * Describes what Kea sends to its HA peers after one exchange with a client. Expiry and an
 * administrator's commands cause no update.
 *
 * @param isDeletion whether Kea has deleted the lease, which the update then has in its last
 *     version
 */
public record HaUpdate(Lease lease, boolean isDeletion) {
  /** Returns the row that the sender has written for this update. */
  public Lease row() {
    return isDeletion ? lease.asDeletion() : lease;
  }

  /** Returns the command {@code lease6-bulk-apply}. */
  public ObjectNode toCommand() {
    ObjectNode command = JsonNodeFactory.instance.objectNode().put("command", "lease6-bulk-apply");
    command.putArray("service").add("dhcp6");
    ObjectNode arguments = command.putObject("arguments").put("origin", "ha-partner");
    ArrayNode deleted = arguments.putArray("deleted-leases");
    ArrayNode stored = arguments.putArray("leases");
    (isDeletion ? deleted : stored).add(lease.toUpdateJson());
    return command;
  }
}
