package io.sandrift.deploy.images.format;

import io.sandrift.load.task.Daemons;
import io.sandrift.volume.text.ControlCharacters;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Keeps the first lines of a program's standard error, and drains the rest so that it can't block.
 */
final class ProgramErrors {

  private static final int KEPT_BYTES = 2048;
  private static final int KEPT_LINES = 2;

  private final Process process;
  private final CompletableFuture<String> text = new CompletableFuture<>();

  ProgramErrors(Process process) {
    this.process = process;
    Daemons.start("program-errors", this::read);
  }

  private void read() {
    try (InputStream in = process.getErrorStream()) {
      text.complete(new String(in.readNBytes(KEPT_BYTES), StandardCharsets.UTF_8));
      in.transferTo(OutputStream.nullOutputStream());
    } catch (IOException e) {
      text.complete("");
    }
  }

  int awaitExit() throws IOException {
    try {
      return process.waitFor();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  /** One line, for a program that has ended. */
  String text() {
    String said =
        text.join()
            .lines()
            .map(String::strip)
            .filter(line -> !line.isEmpty())
            .limit(KEPT_LINES)
            .collect(Collectors.joining("; "));
    return said.isEmpty() ? "exit code " + process.exitValue() : ControlCharacters.escapeLine(said);
  }
}
