package bindery.deploy.kea.configurations;

import bindery.deploy.kea.configurations.GeneratedRelay.Chain;
import bindery.deploy.kea.configurations.GeneratedRelay.Role;
import bindery.deploy.testbed.kea.KeaConfig;
import bindery.deploy.testbed.kea.KeaVersion;
import bindery.deploy.testbed.process.SystemCommands;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Generates relays, this host's ports and Kea's subnets from a seed, and changes the subnets as an
 * administrator would. It keeps only the changes that {@code kea-dhcp6 -t} accepts.
 */
final class GeneratedNetwork {
  private static final int NUMBERS_PER_GROUP = 24;

  private final Random random;
  private final int group;
  private final List<GeneratedRelay> relays = new ArrayList<>();
  private List<GeneratedSubnet> subnets = new ArrayList<>();
  private int nextNumber;
  private boolean hasReusedIds;

  private enum Addressing {
    INSIDE,
    OUTSIDE,
    LOOPBACK,
    DOWNSTREAM,
    BORROWED
  }

  /**
   * Creates the network and this host's ports.
   *
   * @param group distinguishes the addresses from those of other networks; 0..169
   */
  GeneratedNetwork(int group, Random random) throws IOException {
    this.group = group;
    this.random = random;
    nextNumber = group * NUMBERS_PER_GROUP + 1;
    for (Addressing addressing : Addressing.values()) {
      addPort(addressing);
    }
    addPort(pick(List.of(Addressing.values())));
    requireAccepted();
    change(random.nextInt(4));
    hasReusedIds = false; // no lease has an earlier id yet
  }

  List<GeneratedRelay> relays() {
    return relays;
  }

  List<GeneratedSubnet> subnets() {
    return subnets;
  }

  boolean hasReusedIds() {
    return hasReusedIds;
  }

  Optional<GeneratedSubnet> subnetOf(String leasedAddress) {
    return subnets.stream()
        .filter(it -> it.number == GeneratedSubnet.numberOf(leasedAddress))
        .findFirst();
  }

  /** Returns the subnets that are connected to this one by shared networks and equal prefixes. */
  List<GeneratedSubnet> linkOf(GeneratedSubnet subnet) {
    List<GeneratedSubnet> link = new ArrayList<>(List.of(subnet));
    for (int i = 0; i < link.size(); i++) {
      GeneratedSubnet member = link.get(i);
      for (GeneratedSubnet other : subnets) {
        boolean isShared =
            !other.sharedNetwork.isEmpty() && other.sharedNetwork.equals(member.sharedNetwork);
        if ((isShared || other.prefixNumber == member.prefixNumber) && !link.contains(other)) {
          link.add(other);
        }
      }
    }
    return link;
  }

  /** Returns whether the relay's link-address or interface-id belongs to the subnet's link. */
  boolean selects(GeneratedRelay relay, GeneratedSubnet subnet) {
    return linkOf(subnet).stream()
        .anyMatch(it -> it.hasRelay(relay.linkAddress()) || it.interfaceId.equals(relay.device()));
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private GeneratedSubnet addSubnet(int prefixNumber) {
    GeneratedSubnet subnet = new GeneratedSubnet(nextNumber++, prefixNumber);
    subnets.add(subnet);
    return subnet;
  }

  private void addPort(Addressing addressing) {
    GeneratedSubnet subnet = addSubnet(nextNumber);
    int port = subnet.number;
    boolean isInside =
        addressing == Addressing.INSIDE
            || (addressing == Addressing.DOWNSTREAM && random.nextBoolean());
    int network = isInside ? port : nextNumber++;
    String address = GeneratedSubnet.address(network, 1);
    SystemCommands.run("ip link add port%1$d up type veth peer name far%1$d".formatted(port));
    GeneratedRelay relay;
    if (addressing == Addressing.BORROWED) {
      relay =
          new GeneratedRelay(
              port,
              relays.get(0).linkAddress(),
              Role.BORROWING,
              pick(List.of(Chain.NONE, Chain.CENTRAL)));
      relays.add(relay);
      subnet.interfaceId = relay.device();
    } else if (addressing == Addressing.DOWNSTREAM) {
      relay = addRelay(subnet, port, address, Role.DOWNSTREAM);
      addAddress(relay.transitAddress(1) + "/64", relay.device());
    } else {
      relay = addRelay(subnet, port, address, Role.OWN);
      if (random.nextInt(3) > 0) {
        addRelay(subnet, port, GeneratedSubnet.address(network, 2), Role.PARTNER);
      }
      if (addressing == Addressing.LOOPBACK) {
        addAddress(address + "/128", "lo");
        addRelay(
            random.nextBoolean() ? subnet : addSubnet(port),
            port,
            GeneratedSubnet.address(network, 3),
            Role.OTHER_SITE);
      } else {
        addAddress(address + "/64", relay.device());
      }
    }
    if (random.nextBoolean()) {
      subnet.reservations.put(
          GeneratedClient.duid(relay, 0), "3fff:%x:ff00::/48".formatted(subnet.number));
    }
    if (random.nextBoolean()) {
      splitByClass(subnet);
    }
  }

  private static void addAddress(String address, String device) {
    SystemCommands.run("ip address add %s dev %s nodad".formatted(address, device));
  }

  @CanIgnoreReturnValue
  private GeneratedRelay addRelay(GeneratedSubnet subnet, int port, String address, Role role) {
    GeneratedRelay relay = new GeneratedRelay(port, address, role, pick(List.of(Chain.values())));
    relays.add(relay);
    if (!subnet.contains(address) || random.nextBoolean()) {
      subnet.relays.add(address);
    }
    return relay;
  }

  private void splitByClass(GeneratedSubnet first) {
    GeneratedSubnet second = addSubnet(nextNumber);
    second.interfaceId = first.interfaceId;
    relays.stream()
        .map(GeneratedRelay::linkAddress)
        .filter(first::hasRelay)
        .forEach(second.relays::add);
    first.clientClass = GeneratedSubnet.MODEMS;
    second.clientClass = "routers";
  }

  /** Tries a number of random changes. */
  void change(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      List<GeneratedSubnet> before = subnets;
      subnets = new ArrayList<>(before.stream().map(GeneratedSubnet::copy).toList());
      change(pick(subnets), pick(subnets));
      try {
        requireAccepted();
      } catch (IllegalStateException e) {
        subnets = before;
      }
    }
  }

  private void change(GeneratedSubnet one, GeneratedSubnet other) {
    switch (random.nextInt(9)) {
      case 0, 1 -> {
        one.sharedNetwork = "shared-" + group + "-" + random.nextInt(2);
        other.sharedNetwork = one.sharedNetwork;
      }
      case 2 ->
          subnets.stream()
              .filter(it -> !it.sharedNetwork.isEmpty())
              .findFirst()
              .ifPresent(it -> it.sharedNetwork = "");
      case 3 -> one.id += 10_000;
      case 4 -> {
        List<Long> ids = new ArrayList<>(subnets.stream().map(it -> it.id).toList());
        Collections.rotate(ids, 1);
        subnets.forEach(it -> it.id = ids.remove(0));
        hasReusedIds = true;
      }
      case 5 -> one.poolVersion++;
      case 6 -> {
        String relay = pick(relays).linkAddress();
        subnets.forEach(it -> it.relays.remove(relay));
        one.relays.add(relay);
      }
      default -> giveRelaysTheirOwnSubnet();
    }
  }

  private void giveRelaysTheirOwnSubnet() {
    List<GeneratedSubnet> candidates =
        IntStream.range(group * NUMBERS_PER_GROUP + 1, nextNumber)
            .filter(number -> subnets.stream().noneMatch(it -> it.number == number))
            .mapToObj(number -> new GeneratedSubnet(number, number))
            .filter(
                subnet -> relays.stream().anyMatch(relay -> subnet.contains(relay.linkAddress())))
            .toList();
    if (!candidates.isEmpty()) {
      GeneratedSubnet added = pick(candidates);
      subnets.forEach(it -> it.relays.removeIf(added::contains));
      subnets.add(added);
    }
  }

  private void requireAccepted() throws IOException {
    KeaConfig config = new KeaConfig(KeaVersion.SID);
    List.of("interfaces-config", "control-socket", "lease-database").forEach(config::remove);
    addTo(config);
    Path root = KeaVersion.SID.root();
    Path directory = Files.createDirectories(root.resolve("tmp")); // no unpacked package has it
    Path file = Files.createTempFile(directory, "generated", ".conf");
    try {
      Files.writeString(file, config.toString());
      SystemCommands.run(
          "env KEA_LOCKFILE_DIR=none chroot %s /usr/sbin/kea-dhcp6 -t /tmp/%s"
              .formatted(root, file.getFileName()));
    } finally {
      Files.delete(file);
    }
  }

  /** Adds the subnets and shared networks to a configuration. */
  void addTo(KeaConfig config) {
    for (GeneratedSubnet subnet : subnets) {
      if (subnet.sharedNetwork.isEmpty()) {
        config.subnets(subnet.toKea());
      } else {
        config.sharedNetwork(subnet.sharedNetwork, subnet.toKea());
      }
    }
  }
}
