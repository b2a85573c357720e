package io.sandrift.server.admin.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.load.json.Json;
import io.sandrift.server.admin.monitoring.CapacityResource.ServerForecast;
import io.sandrift.volume.api.AnswerJson;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Servers of different releases exchange their forecasts during an upgrade. */
class ServerForecastTest {

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{}",
        "{'growthBytesPerDay':2,'basisSeconds':60,'fullInSeconds':3}",
        "{'classes':[{'capacityBytes':9,'usedBytes':5,'freeBytes':4,'promisedBytes':7,'diskClass':'ssd'}]}"
      })
  void aReleasedReplyIsReadAndWrittenUnchanged(String text) throws IOException {
    JsonNode reply = Json.MAPPER.readTree(text.replace('\'', '"'));

    assertThat(AnswerJson.write(AnswerJson.read(reply, ServerForecast.class)))
        .hasToString(reply.toString());
  }
}
