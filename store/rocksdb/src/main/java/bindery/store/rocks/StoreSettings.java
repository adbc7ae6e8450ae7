package bindery.store.rocks;

import bindery.log.v1.Settings;
import bindery.store.model.ClusterTime;
import bindery.store.row.MetaKey;

/** Reads the cluster-wide settings from the store, with defaults for those that are unset. */
public final class StoreSettings {
  private static final long RETAIN_ENDED_SECONDS = 24 * 3_600;
  private static final long SOURCE_SILENT_AFTER_SECONDS = 15 * 60;
  private static final int SWEEP_LIMIT_PERMILLE = 100;

  private StoreSettings() {}

  public static Settings read(RowReader reader) {
    return MetaRowCodec.readMessage(reader, MetaKey.SETTINGS, Settings.parser())
        .orElse(Settings.getDefaultInstance());
  }

  public static Settings withDefaults(Settings settings) {
    return Settings.newBuilder()
        .setRetainEndedSeconds(retainEndedSeconds(settings))
        .setSourceSilentAfterSeconds(sourceSilentAfterSeconds(settings))
        .setSweepLimitPermille(sweepLimitPermille(settings))
        .setRetainHistorySeconds(retainHistorySeconds(settings))
        .build();
  }

  public static long retainEndedSeconds(Settings settings) {
    return settings.hasRetainEndedSeconds()
        ? settings.getRetainEndedSeconds()
        : RETAIN_ENDED_SECONDS;
  }

  public static long retainHistorySeconds(Settings settings) {
    return settings.hasRetainHistorySeconds()
        ? settings.getRetainHistorySeconds()
        : retainEndedSeconds(settings);
  }

  public static long sourceSilentAfterSeconds(Settings settings) {
    return settings.hasSourceSilentAfterSeconds()
        ? settings.getSourceSilentAfterSeconds()
        : SOURCE_SILENT_AFTER_SECONDS;
  }

  /** Returns true if more than {@code source-silent-after} has passed since {@code last}. */
  public static boolean isSilentSince(ClusterTime last, Settings settings, ClusterTime time) {
    return time.millisSince(last.unixMillis()) > 1_000 * sourceSilentAfterSeconds(settings);
  }

  /** Returns the share of a source's live leases that one sweep may end, in thousandths. */
  public static int sweepLimitPermille(Settings settings) {
    return settings.hasSweepLimitPermille()
        ? settings.getSweepLimitPermille()
        : SWEEP_LIMIT_PERMILLE;
  }
}
