package bindery.kea.config;

import com.fasterxml.jackson.databind.JsonNode;

/** States whether a Kea configuration makes clients wait for the backup servers. */
public enum BackupAck {
  /** An HA relationship has {@code "wait-backup-ack": true}. */
  AWAITED,

  /** Kea replies to its clients without waiting for a backup server. */
  NOT_AWAITED,

  /** The configuration has no HA relationship, so it is not the one of a Kea that sends updates. */
  UNKNOWN;

  static BackupAck of(JsonNode dhcp6) {
    BackupAck result = UNKNOWN;
    for (JsonNode library : dhcp6.path("hooks-libraries")) {
      for (JsonNode relationship : library.at("/parameters/high-availability")) {
        if (relationship.path("wait-backup-ack").asBoolean()) {
          return AWAITED;
        }
        result = NOT_AWAITED;
      }
    }
    return result;
  }
}
