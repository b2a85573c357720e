package io.sandrift.deploy.images;

import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.files.DurableFiles;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The file to which a command exports the data of a disk. Only its owner can read it, and it gets
 * its final name only when it is complete, so an interrupted export neither looks finished nor
 * destroys an older one.
 */
public final class PartialFile {

  private final Path destination;
  private final Path path;

  /** Checks the destination, and creates nothing yet. */
  public PartialFile(Path file, boolean overwrite) throws IOException {
    destination = destination(file.toAbsolutePath(), overwrite);
    path =
        destination.resolveSibling(
            "%s.%08x.partial"
                .formatted(destination.getFileName(), ThreadLocalRandom.current().nextInt()));
  }

  private static Path destination(Path file, boolean overwrite) throws IOException {
    if (!Files.exists(file)) {
      return file;
    }
    if (!Files.isRegularFile(file)) {
      throw new CommandFailure(ExitCode.FAILURE, file + " is a directory or a device; name a file");
    }
    if (Files.size(file) > 0 && !overwrite) {
      throw new CommandFailure(
          ExitCode.CONFLICT, file + " has data; add --overwrite to replace them");
    }
    return file.toRealPath();
  }

  public Path path() {
    return path;
  }

  public void create() throws IOException {
    Files.createFile(
        path, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
  }

  /** Creates the file, and deletes it at the end of the run unless it is complete. */
  public void createTemporarily(Cleanup cleanup) throws IOException {
    cleanup.setUp(this::create, () -> Files.deleteIfExists(path), "delete " + path);
  }

  /** Deletes the file at the end of the run, if it is incomplete and no later run can use it. */
  public void deleteAtEnd(Cleanup cleanup, BooleanSupplier isUseless) throws IOException {
    cleanup.setUp(
        () -> {},
        () -> {
          if (isUseless.getAsBoolean()) {
            Files.deleteIfExists(path);
          }
        },
        "delete " + path);
  }

  /** The files that other runs have begun for the same destination. */
  public List<Path> others() throws IOException {
    Pattern name =
        Pattern.compile(
            Pattern.quote(String.valueOf(destination.getFileName())) + "\\.[0-9a-f]{8}\\.partial");
    try (Stream<Path> all = Files.list(destination.resolveSibling("."))) {
      return all.filter(each -> name.matcher(String.valueOf(each.getFileName())).matches())
          .filter(each -> Files.isRegularFile(each, LinkOption.NOFOLLOW_LINKS))
          .toList();
    } catch (AccessDeniedException e) {
      // A directory may take files without showing them.
      return List.of();
    }
  }

  /** Continues another run's file. If that run is still alive, it can no longer finish. */
  public void takeOver(Path other) throws IOException {
    Files.move(other, path, StandardCopyOption.ATOMIC_MOVE);
  }

  /** Identifies a run's file in a checkpoint, by its inode, which a takeover doesn't change. */
  public String identityOf(Path partial) throws IOException {
    return destination + " " + Files.getAttribute(partial, "unix:ino");
  }

  /**
   * To be called when all is written and durable.
   *
   * @param onRenamed runs once the file has its final name, which may still fail to become durable
   */
  public void complete(Runnable onRenamed) throws IOException {
    Files.move(path, destination, StandardCopyOption.ATOMIC_MOVE);
    onRenamed.run();
    DurableFiles.syncName(destination);
  }
}
