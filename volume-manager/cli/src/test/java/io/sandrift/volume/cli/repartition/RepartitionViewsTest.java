package io.sandrift.volume.cli.repartition;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.sandrift.volume.api.AnswerJson;
import io.sandrift.volume.api.repartition.PlanView;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("D1")
class RepartitionViewsTest {

  @Test
  void theLeastPossibleIsNoMoreThanThePlanMoves() throws Exception {
    String plan = "{\"moves\":[{}],\"bytes\":3145728,\"leastBytes\":4540000}";
    StringWriter text = new StringWriter();

    RepartitionViews.plan(
        new PrintWriter(text), AnswerJson.read(new ObjectMapper().readTree(plan), PlanView.class));

    assertThat(text.toString()).containsPattern("Least possible +3MiB");
  }
}
