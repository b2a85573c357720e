package io.sandrift.volume.cli.session;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ArrayNode;
import io.sandrift.load.json.Json;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S2")
class SessionViewsTest {

  @Test
  void theListKeepsTheOrderThatWasAskedOfTheServer() {
    ArrayNode sessions = Json.MAPPER.createArrayNode();
    sessions.addObject().put("id", "busiest").put("server", "server-2");
    sessions.addObject().put("id", "idlest").put("server", "server-1");
    StringWriter out = new StringWriter();

    SessionViews.list(sessions).print(new PrintWriter(out, true));

    assertThat(out.toString()).containsSubsequence("busiest", "idlest");
  }
}
