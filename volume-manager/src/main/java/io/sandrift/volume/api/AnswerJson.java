package io.sandrift.volume.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.json.Json;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * Converts between the records of answers and their JSON. A command may be older or newer than its
 * server, so unknown fields are ignored, and {@link AbsentFields} fills in those that are missing.
 * Safe for all threads.
 */
public final class AnswerJson {

  private static final ObjectMapper MAPPER =
      Json.MAPPER
          .copy()
          .setDefaultPropertyInclusion(
              JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, JsonInclude.Include.ALWAYS))
          .registerModule(
              new SimpleModule("answers") {
                private static final long serialVersionUID = 1;

                @Override
                public void setupModule(SetupContext context) {
                  context.addValueInstantiators(new AbsentFields());
                  context.appendAnnotationIntrospector(new AbsentGroups());
                }
              });

  private AnswerJson() {}

  /** The record's JSON, without the fields that are null. */
  public static ObjectNode write(Record answer) {
    return MAPPER.valueToTree(answer);
  }

  /**
   * @throws IOException if the JSON is no object, or a field has another type than the record's
   */
  public static <T extends Record> T read(JsonNode answer, Class<T> type) throws IOException {
    if (!answer.isObject()) {
      throw new IOException("it is no JSON object");
    }
    return MAPPER.treeToValue(answer, type);
  }

  /** The same as text, also for lists and maps. */
  public static byte[] bytes(Object value) {
    try {
      return MAPPER.writeValueAsBytes(value);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Decodes the output of {@link #bytes}. */
  public static <T> T read(byte[] bytes, Class<T> type) throws IOException {
    return MAPPER.readValue(bytes, type);
  }
}
