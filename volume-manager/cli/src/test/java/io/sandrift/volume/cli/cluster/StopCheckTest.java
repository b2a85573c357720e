package io.sandrift.volume.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.load.json.Json;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StopCheckTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "'state':'alive'|whole|true|",
        "'state':'alive'|single-copy|true|",
        "'state':'alive'|rebuilding|true|volumes are rebuilding: db",
        "'state':'alive'|unconfirmed|true|volumes are unconfirmed: db",
        "'state':'alive'|whole|false|ZooKeeper is down on b",
        "'state':'starting'|whole|true|b is starting",
        "'state':'alive','draining':true|whole|true|b is drained",
        "'state':'gone','maintenanceUntil':''|whole|true|b is restarting"
      })
  void aServerMayStopOnlyWhileTheOthersAreWell(
      String other, String volume, boolean votes, String reason) throws IOException {
    StopCheck check =
        StopCheck.of(
            json("{'id':'a'}"),
            json("{'servers':[{'id':'a','draining':true},{'id':'b'," + other + "}]}"),
            json("{'volumes':{'degraded':[],'" + volume + "':['db']}}"),
            json("{'machines':[{'name':'b','role':'voter','running':" + votes + "}]}"),
            json("{}"));

    if (reason == null) {
      assertThat(check.reasons()).isEmpty();
    } else {
      assertThat(check.reasons()).singleElement().asString().startsWith(reason);
    }
  }

  @Test
  void aServerThatStaysDownHoldsTheNextOneBack() throws IOException {
    StopCheck check =
        StopCheck.of(
            json("{'id':'a'}"),
            json("{'servers':[{'id':'a'}]}"),
            json("{}"),
            json(
                "{'machines':[{'name':'a','hasServer':true},{'name':'b','hasServer':true,'running':true}]}"),
            json("{'alerts':[{'name':'ServerDown','server':'c'}]}"));

    assertThat(check.obstacles())
        .map(each -> each.substring(0, 9))
        .containsExactly("b is down", "c is down");
  }

  private static JsonNode json(String text) throws IOException {
    return Json.MAPPER.readTree(text.replace('\'', '"'));
  }
}
