package bindery.kea.check;

/**
 * Decides whether Kea's updates prove that a setting works although it looks wrong, as behind a
 * proxy or in a container. Only an update that Kea made with that setting counts, so the evidence
 * is discarded when the setting changes, and again when Kea loads it. Not thread-safe.
 */
final class UpdateEvidence {
  private String setting;
  private String tokenBefore;
  private boolean awaitsLoad;

  /**
   * Starts without evidence.
   *
   * @param token a value of {@link FeederChecks#activityToken} after which updates count
   * @param isLoaded whether Kea is known to run this setting
   */
  UpdateEvidence(String setting, String token, boolean isLoaded) {
    this.setting = setting;
    tokenBefore = token;
    awaitsLoad = !isLoaded;
  }

  /** Takes the current values, and returns whether an update has arrived with this setting. */
  boolean update(String currentSetting, String token, boolean isLoaded) {
    if (!currentSetting.equals(setting) || (awaitsLoad && isLoaded)) {
      setting = currentSetting;
      tokenBefore = token;
      awaitsLoad = !isLoaded;
    }
    return !token.equals(tokenBefore);
  }
}
