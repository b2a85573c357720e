package io.sandrift.server.admin.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.api.AnswerJson;
import io.sandrift.volume.api.repartition.PlanView;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.repartition.Move;
import io.sandrift.volume.repartition.Plan;
import io.sandrift.volume.repartition.PlanJson;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Parses repartition plans in request bodies. */
@Tag("security")
class PlanBodyTest {

  private static final int MOST = 1 << 20;

  private static final Plan PLAN =
      new Plan(
          "by hand",
          List.of(
              new Move(
                  new VolumeName("v"),
                  new VolumeId(new UUID(1, 2)),
                  3,
                  new ServerId("a"),
                  new ServerId("b"),
                  5L << 40)),
          7,
          List.of());

  @Test
  void aPlanIsAnsweredInTheFormatInWhichItIsRun() {
    assertThat(AnswerJson.write(PlanView.of(PLAN))).hasToString(PlanJson.encode(PLAN).toString());
  }

  @Test
  void planAndOtherFieldsAreRead() {
    PlanBody body = read("{\"bytesPerSecond\": 9, \"plan\": " + PlanJson.encode(PLAN) + "}");
    assertThat(body.plan()).isEqualTo(PLAN);
    assertThat(body.rest().bytesPerSecond()).isEqualTo(9);
  }

  @Test
  void unknownPlanFieldsAreIgnored() {
    String plan = PlanJson.encode(PLAN).put("expectedSeconds", 5).toString();
    String more = plan.replace("\"partition\"", "\"new\":{\"a\":[1,{}]},\"partition\"");
    assertThat(read("{\"plan\":" + more + "}").plan()).isEqualTo(PLAN);
  }

  @Test
  void bodyWithoutAPlanKeepsItsOtherFields() {
    PlanBody body = read("{\"plan\": null, \"add\": [\"a\"]}");
    assertThat(body.plan()).isNull();
    assertThat(body.rest().goal().add()).containsExactly("a");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "[]",
        "{",
        "{\"plan\":{\"format\":1",
        "{\"plan\":{\"format\":1,\"moves\":[",
        "{} {}",
        "{\"more\":1}",
        "{\"add\":[],\"add\":[]}"
      })
  void bodyThatIsNotAnObjectWithKnownFieldsIsRefused(String body) {
    assertStatus(body, 400);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "5",
        "{}",
        "{\"format\":1}",
        "{\"format\":2,\"moves\":[]}",
        "{\"format\":1,\"moves\":{}}",
        "{\"format\":1,\"moves\":[1]}",
        "{\"format\":1,\"moves\":[{}]}"
      })
  void invalidPlanIsRefused(String plan) {
    assertStatus("{\"plan\":" + plan + "}", 422);
  }

  @Test
  void noMoreIsReadThanARequestMayHave() {
    assertStatus("{\"plan\":{\"format\":1,\"x\":[" + "0,".repeat(MOST / 2), 413);
  }

  @Test
  void onlyThePlanMayBeLong() {
    assertStatus("{\"add\":[" + "\"a\",".repeat(40_000), 413);
    assertStatus("{\"plan\":" + PlanJson.encode(PLAN) + ",\"add\":[" + "0,".repeat(80_000), 413);
  }

  private static void assertStatus(String body, int status) {
    assertThatThrownBy(() -> read(body))
        .isInstanceOfSatisfying(
            Problem.class, problem -> assertThat(problem.status()).isEqualTo(status));
  }

  private static PlanBody read(String body) {
    return PlanBody.read(new ByteArrayInputStream(body.getBytes(StandardCharsets.UTF_8)), MOST);
  }
}
