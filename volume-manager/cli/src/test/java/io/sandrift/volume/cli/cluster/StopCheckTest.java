package io.sandrift.volume.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.json.Json;
import io.sandrift.volume.api.AnswerJson;
import io.sandrift.volume.api.cluster.ClusterStatusView;
import io.sandrift.volume.api.cluster.EnsembleView;
import io.sandrift.volume.api.cluster.ServerList;
import io.sandrift.volume.api.cluster.ServerView;
import io.sandrift.volume.api.monitoring.AlertList;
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
        "'state':'gone','maintenanceUntil':'2030-01-01T12:00:00Z'|whole|true|b is restarting"
      })
  void aServerMayStopOnlyWhileTheOthersAreWell(
      String other, String volume, boolean votes, String reason) throws IOException {
    StopCheck check =
        StopCheck.of(
            answer("{'id':'a'}", ServerView.class),
            answer(
                "{'servers':[{'id':'a','draining':true},{'id':'b'," + other + "}]}",
                ServerList.class),
            answer("{'volumes':{'degraded':[],'" + volume + "':['db']}}", ClusterStatusView.class),
            answer(
                "{'machines':[{'name':'b','role':'voter','running':" + votes + "}]}",
                EnsembleView.class),
            answer("{}", AlertList.class));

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
            answer("{'id':'a'}", ServerView.class),
            answer("{'servers':[{'id':'a'}]}", ServerList.class),
            answer("{}", ClusterStatusView.class),
            answer(
                "{'machines':[{'name':'a','hasServer':true},{'name':'b','hasServer':true,'running':true}]}",
                EnsembleView.class),
            answer(
                "{'alerts':[{'name':'ServerDown','server':'c','since':'2026-01-01T12:00:00Z'}]}",
                AlertList.class));

    assertThat(check.obstacles())
        .map(each -> each.substring(0, 9))
        .containsExactly("b is down", "c is down");
  }

  private static <T extends Record> T answer(String text, Class<T> type) throws IOException {
    return AnswerJson.read(Json.MAPPER.readTree(text.replace('\'', '"')), type);
  }
}
