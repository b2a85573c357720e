package io.sandrift.server.store;

import com.sun.jna.NativeLibrary;
import com.sun.jna.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Simulates a disk that fills up while files are being written. */
public final class FullDisk {

  private FullDisk() {}

  /**
   * Puts {@code /dev/full} in the place of files that this process has open: they take nothing more
   * from their next byte on, and keep what they have.
   *
   * @param part what their names contain
   * @return how many there are
   */
  public static int fillUpUnder(Path directory, String part) throws IOException {
    NativeLibrary system = NativeLibrary.getInstance(Platform.C_LIBRARY_NAME);
    Object[] toWrite = {"/dev/full", 1};
    int full = system.getFunction("open").invokeInt(toWrite);
    int replaced = 0;
    try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
      for (Path descriptor : descriptors.toList()) {
        Path file =
            Files.isSymbolicLink(descriptor) ? Files.readSymbolicLink(descriptor) : descriptor;
        if (file.startsWith(directory.toRealPath())
            && String.valueOf(file.getFileName()).contains(part)) {
          Object[] fromTo = {full, Integer.parseInt(String.valueOf(descriptor.getFileName()))};
          system.getFunction("dup2").invokeInt(fromTo);
          replaced++;
        }
      }
    }
    system.getFunction("close").invokeInt(new Object[] {full});
    return replaced;
  }
}
