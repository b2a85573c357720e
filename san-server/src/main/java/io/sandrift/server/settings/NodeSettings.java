package io.sandrift.server.settings;

import java.util.Map;

/**
 * The effective value of every setting for one server, after all sources have been read. Immutable.
 */
public final class NodeSettings {

  private final Map<Setting<?>, Object> values;

  NodeSettings(Map<Setting<?>, Object> values) {
    this.values = Map.copyOf(values);
  }

  /** The setting's value as it would be written. */
  public <T> String text(Setting<T> setting) {
    return setting.text(get(setting));
  }

  /** The setting's value, or its default when nobody set it. */
  @SuppressWarnings("unchecked") // SettingsReader puts what the setting itself parsed
  public <T> T get(Setting<T> setting) {
    return (T) values.getOrDefault(setting, setting.defaultValue());
  }
}
