package bindery.deploy.kea.configurations;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.kea.KeaServer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** Changes the leases of a {@link GeneratedNetwork} with Kea's commands, chosen from a seed. */
final class LeaseAdministrator {
  private static final int COMMANDS = 10;

  // In seconds from now. Kea derives the last exchange from the expiry, so it can be in the future.
  private static final List<Integer> EXPIRIES =
      List.of(-86_400, -10, 0, 3_600, 80_000, 86_400, 90_000, 900_000);

  private LeaseAdministrator() {}

  /** Returns Kea's leases in the network that are in the assigned state, including expired ones. */
  static List<ObjectNode> leases(KeaServer kea, GeneratedNetwork network) throws IOException {
    List<ObjectNode> leases = new ArrayList<>();
    for (JsonNode lease : kea.command("lease6-get-all").at("/arguments/leases")) {
      if (lease.get("state").asInt() == 0
          && network.subnetOf(lease.get("ip-address").asText()).isPresent()) {
        leases.add((ObjectNode) lease);
      }
    }
    return leases;
  }

  static void act(KeaServer kea, GeneratedNetwork network, Random random) throws IOException {
    List<ObjectNode> leases = leases(kea, network);
    Collections.shuffle(leases, random);
    for (ObjectNode lease : leases.subList(0, Math.min(COMMANDS, leases.size()))) {
      lease.put("subnet-id", network.subnetOf(lease.get("ip-address").asText()).orElseThrow().id);
      lease.put(
          "expire", Instant.now().getEpochSecond() + EXPIRIES.get(random.nextInt(EXPIRIES.size())));
      if (random.nextInt(3) == 0) {
        lease.put("duid", "0003000102005eff%04x".formatted(random.nextInt(1 << 16)));
      }
      List<String> commands =
          switch (random.nextInt(5)) {
            case 0 -> List.of("lease6-del");
            case 1 -> List.of("lease6-del", "lease6-add");
            default -> List.of("lease6-update");
          };
      for (String command : commands) {
        kea.execute(command, lease.toString());
      }
    }
    if (random.nextBoolean()) {
      long id = network.subnets().get(random.nextInt(network.subnets().size())).id;
      // Result 3 means that the subnet has no leases.
      assertThat(kea.command("lease6-wipe", "{ \"subnet-id\": " + id + " }").get("result").asInt())
          .isIn(0, 3);
    }
  }
}
