package io.sandrift.server.store.file;

import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/** Writes small files and their names so that they survive a power cut. */
public final class DurableFiles {

  private DurableFiles() {}

  /** Replaces a file in one step, by way of a neighbour whose name ends in {@code .new}. */
  public static void replace(Path file, byte[] contents) throws IOException {
    replace(file, file.resolveSibling(file.getFileName() + ".new"), contents);
  }

  /** Replaces a file in one step. A crash may leave the temporary file behind. */
  public static void replace(Path file, Path temporary, byte[] contents) throws IOException {
    try (FileOutputStream out = new FileOutputStream(temporary.toFile())) {
      out.write(contents);
      out.getFD().sync();
    }
    Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
    syncName(file);
  }

  /** Makes the creation, renaming or deletion of a file durable, by syncing its directory. */
  public static void syncName(Path file) throws IOException {
    syncDirectory(file.resolveSibling("."));
  }

  public static void syncDirectory(Path directory) throws IOException {
    try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }
}
