package io.sandrift.volume.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.sandrift.volume.text.Counts;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One property of a volume, such as its size or replica count. It knows the property's JSON field
 * and description, and parses, validates and formats its values.
 */
public final class VolumeProperty {

  private static final int MAX_QUOTED_LENGTH = 80;

  private final RecordComponent component;
  private final Described described;
  private final Pattern form;

  private final @Nullable Object defaultValue;

  VolumeProperty(RecordComponent component) {
    this.component = component;
    this.described =
        Objects.requireNonNull(component.getAnnotation(Described.class), component.getName());
    this.form = Pattern.compile(described.form());
    this.defaultValue = byDefault().isEmpty() ? null : checked(parse(byDefault()));
  }

  /** Its name in JSON, such as {@code stripeUnitBytes}. */
  public String field() {
    return component.getName();
  }

  /** Its name for people, such as {@code Stripe unit}. */
  public String title() {
    return described.title();
  }

  /** Describes the property and its allowed values: a sentence without its full stop. */
  public String description() {
    return described.words();
  }

  /** The default value in human-readable form; empty if the property is required. */
  public String byDefault() {
    return described.byDefault();
  }

  /** Describes the default for a new volume: a value, a rule, or the setting that supplies it. */
  public String defaultInWords() {
    if (!described.defaultRule().isEmpty()) {
      return described.defaultRule();
    }
    return described.setting().isEmpty() ? byDefault() : "by the setting " + described.setting();
  }

  boolean isDefault(JsonNode value) {
    return !byDefault().isEmpty() && value.asText().equals(parse(byDefault()).asText());
  }

  /** Whether it counts bytes, which people write as {@code 1MiB}. */
  public boolean isSize() {
    return field().endsWith("Bytes");
  }

  Class<?> type() {
    return component.getType();
  }

  /** Whether it counts bytes a second, which people write as {@code 200MiB/s}. */
  public boolean isRate() {
    return field().endsWith("BytesPerSecond");
  }

  /** Whether it is one of the {@link Limits}, which may be {@code none}: 0, if it is a number. */
  public boolean isLimit() {
    return byDefault().equals(Limits.UNSET);
  }

  public boolean isSwitch() {
    return component.getType() == boolean.class;
  }

  public boolean isNumber() {
    return component.getType() == long.class || component.getType() == int.class;
  }

  /** Formats a value for display. */
  public String format(JsonNode value) {
    if (isSwitch()) {
      return value.asBoolean() ? "yes" : "no";
    }
    if (isLimit() && isDefault(value)) {
      return Limits.UNSET;
    }
    if (isRate()) {
      return new ByteSize(value.asLong()).perSecond();
    }
    return isSize() ? new ByteSize(value.asLong()).toString() : value.asText();
  }

  /** Describes the value in a JSON object for a message, as in {@code its size is 1GiB}. */
  String describeValue(JsonNode object) {
    boolean isPlural = title().matches(".*[^s]s");
    return "its "
        + title().toLowerCase(Locale.ROOT)
        + (isPlural ? " are " : " is ")
        + format(object.path(field()));
  }

  /**
   * Parses a value as users type it.
   *
   * @throws IllegalArgumentException if the text is not a valid value
   */
  public JsonNode parse(String text) {
    if (isSwitch()) {
      return BooleanNode.valueOf(Boolean.parseBoolean(text));
    }
    if (isLimit() && isNumber() && text.equalsIgnoreCase(Limits.UNSET)) {
      return LongNode.valueOf(0);
    }
    if (isRate()) {
      return LongNode.valueOf(Bandwidth.parse(text).bytes());
    }
    if (isSize()) {
      long bytes = ByteSize.parse(text).bytes();
      if (field().equals("sizeBytes") && text.matches("[1-9][0-9]{0,5}")) {
        throw new IllegalArgumentException(
            "%1$s bytes are too few; add a unit, as in %1$sGiB".formatted(text));
      }
      return LongNode.valueOf(bytes);
    }
    if (isNumber()) {
      return LongNode.valueOf(Counts.parse(text));
    }
    return TextNode.valueOf(text);
  }

  /** The words that its value may be; empty unless there are only a few. */
  public List<String> choices() {
    return described.form().matches("[a-z|-]+")
        ? List.of(described.form().split("\\|"))
        : List.of();
  }

  /**
   * How OpenAPI 3.1 describes it. The schema has no {@code default}: generated clients would send
   * that value, where an absent field means that a volume keeps its own, or a clone its origin's.
   */
  public ObjectNode schema() {
    ObjectNode schema = JsonNodeFactory.instance.objectNode().put("title", title());
    schema.put("type", isSwitch() ? "boolean" : isNumber() ? "integer" : "string");
    if (component.getType() == long.class) {
      schema.put("format", "int64");
    }
    if (described.min() != Long.MIN_VALUE) {
      schema.put("minimum", described.min());
    }
    if (described.max() != Long.MAX_VALUE) {
      schema.put("maximum", described.max());
    }
    if (described.choice().length > 0) {
      ArrayNode choice = schema.putArray("enum");
      for (int each : described.choice()) {
        choice.add(each);
      }
    }
    if (!described.form().equals(Described.ANY)) {
      schema.put("pattern", "^(" + described.form() + ")$");
    }
    return schema.put("description", description());
  }

  /**
   * The value in a JSON object, or the default.
   *
   * @throws IllegalArgumentException if the value is invalid, or is missing and has no default
   */
  Object read(JsonNode object) {
    JsonNode value = object.path(field());
    return value.isMissingNode() && defaultValue != null ? defaultValue : checked(value);
  }

  private Object checked(JsonNode value) {
    Class<?> type = component.getType();
    if (type == boolean.class && value.isBoolean()) {
      return value.booleanValue();
    }
    if (type == String.class && value.isTextual() && form.matcher(value.textValue()).matches()) {
      return value.textValue();
    }
    if (type == long.class && value.canConvertToLong() && isAllowed(value)) {
      return value.longValue();
    }
    if (type == int.class && value.canConvertToInt() && isAllowed(value)) {
      return value.intValue();
    }
    if (value.isMissingNode()) {
      throw new IllegalArgumentException("field '" + field() + "' is missing: " + description());
    }
    String text = value.toString();
    throw new IllegalArgumentException(
        title().toLowerCase(Locale.ROOT)
            + " can't be "
            + text.substring(0, Math.min(MAX_QUOTED_LENGTH, text.length()))
            + ": "
            + description());
  }

  private boolean isAllowed(JsonNode number) {
    long value = number.longValue();
    int[] choice = described.choice();
    return number.isIntegralNumber()
        && value >= described.min()
        && value <= described.max()
        && (choice.length == 0 || Arrays.stream(choice).anyMatch(each -> each == value));
  }

  /** Puts a record's value into a JSON object. */
  void write(Record properties, ObjectNode object) {
    Object value;
    try {
      value = component.getAccessor().invoke(properties);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("records of this package are public", e);
    }
    if (value instanceof Integer number) {
      object.put(field(), number);
    } else if (value instanceof Long number) {
      object.put(field(), number);
    } else if (value instanceof Boolean isOn) {
      object.put(field(), isOn);
    } else {
      object.put(field(), (String) value);
    }
  }

  @Override
  public String toString() {
    return field();
  }
}
