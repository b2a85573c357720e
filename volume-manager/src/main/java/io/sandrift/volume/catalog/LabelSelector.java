package io.sandrift.volume.catalog;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A filter that selects volumes or snapshots by their labels. Its conditions are separated by
 * commas, and all must hold:
 *
 * <pre>
 *   tier=gold     has that value          tier     has the label
 *   tier!=gold    has another, or none    !tier    lacks the label
 * </pre>
 *
 * @param conditions an empty list selects everything
 */
public record LabelSelector(List<Condition> conditions) {
  public static final LabelSelector ALL = new LabelSelector(List.of());

  /**
   * @param value null if any value will do
   */
  public record Condition(String key, @Nullable String value, boolean isNegated) {
    private static Condition parse(String text) {
      int equals = text.indexOf('=');
      if (equals < 0) {
        boolean isNegated = text.startsWith("!");
        return new Condition(Labels.requireKey(text.substring(isNegated ? 1 : 0)), null, isNegated);
      }
      boolean isNegated = text.startsWith("!", equals - 1);
      String key = Labels.requireKey(text.substring(0, isNegated ? equals - 1 : equals).strip());
      return new Condition(
          key, Labels.requireValue(key, text.substring(equals + 1).strip()), isNegated);
    }

    private boolean holds(Labels labels) {
      String actual = labels.values().get(key);
      return isNegated != (value == null ? actual != null : value.equals(actual));
    }

    @Override
    public String toString() {
      return value == null ? (isNegated ? "!" : "") + key : key + (isNegated ? "!=" : "=") + value;
    }
  }

  public LabelSelector {
    conditions = List.copyOf(conditions);
  }

  /**
   * @throws IllegalArgumentException if a condition is invalid
   */
  public static LabelSelector parse(String text) {
    return text.isBlank()
        ? ALL
        : new LabelSelector(
            Arrays.stream(text.split(",", -1)).map(String::strip).map(Condition::parse).toList());
  }

  public boolean matches(Labels labels) {
    return conditions.stream().allMatch(condition -> condition.holds(labels));
  }

  /** The form that {@link #parse} reads. */
  @Override
  public String toString() {
    return conditions.stream().map(Condition::toString).collect(Collectors.joining(","));
  }
}
