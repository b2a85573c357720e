package io.sandrift.deploy.host;

import io.sandrift.load.json.Json;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.files.DurableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Stores one volume's {@link Attachment}, for root alone to read. */
final class AttachmentFile {

  private static final int FORMAT = 1;

  /** Earlier versions would forget the cluster when they write the file. */
  private static final int FORMAT_WITH_CLUSTER = 2;

  private final Path directory;
  private final String volume;
  private final Path file;

  AttachmentFile(Path directory, String volume) {
    this.directory = directory;
    this.volume = volume;
    this.file = directory.resolve(volume + ".json");
  }

  /** Waits until no other command works on this volume. */
  Closeable lock() throws IOException {
    return lock(directory, volume + ".lock");
  }

  /** Waits until no other command changes the files that all volumes share. */
  Closeable lockSystemFiles() throws IOException {
    return lock(directory, "lock");
  }

  Optional<Attachment> read() throws IOException {
    try {
      return Optional.of(
          Json.readStored(Files.readAllBytes(file), FORMAT_WITH_CLUSTER, Attachment.class));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (AccessDeniedException e) {
      throw e; // The command advises sudo.
    } catch (IOException e) {
      throw new IOException(file + " can't be read: " + e.getMessage(), e);
    }
  }

  Attachment require() throws IOException {
    return read()
        .orElseThrow(
            () ->
                new CommandFailure(
                    ExitCode.NOT_FOUND,
                    "volume '%s' is not attached here; 'sandrift attachment list %s' names its hosts"
                        .formatted(volume, volume)));
  }

  /** The volume's snapshots that are attached here, such as {@code db:monday}. */
  List<String> snapshots() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .map(each -> String.valueOf(each.getFileName()))
          .filter(name -> name.startsWith(volume + ":") && name.endsWith(".json"))
          .map(name -> name.replaceFirst("\\.json$", ""))
          .sorted()
          .toList();
    }
  }

  void write(Attachment attachment) throws IOException {
    DurableFiles.replacePrivate(
        file,
        Json.stored(attachment.cluster() == null ? FORMAT : FORMAT_WITH_CLUSTER, attachment),
        null);
    DurableFiles.syncName(directory);
  }

  void delete() throws IOException {
    Files.delete(file);
    DurableFiles.syncName(file);
  }

  private static Closeable lock(Path directory, String name) throws IOException {
    Files.createDirectories(
        directory,
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    return FileChannel.open(
            directory.resolve(name), StandardOpenOption.CREATE, StandardOpenOption.WRITE)
        .lock()
        .channel();
  }
}
