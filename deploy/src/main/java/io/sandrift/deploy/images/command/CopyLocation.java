package io.sandrift.deploy.images.command;

import io.sandrift.volume.files.TextFile;
import java.io.BufferedInputStream;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The argument of {@code --to} or {@code --from}: a file, a stream, or the URL of an iSCSI disk.
 */
record CopyLocation(String text) {

  // Of a file's mode, as in stat(2).
  private static final int TYPE = 0xf000;
  private static final int FIFO = 0x1000;
  private static final int CHARACTER_DEVICE = 0x2000;

  boolean isDisk() {
    return text.startsWith("iscsi://");
  }

  boolean isStandard() {
    return TextFile.isStandard(Path.of(text));
  }

  /** Whether its bytes pass only once, as those of a pipe. */
  boolean isStream() {
    if (isStandard()) {
      return true;
    }
    try {
      int type = (int) Files.getAttribute(file(), "unix:mode") & TYPE;
      return type == FIFO || type == CHARACTER_DEVICE;
    } catch (IOException | UnsupportedOperationException e) {
      // The file doesn't exist yet. Any other problem is reported when it is opened.
      return false;
    }
  }

  /** Whether it exists, and is neither a file, a directory nor a stream. */
  boolean isBlockDevice() {
    return Files.exists(file())
        && !Files.isRegularFile(file())
        && !Files.isDirectory(file())
        && !isStream();
  }

  Path file() {
    return Path.of(text).toAbsolutePath();
  }

  BufferedInputStream read() throws IOException {
    if (isStream()) {
      return new BufferedInputStream(isStandard() ? System.in : new FileInputStream(text));
    }
    if (Files.isDirectory(file())) {
      throw new FileSystemException(file().toString(), null, "it is a directory");
    }
    return new BufferedInputStream(Files.newInputStream(file()));
  }

  /** Opens a stream to be written. */
  OutputStream write() throws IOException {
    return isStandard() ? new FileOutputStream(FileDescriptor.out) : new FileOutputStream(text);
  }
}
