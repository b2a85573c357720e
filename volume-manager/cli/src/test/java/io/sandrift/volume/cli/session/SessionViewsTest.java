package io.sandrift.volume.cli.session;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.json.Json;
import io.sandrift.volume.api.AnswerJson;
import io.sandrift.volume.api.sessions.SessionView;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S2")
class SessionViewsTest {

  @Test
  void theListKeepsTheOrderThatWasAskedOfTheServer() throws Exception {
    List<SessionView> sessions =
        List.of(session("{\"id\": \"busiest\"}"), session("{\"id\": \"idlest\"}"));
    StringWriter out = new StringWriter();

    SessionViews.list(sessions).print(new PrintWriter(out, true));

    assertThat(out.toString()).containsSubsequence("busiest", "idlest");
  }

  @Test
  void aMoveShowsWhatWasExpectedBesideWhatItGained() throws Exception {
    String shown =
        show(
            """
            {"decisions": [{
              "at": "2027-01-04T09:00:00Z",
              "numbers": {"link.before": 1.8, "link.after": 1.2, "share.toCopy": 0.5},
              "expected": {"linkBefore": 1.8, "linkAfter": 1.2, "shareToCopy": 0.5},
              "gain": {"before": {"bytesPerSecond": 1e6}, "after": {"bytesPerSecond": 2e6}}}]}
            """);

    assertThat(shown)
        .containsSubsequence(
            "expected: demand on the busiest link falls from 180 % to 120 % of its speed, after copying 50 % of the volume",
            "gain: from 1.0 MB/s", "to 2.0 MB/s")
        .doesNotContain("link.before", "share.toCopy");
  }

  @Test
  void aSessionShowsWhatItsServerLacks() throws Exception {
    assertThat(show("{\"data\": {\"primaryShare\": 0.5, \"lackingShare\": 0.25}}"))
        .contains("the server lacks 25 % of the volume, and is the primary of 50 %");
  }

  private static String show(String session) throws Exception {
    StringWriter out = new StringWriter();
    SessionViews.one(session(session)).print(new PrintWriter(out, true));
    return out.toString().replaceAll("\\s+", " ");
  }

  private static SessionView session(String json) throws Exception {
    ObjectNode fields = (ObjectNode) Json.MAPPER.readTree(json);
    return AnswerJson.read(fields.put("since", "2027-01-04T09:00:00Z"), SessionView.class);
  }
}
