package io.sandrift.server.replication;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.replication.protocol.Message;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * Crash injection for tests: halts the process at a named step, as kill -9 would. It does nothing
 * unless the system property {@code sandrift.fault.file} names a file that holds a server's id, a
 * space and a step. When that server reaches the step, it deletes the file and halts.
 */
public final class FaultPoint {

  private static final String FILE = System.getProperty("sandrift.fault.file", "");

  private FaultPoint() {}

  /** Reaches the step that is named after the received message's type. */
  static void reach(ServerId self, Message message) {
    if (!FILE.isEmpty()) {
      reach(self, message.getClass().getSimpleName());
    }
  }

  public static void reach(ServerId self, String step) {
    if (FILE.isEmpty()) {
      return;
    }
    try {
      Path file = Path.of(FILE);
      if (Files.exists(file) && Files.readString(file).strip().equals(self + " " + step)) {
        Files.delete(file);
        Runtime.getRuntime().halt(137);
      }
    } catch (NoSuchFileException e) {
      // Another server has just deleted the file, and halted.
    } catch (IOException e) {
      throw new IllegalStateException("the fault file " + FILE + " can't be used", e);
    }
  }
}
