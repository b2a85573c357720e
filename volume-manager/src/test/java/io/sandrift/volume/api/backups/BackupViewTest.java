package io.sandrift.volume.api.backups;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.load.json.Json;
import io.sandrift.volume.api.AnswerJson;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class BackupViewTest {

  @Test
  void aBackupWithADamagedRootHasNoDetails() throws IOException {
    JsonNode answer =
        Json.MAPPER.readTree(
"""
{"id": "b", "volumeId": "v", "volume": "v", "damage": "its root",
 "state": "unclear", "detail": ""}""");

    BackupView backup = AnswerJson.read(answer, BackupView.class);

    assertThat(backup.details()).isNull();
    assertThat(AnswerJson.write(backup)).isEqualTo(answer);
  }
}
