package io.sandrift.volume.api;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;

/**
 * A value of an enum in an answer, which may also be one that only a later release knows. It keeps
 * the text, so that a command can still show such a value.
 *
 * @param <E> the known values, whose {@code toString} gives their text
 */
public record OpenEnum<E extends Enum<E>>(@JsonValue String text) {

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public OpenEnum {}

  public static <E extends Enum<E>> OpenEnum<E> of(E known) {
    return new OpenEnum<>(known.toString());
  }

  public boolean is(E known) {
    return text.equals(known.toString());
  }

  @Override
  public String toString() {
    return text;
  }
}
