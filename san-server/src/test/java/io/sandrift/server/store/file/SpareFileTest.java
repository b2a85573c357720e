package io.sandrift.server.store.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("S11")
class SpareFileTest {
  private Path path;
  private SpareFile spare;

  @BeforeEach
  void hold(@TempDir Path directory) {
    path = directory.resolve("spare");
    spare = new SpareFile(path);
    spare.hold(5000);
  }

  @Test
  void theSpareGrowsAndDoesNotShrink() {
    spare.hold(20_000);
    spare.hold(100);
    assertThat(path).hasSize(20_000);
  }

  @Test
  void aWriteThatSucceedsLeavesTheSpare() throws IOException {
    spare.writeOrRelease(() -> {});
    assertThat(path).hasSize(5000);
  }

  @Test
  void aWriteThatFindsNoSpaceIsRepeatedInTheSparesPlace() throws IOException {
    Path written = path.resolveSibling("written");
    spare.writeOrRelease(
        () -> {
          if (Files.exists(path)) {
            throw new IOException("No space left on device");
          }
          Files.createFile(written);
        });
    assertThat(written).exists();
  }

  @Test
  void aWriteThatFailsAgainIsReported() {
    assertThatIOException()
        .isThrownBy(
            () ->
                spare.writeOrRelease(
                    () -> {
                      throw new IOException("Input/output error");
                    }));
  }
}
