package io.sandrift.server.monitoring.audit;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AuditFilesTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(bytes = {0, (byte) 0xc3})
  void theNumbersContinueAfterLongDamageAtTheEnd(byte filler) throws IOException {
    restartAndRecord();
    byte[] damage = new byte[600_000];
    Arrays.fill(damage, filler);
    Files.write(directory.resolve("audit.jsonl"), damage, StandardOpenOption.APPEND);

    restartAndRecord();

    assertThat(numbers()).containsExactly(2L, 1L);
  }

  @Test
  void theNumbersContinueOnAnInterruptedThread() throws IOException {
    restartAndRecord();
    Thread.currentThread().interrupt();

    restartAndRecord();

    assertThat(Thread.interrupted()).isTrue();
    assertThat(numbers()).containsExactly(2L, 1L);
  }

  private void restartAndRecord() {
    open()
        .record(
            JsonNodeFactory.instance
                .objectNode()
                .put("at", Instant.now().toString())
                .put("user", "ann")
                .put("request", "PUT /x"));
  }

  private List<Long> numbers() throws IOException {
    return open().search(AuditQuery.newest(10, AuditKind.values())).stream()
        .map(AuditJson::sequence)
        .toList();
  }

  private AuditFiles open() {
    return new AuditFiles(directory, AuditSeries.CHANGES, AuditTrail.DEFAULT_FILE_BYTES);
  }
}
