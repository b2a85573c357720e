package io.sandrift.volume.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.json.Json;
import io.sandrift.volume.api.AnswerJson;
import io.sandrift.volume.api.cluster.ClusterStatusView;
import io.sandrift.volume.cli.LineWrapper;
import io.sandrift.volume.cli.TextTable;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("S11")
class ClusterStatusCommandTest {

  private static final String DEGRADED =
      "{'health':'degraded','causes':['2 volumes lack copies'],'problems':['db lacks one','log lacks one']}";

  @Test
  void theHealthIsFollowedByOneLineForEachCause() throws IOException {
    assertThat(ClusterStatusCommand.health(json(DEGRADED), false))
        .containsExactly("Health: degraded", "  - 2 volumes lack copies");
  }

  @Test
  void theWideFormHasOneLineForEachVolume() throws IOException {
    assertThat(ClusterStatusCommand.health(json(DEGRADED), true))
        .containsExactly("Health: degraded", "  - db lacks one", "  - log lacks one");
  }

  @Test
  void aServerThatTellsNoCausesStillShowsItsProblems() throws IOException {
    assertThat(ClusterStatusCommand.health(json("{'health':'failing','problems':['x']}"), false))
        .contains("  - x");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
      'roles':[]                                | ok
      'deadDisks':['d2']                        | degraded
      'roles':['draining'],'sessions':1         | draining
      'roles':['draining'],'sessions':0         | drained
      'maintenanceUntil':'2030-01-01T12:00:00Z' | maintenance
      """)
  void aServerIsOkOnlyIfItIsInFullService(String fields, String state) throws IOException {
    assertThat(printed(table(fields))).containsPattern("\na +" + state + " .* -\n");
  }

  @Test
  void onlyTheWideTableHasAddresses() throws IOException {
    TextTable table = table("'admin':'192.0.2.11:8480','started':'2026-01-01T12:00:00Z'");

    assertThat(printed(table)).doesNotContain("ADMIN", "192.0.2.11");
    assertThat(printed(table.wide())).contains("ADMIN", "192.0.2.11");
  }

  @Test
  void wrappingKeepsACommandOnOneLine() {
    assertThat(LineWrapper.wrap("  - b is down; run 'sandrift server remove b' now", 32))
        .containsExactly("  - b is down; run", "    'sandrift server remove b'", "    now");
  }

  private static TextTable table(String fields) throws IOException {
    return ClusterStatusCommand.servers(
        json("{'servers':[{'id':'a','health':'ok'," + fields + "}]}"));
  }

  private static String printed(TextTable table) {
    StringWriter text = new StringWriter();
    table.print(new PrintWriter(text));
    return text.toString();
  }

  private static ClusterStatusView json(String text) throws IOException {
    return AnswerJson.read(Json.MAPPER.readTree(text.replace('\'', '"')), ClusterStatusView.class);
  }
}
