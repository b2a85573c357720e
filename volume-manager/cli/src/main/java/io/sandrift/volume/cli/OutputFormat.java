package io.sandrift.volume.cli;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.dataformat.yaml.YAMLGenerator;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.util.function.Supplier;

/** How a command prints its result. The lower-case names are what the user types. */
public enum OutputFormat {
  /** For people. */
  table,
  /** For programs; the admin API's own fields. */
  json,
  /** The admin API's own fields, as YAML. */
  yaml;

  /**
   * Prints a result.
   *
   * @param people supplies the table; called only for the table format
   */
  public void print(PrintWriter out, JsonNode result, Supplier<TextTable> people) {
    if (this == table) {
      people.get().print(out);
    } else {
      stream(out, result);
    }
  }

  /** Prints a result for programs, without holding its text in memory. */
  public void stream(PrintWriter out, Object result) {
    ObjectMapper mapper =
        this == yaml
            ? new YAMLMapper()
                .disable(YAMLGenerator.Feature.WRITE_DOC_START_MARKER)
                .enable(YAMLGenerator.Feature.MINIMIZE_QUOTES)
            : new ObjectMapper().enable(SerializationFeature.INDENT_OUTPUT);
    try {
      // Output that breaks off must not look complete.
      mapper
          .disable(
              JsonGenerator.Feature.AUTO_CLOSE_TARGET,
              JsonGenerator.Feature.AUTO_CLOSE_JSON_CONTENT)
          .disable(SerializationFeature.WRAP_EXCEPTIONS)
          .writeValue(out, result);
    } catch (IOException e) {
      throw e.getCause() instanceof CommandFailure failure ? failure : new UncheckedIOException(e);
    }
    if (this == json) {
      out.println();
    }
    out.flush();
  }
}
