package bindery.node.config;

import java.util.ArrayList;
import java.util.List;

/** Creates and lists the options of one class, so that declaring an option also registers it. */
final class SettingGroup {
  private final List<Setting<?>> settings = new ArrayList<>();

  <T> Setting<T> of(String key, SettingType<T> type, String defaultText, String help) {
    return add(new Setting<>(key, type, defaultText, defaultText, help));
  }

  <T> Setting<T> withoutDefault(String key, SettingType<T> type, String example, String help) {
    return add(new Setting<>(key, type, null, example, help));
  }

  private <T> Setting<T> add(Setting<T> setting) {
    settings.add(setting);
    return setting;
  }

  /** Returns the options in the order of their declaration. */
  List<Setting<?>> all() {
    return List.copyOf(settings);
  }
}
