package io.sandrift.volume.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.volume.api.audit.AuditView;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.TextTable;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

class AuditCommandTest {

  private static final String WHAT =
      "server-3 was declared lost by its administrator, and the volumes database, mail and archive"
          + " have lost the data of which it had the only copy";

  private static TextTable table() {
    ObjectNode audit = JsonNodeFactory.instance.objectNode();
    audit
        .putArray("entries")
        .addObject()
        .put("at", "2026-11-21T12:00:00Z")
        .put("user", "ann")
        .put("from", "192.0.2.77")
        .put("description", WHAT);
    return AuditCommand.table(Answer.of(audit, AuditView.class).value(), true);
  }

  private static String printed(TextTable table) {
    StringWriter text = new StringWriter();
    table.print(new PrintWriter(text));
    return text.toString();
  }

  @Test
  void aLongDescriptionIsWrappedWithin100Columns() {
    String text = printed(table());

    assertThat(text.lines()).allMatch(line -> line.length() <= 100);
    assertThat(text.replaceAll("\\s+", " ")).contains(WHAT);
  }

  @Test
  void theWideTableHasAllColumnsAndOneLineForEachEntry() {
    assertThat(printed(table().wide())).hasLineCount(2).contains("192.0.2.77", WHAT);
  }
}
