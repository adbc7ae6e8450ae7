package bindery.node.config;

/** Selects a node's log format: one line of text or one JSON object per event. */
public enum LogFormat {
  TEXT,
  JSON
}
