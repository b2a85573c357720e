package io.sandrift.server.store.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Notices a file system that has shut down or turned read-only. An idle store would not notice
 * before its next write. The probe touches only cached metadata, so it doesn't wake the disk.
 */
public final class FileSystemProbe {

  private FileSystemProbe() {}

  /**
   * @param file exists in the directory, and isn't locked: closing it would release the lock
   */
  public static boolean hasFailed(Path directory, String file) {
    // A process that is out of file descriptors can open nothing, whatever the disk does.
    return !Files.isWritable(directory)
        || refusesWriters(directory.resolve(file))
        || (!opens(directory.resolve(file))
            && opens(Path.of("/dev/null"))
            && !opens(directory.resolve(file)));
  }

  /** After an error, newer kernels keep ext4's mount writable, but refuse to open files so. */
  private static boolean refusesWriters(Path file) {
    try {
      Files.newByteChannel(file, StandardOpenOption.WRITE).close();
      return false;
    } catch (IOException e) {
      return String.valueOf(e.getMessage()).endsWith("Read-only file system");
    }
  }

  private static boolean opens(Path file) {
    try {
      Files.newByteChannel(file).close();
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
