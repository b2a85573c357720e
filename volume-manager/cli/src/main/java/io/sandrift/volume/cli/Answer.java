package io.sandrift.volume.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.api.AnswerJson;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;

/**
 * An answer of the admin API, as a record and as it was received. A command reads the record, and
 * {@code -o json} prints the JSON, which may have fields that this release doesn't know.
 */
public record Answer<T extends Record>(T value, JsonNode json) {

  /**
   * @throws CommandFailure if the JSON doesn't fit the type
   */
  public static <T extends Record> Answer<T> of(JsonNode json, Class<T> type) {
    try {
      return new Answer<>(AnswerJson.read(json, type), json);
    } catch (IOException e) {
      throw new CommandFailure(
          ExitCode.FAILURE,
          "the server's answer can't be read; use the command of that server's version",
          e);
    }
  }

  /**
   * The elements of one of its lists, for a command that filters or changes the JSON that it
   * prints.
   */
  public <E extends Record> List<Answer<E>> elements(String list, Class<E> type) {
    return part(list).valueStream().map(element -> of(element, type)).toList();
  }

  /**
   * One field as it was received, for a command that prints only that.
   *
   * @throws IllegalArgumentException if the record has no such field
   */
  public JsonNode part(String field) {
    return part(json, value.getClass(), field);
  }

  /** The same for JSON that hasn't been read as its record. */
  static JsonNode part(JsonNode json, Class<?> type, String field) {
    if (Arrays.stream(type.getRecordComponents()).noneMatch(c -> c.getName().equals(field))) {
      throw new IllegalArgumentException(type.getSimpleName() + " has no field " + field);
    }
    return json.path(field);
  }
}
