package bindery.simulator.day;

import bindery.simulator.judge.Labels;
import bindery.simulator.kea.KeaSettings;
import java.util.List;
import java.util.Optional;

/** Lists how Kea and its feeders can be set up on the hosts A and B. */
public enum Setup {
  /** Host A has one server with {@code kea-csv}. Host B can become a spare with the same setup. */
  KEA_CSV("one Kea server, with kea-csv"),
  /** The same with {@code kea-ha}, as a backup peer. */
  KEA_HA("one Kea server, with kea-ha"),
  /** The two hosts are a pair, and only the primary has a feeder. The manual advises against it. */
  KEA_CSV_PAIR("a hot-standby pair, with kea-csv only on the primary, host A"),
  /** The two hosts are a pair, and each has {@code kea-ha} under its own name. */
  KEA_HA_PAIR("a hot-standby pair, with kea-ha on both hosts. Host A is the primary");

  private final String description;

  Setup(String description) {
    this.description = description;
  }

  String description() {
    return description;
  }

  boolean isPair() {
    return this == KEA_CSV_PAIR || this == KEA_HA_PAIR;
  }

  boolean usesHa() {
    return this == KEA_HA || this == KEA_HA_PAIR;
  }

  /** Returns the name of a host's feeder; empty if the host has none. */
  Optional<String> feederOn(String host) {
    return switch (this) {
      case KEA_CSV -> Optional.of("kea-csv");
      case KEA_HA -> Optional.of("kea-ha");
      case KEA_CSV_PAIR -> host.equals("A") ? Optional.of("kea-csv") : Optional.empty();
      case KEA_HA_PAIR -> Optional.of("pair-" + host);
    };
  }

  Optional<KeaSettings.Ha> relationshipOn(String host) {
    List<String> servers = isPair() ? List.of("A", "B") : List.of(host);
    return this == KEA_CSV
        ? Optional.empty()
        : Optional.of(new KeaSettings.Ha(host, servers, usesHa()));
  }

  public String label() {
    return Labels.of(this);
  }

  public static Setup parse(String label) {
    return Labels.parse(Setup.class, "setup", label);
  }
}
