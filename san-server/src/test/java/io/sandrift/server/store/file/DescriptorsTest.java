package io.sandrift.server.store.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.server.store.file.FileLayer.ExtentFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Tag("S11")
class DescriptorsTest {

  private final AtomicInteger closings = new AtomicInteger();
  private final Descriptors descriptors = new Descriptors(closings::incrementAndGet);

  @Test
  void aCallInProgressKeepsThemOpen() {
    descriptors.beginCall();

    descriptors.close();
    assertThat(closings).hasValue(0);
    descriptors.endCall();

    assertThat(closings).hasValue(1);
  }

  @Test
  void theyAreClosedOnlyOnce() {
    descriptors.close();
    descriptors.close();

    assertThat(closings).hasValue(1);
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void aLatePunchDoesNotReachTheFileThatWasOpenedNext(@TempDir Path directory) throws IOException {
    FileLayer layer = new SystemFiles();
    ExtentFile closed = layer.open(directory.resolve("first"));
    closed.close();

    try (ExtentFile next = layer.open(directory.resolve("next"))) {
      next.write(ByteBuffer.wrap(new byte[] {1}), 0);
      assertThatThrownBy(() -> closed.punch(0, 4096)).isInstanceOf(IOException.class);
    }

    assertThat(Files.readAllBytes(directory.resolve("next"))).containsExactly(1);
  }
}
