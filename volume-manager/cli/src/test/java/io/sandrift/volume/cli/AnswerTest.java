package io.sandrift.volume.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class AnswerTest {

  record Plan(String id) {}

  record Plans(List<Plan> plans) {}

  private static Answer<Plans> answer() throws IOException {
    String json = "{\"plans\":[{\"id\":\"a\",\"later\":1}]}";
    return Answer.of(new ObjectMapper().readTree(json), Plans.class);
  }

  @Test
  void aPartKeepsFieldsThatTheRecordLacks() throws IOException {
    assertThat(answer().part("plans")).hasToString("[{\"id\":\"a\",\"later\":1}]");
  }

  @Test
  void aMisspeltPartIsRefused() throws IOException {
    Answer<Plans> answer = answer();

    assertThatIllegalArgumentException()
        .isThrownBy(() -> answer.elements("plan", Plan.class))
        .withMessage("Plans has no field plan");
  }
}
