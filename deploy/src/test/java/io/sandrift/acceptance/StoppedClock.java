package io.sandrift.acceptance;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Map;

/** Hides a pause from one server's clocks, through the preloaded {@code stopped-clock.c}. */
public final class StoppedClock {

  private final Path library;
  private final Path hidden;

  public StoppedClock(Path directory) throws Exception {
    this.library = Tool.compileLibrary("stopped-clock", directory);
    this.hidden = Files.write(directory.resolve("hidden-time"), new byte[Long.BYTES]);
  }

  /** Returns the environment variables that give a process this clock. */
  public Map<String, String> environment() {
    return Map.of("LD_PRELOAD", library.toString(), "STOPPED_CLOCK", hidden.toString());
  }

  /** The process must be stopped, and have been so for at least that long. */
  public void hide(Duration pause) throws IOException {
    ByteBuffer nanos = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.nativeOrder());
    Files.write(hidden, nanos.putLong(pause.toNanos()).array(), StandardOpenOption.WRITE);
  }
}
