package bindery.deploy.relay;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;

/**
 * Describes the interfaces of a generated router.
 *
 * @param interfaces the names of all interfaces, in the order of their indexes
 * @param ports the customers' ports, in the order of dhcrelay's options
 */
record RouterLayout(long seed, List<String> interfaces, List<Port> ports) {
  static final String UPLINK = "uplink";

  /** A port with one customer. Its address is {@code 2001:db8:SUBNET::HOST/64}. */
  record Port(int number, int subnet, int host) {
    String name() {
      return "port" + number;
    }

    String address() {
      return "2001:db8:%d::%d".formatted(subnet, host);
    }
  }

  /** Draws a layout. Layouts with different ordinals, 1..99, share no port name and no subnet. */
  static RouterLayout draw(long seed, int ordinal) {
    // The first numbers of Random are similar for consecutive seeds.
    Random random = new Random(new SplittableRandom(seed).nextLong());
    int shared = 10 * ordinal;
    List<Port> ports = new ArrayList<>();
    for (int number = shared + random.nextInt(2, 6); number > shared; number--) {
      ports.add(
          switch (random.nextInt(5)) {
            case 0, 1 -> new Port(number, shared, 1);
            case 2 -> new Port(number, shared, number);
            default -> new Port(number, number, 1);
          });
    }
    List<String> interfaces = new ArrayList<>(List.of(UPLINK));
    ports.forEach(port -> interfaces.add(port.name()));
    for (int i = random.nextInt(4); i > 0; i--) {
      interfaces.add("management" + i);
    }
    Collections.shuffle(interfaces, random);
    Collections.shuffle(ports, random);
    return new RouterLayout(seed, interfaces, ports);
  }

  boolean sharesAddress(Port port) {
    return ports.stream().filter(other -> other.address().equals(port.address())).count() > 1;
  }
}
