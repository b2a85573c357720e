package io.sandrift.deploy.images.format;

import io.sandrift.load.task.Daemons;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Pipes a stream through an external program, such as gzip, and returns the program's output. The
 * stream ends normally only if all input was read and the program succeeded; otherwise it throws.
 * One thread reads it, and a separate thread feeds the program.
 */
final class FilterProcess extends InputStream {

  private final String name;
  private final Process process;
  private final InputStream input;
  private final ProgramErrors errors;
  private volatile @Nullable IOException inputFailure;

  FilterProcess(String name, Process process, InputStream input) {
    this.name = name;
    this.process = process;
    this.input = input;
    this.errors = new ProgramErrors(process);
    Daemons.start(name + "-input", this::feed);
  }

  private void feed() {
    byte[] buffer = new byte[64 << 10];
    try (OutputStream out = process.getOutputStream()) {
      for (int count = readInput(buffer); count >= 0; count = readInput(buffer)) {
        out.write(buffer, 0, count);
      }
    } catch (IOException e) {
      // The program has ended early, and its exit code says why.
    }
  }

  private int readInput(byte[] buffer) {
    try {
      return input.read(buffer);
    } catch (IOException e) {
      inputFailure = e;
      return -1;
    }
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    int count = process.getInputStream().read(into, offset, length);
    if (count < 0) {
      int exitCode = errors.awaitExit();
      IOException failure = inputFailure;
      if (failure != null) {
        throw failure;
      }
      if (exitCode != 0) {
        throw new IOException(name + " can't unpack it: " + errors.text());
      }
    }
    return count;
  }

  @Override
  public void close() throws IOException {
    process.destroy();
    input.close();
  }
}
