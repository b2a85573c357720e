package io.sandrift.server.settings;

import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The definition of one server setting: its names in the file, the environment and the flags, its
 * accepted values, its default and its description. {@link ServerSettings} declares them all.
 *
 * @param <T> the type of its value
 */
public final class Setting<T> {

  /** White space of all kinds, such as the no-break space that is copied from web pages. */
  private static final Pattern AROUND = Pattern.compile("^[\\s\\p{Z}]+|[\\s\\p{Z}]+$");

  private final String key;
  private final SettingType<T> type;
  private final T defaultValue;
  private final String sentence;

  Setting(String key, SettingType<T> type, T defaultValue, String sentence) {
    this.key = key;
    this.type = type;
    this.defaultValue = defaultValue;
    this.sentence = sentence;
  }

  /**
   * The name in the YAML file, where the dots may also be nesting: {@code limits.login-timeout}.
   */
  public String key() {
    return key;
  }

  /** Its environment variable: {@code SANDRIFT_LIMITS_LOGIN_TIMEOUT}. */
  public String variable() {
    return "SANDRIFT_" + key.toUpperCase(Locale.ROOT).replace('.', '_').replace('-', '_');
  }

  /** Its flag: {@code --limits-login-timeout}. */
  public String flag() {
    return "--" + key.replace('.', '-');
  }

  /** The value if no source sets one. */
  public T defaultValue() {
    return defaultValue;
  }

  /** {@link #defaultValue} as it would be written. */
  public String defaultText() {
    return text(defaultValue);
  }

  /** A value as it would be written. */
  String text(T value) {
    return type.print().apply(value);
  }

  /** The accepted values, in words. */
  public String range() {
    return type.range();
  }

  /** The unit, or the kind of value. */
  public String unit() {
    return type.unit();
  }

  /** The description. */
  public String sentence() {
    return sentence;
  }

  /** Whether it is on or off, so that its flag alone means on. */
  public boolean isSwitch() {
    return defaultValue instanceof Boolean;
  }

  /**
   * @throws IllegalArgumentException if the text is out of range; its message may say how
   */
  T parse(String text) {
    return type.parse().apply(AROUND.matcher(text).replaceAll(""));
  }

  @Override
  public String toString() {
    return key;
  }
}
