package io.sandrift.deploy.answers;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.load.json.Json;
import io.sandrift.volume.api.AnswerOf;
import io.sandrift.volume.api.OpenEnum;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Shows that the comparison behind {@link AnswerRecordsTest} notices each kind of mistake. */
@Tag("gate")
class RecordComparisonTest {

  private static final String DOCUMENT =
      """
      {"paths": {
        "/disk": {"get": {"responses": {"200": {"content": {"application/json": {"schema":
          {"$ref": "#/components/schemas/Disk"}}}}}}},
        "/detail": {"get": {"responses": {"200": {"content": {"application/json": {"schema":
          {"allOf": [{"$ref": "#/components/schemas/Disk"},
                     {"properties": {"class": {"type": "string"}}}]}}}}}}},
        "/disks": {"get": {"responses": {"200": {"content": {"application/json": {"schema":
          {"type": "object", "properties": {"byServer": {"type": "object", "additionalProperties":
            {"type": "array", "items": {"$ref": "#/components/schemas/Disk"}}}}}}}}}}},
        "/state": {"get": {"responses": {"200": {"content": {"application/json": {"schema":
          {"type": "object", "properties": {"state": {"type": "string", "enum": ["UP", "DOWN"]}}}
          }}}}}},
        "/spare": {"get": {"responses": {"200": {"content": {"application/json": {"schema":
          {"type": "object", "properties": {"spare":
            {"oneOf": [{"$ref": "#/components/schemas/Disk"}, {"type": "null"}]}}}}}}}}}},
       "components": {"schemas": {"Disk": {"type": "object", "required": ["bytes"],
         "properties": {"bytes": {"type": "integer", "format": "int64"}}}}}}
      """;

  enum State {
    UP,
    DOWN
  }

  enum FewerStates {
    UP
  }

  record Disk(long bytes) {}

  @Test
  void acceptsUnwrappedAndRenamedComponents() throws IOException {
    @AnswerOf("GET /detail")
    record Detail(@JsonUnwrapped Disk disk, @JsonProperty("class") String diskClass) {}

    assertThat(differences(Detail.class)).isEmpty();
  }

  @Test
  void acceptsANullableComponentForARequiredField() throws IOException {
    @AnswerOf("GET /disk 200")
    record Older(@Nullable Long bytes) {}

    assertThat(differences(Older.class)).isEmpty();
  }

  @Test
  void acceptsANullableFieldThatOnlyOneOfTheRoutesDescribes() throws IOException {
    @AnswerOf({"GET /disk", "GET /detail"})
    record Shared(long bytes, @JsonProperty("class") @Nullable String diskClass) {}

    assertThat(differences(Shared.class)).isEmpty();
  }

  @Test
  void noticesAFieldThatIsAlwaysWrittenButNotAlwaysDescribed() throws IOException {
    @AnswerOf({"GET /disk", "GET /detail"})
    record Shared(long bytes, @JsonProperty("class") String diskClass) {}

    assertThat(differences(Shared.class))
        .containsExactly("GET /disk class: Shared.diskClass is written, but the schema lacks it");
  }

  @Test
  void noticesAMisspeltField() throws IOException {
    @AnswerOf("GET /disk")
    record Misspelt(@Nullable Long byts) {}

    assertThat(differences(Misspelt.class))
        .containsExactlyInAnyOrder(
            "GET /disk byts: Misspelt.byts is written, but the schema lacks it",
            "GET /disk bytes: the schema has it, but Misspelt lacks it");
  }

  @Test
  void noticesAMissingField() throws IOException {
    @AnswerOf("GET /detail")
    record Partial(long bytes) {}

    assertThat(differences(Partial.class))
        .containsExactly("GET /detail class: the schema has it, but Partial lacks it");
  }

  @Test
  void noticesAMistypedFieldWithinMapsAndLists() throws IOException {
    record Mistyped(double bytes) {}
    @AnswerOf("GET /disks")
    record Disks(Map<String, List<Mistyped>> byServer) {}

    assertThat(differences(Disks.class))
        .containsExactly(
            "GET /disks byServer.*[].bytes: the record has double, but the schema has integer");
  }

  @Test
  void noticesAnIntegerThatIsTooSmall() throws IOException {
    @AnswerOf("GET /disk")
    record Small(int bytes) {}

    assertThat(differences(Small.class))
        .containsExactly("GET /disk bytes: the record has an int, but the schema has int64");
  }

  @Test
  void noticesAMethodThatJacksonTakesForAField() throws IOException {
    @AnswerOf("GET /disk")
    record Stray(long bytes) {
      public boolean isEmpty() {
        return bytes == 0;
      }
    }

    assertThat(differences(Stray.class))
        .containsExactly("GET /disk empty: Stray.isEmpty is written, but the schema lacks it");
  }

  @Test
  void noticesAnEnumWithOtherValues() throws IOException {
    @AnswerOf("GET /state")
    record Same(OpenEnum<State> state) {}
    @AnswerOf("GET /state")
    record Fewer(OpenEnum<FewerStates> state) {}

    assertThat(differences(Same.class, Fewer.class))
        .containsExactly("GET /state state: FewerStates has [UP], but the schema [DOWN, UP]");
  }

  @Test
  void noticesAPlainEnum() throws IOException {
    @AnswerOf("GET /state")
    record Plain(State state) {}

    assertThat(differences(Plain.class))
        .containsExactly(
            "GET /state state: State is a plain enum, which can't parse a later value");
  }

  @Test
  void noticesANullThatIsLeftOut() throws IOException {
    @AnswerOf("GET /spare")
    record Explicit(@JsonInclude(JsonInclude.Include.ALWAYS) @Nullable Disk spare) {}
    @AnswerOf("GET /spare")
    record Absent(@Nullable Disk spare) {}

    assertThat(differences(Explicit.class, Absent.class))
        .containsExactly(
            "GET /spare spare: the schema allows null, but Absent.spare never writes it");
  }

  @Test
  void noticesUntypedJson() throws IOException {
    @AnswerOf("GET /disks")
    record Untyped(JsonNode byServer) {}

    assertThat(differences(Untyped.class))
        .containsExactly(
            "GET /disks byServer: the record has a JsonNode, but the schema has a type");
  }

  @Test
  void noticesAnUnknownRoute() throws IOException {
    @AnswerOf("PUT /disk")
    record Lost(long bytes) {}

    assertThat(differences(Lost.class))
        .containsExactly("PUT /disk: Lost names this route, which has no JSON answer");
  }

  private static List<String> differences(Class<?>... roots) throws IOException {
    ApiDescription api = new ApiDescription(Json.MAPPER.readTree(DOCUMENT));
    return new RecordComparison(api, List.of(roots)).differences();
  }
}
