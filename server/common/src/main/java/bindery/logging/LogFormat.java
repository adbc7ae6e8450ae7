package bindery.logging;

/** Selects the log format: one line of text or one JSON object per event. */
public enum LogFormat {
  TEXT,
  JSON
}
