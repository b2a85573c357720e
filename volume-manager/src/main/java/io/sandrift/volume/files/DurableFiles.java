package io.sandrift.volume.files;

import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Replaces and renames small files atomically, and syncs them and their directories so that they
 * survive a power cut.
 */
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
      // Unlike FileDescriptor.sync, this names the cause, such as a full disk behind NFS.
      out.getChannel().force(true);
    }
    rename(temporary, file);
  }

  /**
   * Replaces a file in one step by one that only its owner can read, at any time. Follows no link,
   * so root can write into another user's directory.
   *
   * @param owner null for this process's user
   */
  public static void replacePrivate(Path file, byte[] contents, @Nullable UserPrincipal owner)
      throws IOException {
    Path temporary = file.resolveSibling(file.getFileName() + ".new");
    Files.deleteIfExists(temporary);
    try (FileChannel channel =
        FileChannel.open(
            temporary,
            Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))) {
      for (ByteBuffer left = ByteBuffer.wrap(contents); left.hasRemaining(); ) {
        channel.write(left);
      }
      if (owner != null) {
        Files.getFileAttributeView(
                temporary, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
            .setOwner(owner);
      }
      channel.force(true);
    }
    rename(temporary, file);
  }

  /** Renames a file or directory within its directory, in one step. */
  public static void rename(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    syncName(to);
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
