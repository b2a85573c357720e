package io.sandrift.volume.api.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.json.Json;
import io.sandrift.volume.api.AnswerJson;
import io.sandrift.volume.api.monitoring.TrendsView.Series;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The answers about capacity, load and trends keep absent fields, nulls and zeros apart. */
class OptionalFieldsTest {

  private static final String SPACE =
      "'capacityBytes':9,'usedBytes':5,'freeBytes':4,'promisedBytes':7";

  @Test
  void aServerWithoutAForecastHasNoGrowth() throws IOException {
    assertUnchanged("{'id':'a'," + SPACE + "}", CapacityView.Server.class);
  }

  @Test
  void aServerThatIsNotFillingHasNoTimeUntilFull() throws IOException {
    assertUnchanged(
        "{'id':'a'," + SPACE + ",'growthBytesPerDay':0,'basisSeconds':60}",
        CapacityView.Server.class);
  }

  @Test
  void theForecastOfAClassIsNotThatOfItsServer() throws IOException {
    String ssd =
        "{"
            + SPACE
            + ",'diskClass':'ssd','growthBytesPerDay':2,'basisSeconds':60,'fullInSeconds':3}";

    assertUnchanged("{'id':'a'," + SPACE + ",'classes':[" + ssd + "]}", CapacityView.Server.class);
  }

  @Test
  void aServerThatHasNotReportedItsLoadHasNoMeasurements() throws IOException {
    assertUnchanged(
        "{'server':'a','liveness':'alive','draining':false,'services':[],'heardAt':'2026-11-27T04:00:00Z',"
            + "'pressure':0.0,'predicted':0.0,'limitedBy':'depth','parts':{},'sessions':0}",
        ServerLoadView.class);
  }

  @Test
  void aServiceClassWithoutAnIntakeHasANullServer() throws IOException {
    assertUnchanged(
        "{'serviceClass':'default','server':null,'epoch':1}", NodeLoadView.Intake.class);
  }

  @Test
  void aTrendKeepsItsGapsAndIntegers() throws IOException {
    assertUnchanged(
        "{'server':'','stepSeconds':60,'at':[0,60,120],'series':{'sessions':[null,0.5,100]}}",
        TrendsView.class);
  }

  @Test
  void aSeriesThatTheServerLacksHasNoValues() throws IOException {
    assertThat(read("{'at':[0],'series':{}}", TrendsView.class).value(Series.USED, 0)).isNull();
  }

  private static void assertUnchanged(String json, Class<? extends Record> type)
      throws IOException {
    assertThat(AnswerJson.write(read(json, type))).hasToString(json.replace('\'', '"'));
  }

  private static <T extends Record> T read(String json, Class<T> type) throws IOException {
    return AnswerJson.read(Json.MAPPER.readTree(json.replace('\'', '"')), type);
  }
}
