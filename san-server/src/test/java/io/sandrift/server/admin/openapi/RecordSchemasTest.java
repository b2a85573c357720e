package io.sandrift.server.admin.openapi;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Default;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RecordSchemasTest {

  /**
   * A thing.
   *
   * @param note a {@code remark}; null if there is none
   */
  record ThingView(
      long sizeBytes,
      @Nullable String note,
      @JsonProperty("protected") boolean isProtected,
      @JsonUnwrapped @Nullable Group group,
      @JsonInclude(JsonInclude.Include.ALWAYS) @Nullable String owner) {}

  record Group(int count) {}

  public record Order(String name, @Default("30") long seconds, Optional<String> zone)
      implements ApiRequest {}

  private final RecordSchemas schemas =
      new RecordSchemas(new RecordSources(List.of(Path.of("src/test/java"))));

  @Test
  void anAnswerRequiresOnlyTheFieldsThatAreAlwaysWritten() {
    assertThat(schema(ThingView.class).path("required"))
        .extracting(JsonNode::asText)
        .containsExactly("sizeBytes", "protected", "owner");
  }

  @Test
  void aFieldIsDescribedByItsComment() {
    assertThat(schema(ThingView.class).at("/properties/note/description").asText())
        .isEqualTo("a `remark`; absent if there is none");
  }

  @Test
  void aNullThatIsWrittenIsPartOfTheType() {
    assertThat(schema(ThingView.class).at("/properties/owner/type"))
        .extracting(JsonNode::asText)
        .containsExactly("string", "null");
  }

  @Test
  void aRequestHasADefaultOnlyWhereTheServerUsesOne() {
    assertThat(schema(Order.class).path("properties").findValuesAsText("default"))
        .containsExactly("30");
  }

  @Test
  void anExampleGetsTheRequiredFieldsThatItLacks() {
    ObjectNode example = JsonNodeFactory.instance.objectNode().put("sizeBytes", 7);

    new Examples(MissingNode.getInstance()).complete(example, schema(ThingView.class));

    assertThat(example).hasToString("{\"sizeBytes\":7,\"protected\":false,\"owner\":null}");
  }

  private JsonNode schema(Class<?> type) {
    return schemas
        .all()
        .get(
            schemas.reference(type).path("$ref").asText().substring(RecordSchemas.PREFIX.length()));
  }
}
