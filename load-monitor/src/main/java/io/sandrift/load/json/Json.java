package io.sandrift.load.json;

import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.std.FromStringDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.format.DateTimeParseException;

/**
 * Reads and writes the JSON of znodes, files and calls between servers. Unknown fields are ignored,
 * so that a cluster can be upgraded one server at a time. A record's components are its field
 * names, so they must never be renamed. Times, ids and names are text. Safe for all threads.
 */
public final class Json {

  /** The shared mapper. Callers must not reconfigure it. */
  public static final ObjectMapper MAPPER =
      new ObjectMapper()
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .registerModule(
              new SimpleModule()
                  .addSerializer(Instant.class, ToStringSerializer.instance)
                  .addDeserializer(Instant.class, new InstantReader()));

  private static final String FORMAT = "format";

  private Json() {}

  /** Reads the ISO 8601 text that {@link Instant#toString} writes. */
  private static final class InstantReader extends FromStringDeserializer<Instant> {
    private static final long serialVersionUID = 1;

    InstantReader() {
      super(Instant.class);
    }

    @Override
    protected Instant _deserialize(String text, DeserializationContext context) {
      try {
        return Instant.parse(text);
      } catch (DateTimeParseException e) {
        throw new IllegalArgumentException(e.getMessage(), e);
      }
    }
  }

  public static byte[] bytes(Object value) {
    try {
      return MAPPER.writeValueAsBytes(value);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * @throws IOException if the bytes are not a value of that type
   */
  public static <T> T read(byte[] bytes, Class<T> type) throws IOException {
    T value = MAPPER.readValue(bytes, type);
    if (value == null) {
      throw new IOException("null is no " + type.getSimpleName());
    }
    return value;
  }

  /** Encodes a record, with its format number first. */
  public static byte[] stored(int format, Object record) {
    ObjectNode fields = MAPPER.valueToTree(record);
    return bytes(MAPPER.createObjectNode().put(FORMAT, format).setAll(fields));
  }

  /**
   * Decodes the output of {@link #stored}.
   *
   * @param newestFormat the highest format number that this version knows
   * @throws NewerFormatException if a newer version wrote the record
   * @throws IOException if the bytes are not a record of that type
   */
  public static <T> T readStored(byte[] bytes, int newestFormat, Class<T> type) throws IOException {
    ObjectNode record = read(bytes, ObjectNode.class);
    if (!record.hasNonNull(FORMAT)) {
      throw new IOException("it names no format");
    }
    int format = record.path(FORMAT).asInt();
    if (format > newestFormat) {
      throw new NewerFormatException(format, newestFormat);
    }
    return MAPPER.treeToValue(record, type);
  }
}
