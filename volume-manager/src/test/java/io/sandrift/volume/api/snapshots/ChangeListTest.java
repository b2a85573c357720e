package io.sandrift.volume.api.snapshots;

import static org.assertj.core.api.Assertions.assertThatIOException;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.load.json.Json;
import io.sandrift.volume.api.AnswerJson;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChangeListTest {

  @ParameterizedTest
  @ValueSource(strings = {"{}", "{'ranges':[{'offset':512}]}", "{'ranges':[{'length':512}]}"})
  void refusesAnAnswerThatWouldHideChanges(String text) throws IOException {
    JsonNode answer = Json.MAPPER.readTree(text.replace('\'', '"'));

    assertThatIOException()
        .isThrownBy(() -> AnswerJson.read(answer, ChangeList.class))
        .withMessageContaining("Missing required");
  }
}
